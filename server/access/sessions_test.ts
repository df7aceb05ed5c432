import { describe, expect, test } from "bun:test";
import { randomBytes } from "node:crypto";
import { cookieLengthMax, Sessions } from "./sessions.ts";

const anna = { username: "anna", groups: [] };
const limits = { idleMs: 100, lifetimeMs: 1_000, sessionsMax: 3 };
const key = randomBytes(32);

/** A replica that has read the shared key. */
async function replica(shared: Uint8Array = key): Promise<Sessions> {
  const sessions = new Sessions(Promise.resolve(shared), undefined, limits);
  await sessions.ready;
  return sessions;
}

/** A cookie of a session that began at 0. */
function logIn(sessions: Sessions, token = "token"): { id: string; cookie: string } {
  const session = sessions.start(anna, token, 0);
  return { id: session.id, cookie: sessions.seal(session, 0) };
}

describe("Sessions", () => {
  test("a login before the shared key is known stays valid", async () => {
    const { promise, resolve } = Promise.withResolvers<Uint8Array>();
    const sessions = new Sessions(promise, undefined, limits);
    const { cookie } = logIn(sessions);
    resolve(key);
    await sessions.ready;
    const opened = sessions.open(cookie, 1);
    expect(opened?.identity).toEqual(anna);
    expect(opened && (await replica()).open(sessions.seal(opened, 1), 1)?.id).toBe(opened?.id);
  });

  test("a use at another replica keeps the session alive", async () => {
    const [one, other] = [await replica(), await replica()];
    const { cookie } = logIn(one);
    const elsewhere = other.open(cookie, 90);
    if (!elsewhere) throw new Error("the other replica does not know the session");
    expect(one.open(other.seal(elsewhere, 90), 180)).toBeDefined();
  });

  test("another replica, or the next run, opens the cookie with the same key", async () => {
    const { cookie } = logIn(await replica());
    const opened = (await replica()).open(cookie, 90);
    expect(opened).toMatchObject({ identity: anna, token: "token", usedAt: 90, isOneTime: false });
    expect((await replica(randomBytes(32))).open(cookie, 90)).toBeUndefined();
  });

  test("a changed cookie is invalid, and a cookie does not reveal the token", async () => {
    const sessions = await replica();
    const { cookie } = logIn(sessions, "a-secret-token");
    expect(Buffer.from(cookie, "base64url").toString("latin1")).not.toContain("secret");
    for (const index of [0, 20, cookie.length - 2]) {
      const other = cookie[index] === "A" ? "B" : "A";
      expect(sessions.open(cookie.slice(0, index) + other + cookie.slice(index + 1), 1)).toBeUndefined();
    }
    for (const nonsense of ["", "A", "A".repeat(43), "%"]) expect(sessions.open(nonsense, 1)).toBeUndefined();
  });

  test("an idle session ends on every replica", async () => {
    const sessions = await replica();
    const { cookie } = logIn(sessions);
    expect(sessions.open(cookie, 90)).toBeDefined();
    expect(sessions.open(cookie, 180)).toBeDefined();
    expect(sessions.open(cookie, 281)).toBeUndefined();
    expect((await replica()).open(cookie, 101)).toBeUndefined();
  });

  test("a session ends after its lifetime even if it is used", async () => {
    const sessions = await replica();
    const { cookie } = logIn(sessions);
    for (let now = 0; now <= 1_000; now += 50) expect(sessions.open(cookie, now)).toBeDefined();
    expect(sessions.open(cookie, 1_001)).toBeUndefined();
  });

  test("a session removed for lack of room is restored from its cookie", async () => {
    const sessions = await replica();
    const { id, cookie } = logIn(sessions);
    for (let count = 0; count < 3; count++) logIn(sessions);
    expect(sessions.use(id, 1)).toBeUndefined();
    expect(sessions.open(cookie, 1)?.id).toBe(id);
  });

  test("after a logout the cookie is invalid", async () => {
    const sessions = await replica();
    const { id, cookie } = logIn(sessions);
    sessions.end(sessions.use(id, 1), 1);
    expect(sessions.open(cookie, 1)).toBeUndefined();
    expect(sessions.use(id, 1)).toBeUndefined();
  });

  test("a long token comes from its own cookies, and from no others", async () => {
    const sessions = await replica();
    const [token = "", other = ""] = [1, 2].map(() => randomBytes(5_175).toString("base64url"));
    const { cookie } = logIn(sessions, token);
    const parts = sessions.sealToken(token);
    for (const part of parts) expect(part.length).toBeLessThan(cookieLengthMax);
    expect([cookie, ...parts].join().length).toBeLessThan(7_700);
    expect((await replica()).open(cookie, 1, parts)?.token).toBe(token);
    expect((await replica()).open(cookie, 1, parts.slice(1))).toBeUndefined();
    expect((await replica()).open(cookie, 1, sessions.sealToken(other))).toBeUndefined();
  });

  test("namespaces that do not fit into the cookie are asked for again", async () => {
    const sessions = await replica();
    const namespaces = Array.from({ length: 500 }, () => randomBytes(8).toString("hex"));
    const cookie = sessions.seal(sessions.start({ ...anna, namespaces }, "token", 5), 5);
    expect(cookie.length).toBeLessThan(cookieLengthMax);
    expect((await replica()).open(cookie, 6)).toMatchObject({ identity: { namespaces: [] }, checkedAt: 0 });
  });

  test("a token that is too long for a cookie is kept in memory only", async () => {
    const sessions = await replica();
    const { cookie } = logIn(sessions, randomBytes(8_000).toString("hex"));
    expect(cookie.length).toBeLessThan(cookieLengthMax);
    expect(sessions.open(cookie, 1)?.token).toHaveLength(16_000);
    expect((await replica()).open(cookie, 1)).toBeUndefined();
  });
});
