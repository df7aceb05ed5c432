import { expect, test } from "bun:test";
import { packedEntry, withRecentHistory } from "./history_entries.ts";

test("a report keeps only the entries of its last two minutes", () => {
  const history = [200_000, 80_001, 80_000].map((at) => ({ at }));
  expect(withRecentHistory({ history, reportedAt: 200_000 }).history).toEqual(history.slice(0, 2));
});

test("a packed entry has the same addresses and Services", () => {
  const entry = { id: 1, addresses: ["a", "b", "c", "d"], services: ["x/a", "", "x/c,y/c", "x/d"] };
  expect(JSON.parse(JSON.stringify(packedEntry(entry)))).toEqual(entry);
});
