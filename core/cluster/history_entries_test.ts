import { expect, test } from "bun:test";
import { packedEntry, RecentHistory } from "./history_entries.ts";
import { speakerState } from "./testing/mod.ts";

/** Returns the ids that stay of a whole state, whose entries began at `startedAt`. */
function kept(recent: RecentHistory, seconds: number, ids: number[], startedAt = 0): number[] {
  const history = ids.map((id) => ({ id, startedAt }));
  return recent.trim(speakerState({ history }), true, seconds * 1_000).history.map(({ id }) => id);
}

test("an entry leaves the report two minutes after its arrival, although the speaker sends it again", () => {
  const recent = new RecentHistory();
  expect(kept(recent, 0, [2, 1])).toEqual([2, 1]);
  expect(kept(recent, 119, [3, 2, 1])).toEqual([3, 2, 1]);
  expect(kept(recent, 120, [3, 2, 1])).toEqual([3]);
  recent.trim(speakerState({ history: [] }), false, 300_000);
  expect(kept(recent, 900, [4, 3, 2, 1])).toEqual([4]);
});

test("the entries of a restarted speaker stay, although they have the ids of removed ones", () => {
  const recent = new RecentHistory();
  kept(recent, 0, [2, 1]);
  kept(recent, 120, [3, 2, 1]);
  expect(kept(recent, 300, [3, 2, 1], 200_000)).toEqual([3, 2, 1]);
});

test.each([0, 1, 100])("a packed entry with %d addresses has the same JSON", (length) => {
  const entry = { id: 1, addresses: Array.from({ length }, (_, index) => `192.0.2.${index}`) };
  expect(JSON.stringify(packedEntry(entry))).toBe(JSON.stringify(entry));
});
