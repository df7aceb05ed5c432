import { expect, test } from "bun:test";
import { type Logout, Logouts, loginLifetimeMs, logoutsMax, parseLogouts } from "./mod.ts";

const now = 10_000;

function logins(count: number, userOf: (index: number) => string): Logout[] {
  return Array.from({ length: count }, (_, index) => ({
    user: userOf(index),
    id: `${index}`,
    createdAt: index,
  }));
}

function recordOf(logouts: readonly Logout[]): Logouts {
  const record = new Logouts();
  record.add(logouts, now);
  return record;
}

test("a logout ends one login, and not the user's others", () => {
  const record = recordOf([{ user: "ann", id: "a", createdAt: 5 }]);
  expect(record.covers({ user: "ann", id: "a", createdAt: 5 })).toBe(true);
  expect(record.covers({ user: "ann", id: "b", createdAt: 4 })).toBe(false);
});

test.each([1, 7, 10_000])(
  "a full record of %d users forgets no logout, also when it is read again",
  (users) => {
    const ended = logins(3 * logoutsMax, (index) => `user${index % users}`);
    const { entries } = recordOf(ended);
    expect(entries.length).toBeLessThanOrEqual(logoutsMax);
    const read = recordOf(parseLogouts(JSON.stringify(entries)) ?? []);
    expect(ended.filter((login) => !read.covers(login))).toEqual([]);
    expect(read.covers({ user: "user0", id: "new", createdAt: now })).toBe(false);
  },
);

test("a user who fills the record ends no login of another user", () => {
  const record = recordOf([{ user: "bob", id: "b", createdAt: 9 }, ...logins(3 * logoutsMax, () => "ann")]);
  expect(record.covers({ user: "bob", id: "other", createdAt: 0 })).toBe(false);
});

test("an entry stays as long as its cookie is valid, and goes afterwards", () => {
  const record = recordOf([{ user: "ann", id: "a", createdAt: 0 }]);
  record.add([], loginLifetimeMs);
  expect(record.entries).toHaveLength(1);
  record.add([], 2 * loginLifetimeMs);
  expect(record.entries).toEqual([]);
});

test("a damaged text is not taken for an empty record", () => {
  expect(["[", "{}", '[{"id":"a"}]'].map(parseLogouts)).toEqual([undefined, undefined, undefined]);
});
