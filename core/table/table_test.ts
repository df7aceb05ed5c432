import { expect, test } from "bun:test";
import { Cell, ComputedTable, DerivedTable, Index, Table } from "./mod.ts";
import { countWork, wrongRow } from "./testing/mod.ts";

test("a reader gets the keys of new, changed and deleted rows, and an equal row is no change", () => {
  const table = new Table();
  for (const key of "abc") table.put(key, { key });
  const { revision } = table;
  table.replace(new Map(Object.entries({ a: { key: "a" }, b: {}, d: {} })));
  expect([...table.changedSince(revision)].sort()).toEqual(["b", "c", "d"]);
  expect(table.changedSince(table.revision).size).toBe(0);
});

test("a field that the table ignores is stored, but is no change", () => {
  const table = new Table((a, b) => a.state === b.state);
  table.put("a", { state: "up", packets: 1 });
  expect(table.put("a", { state: "up", packets: 2 })).toBe(false);
  expect(table.get("a").packets).toBe(2);
});

test("one busy row does not push other changes out, but thousands of deleted rows do", () => {
  const table = new Table();
  table.put("quiet", 1);
  for (let at = 0; at < 5_000; at++) table.put("busy", at);
  expect([...table.changedSince(0)]).toEqual(["quiet", "busy"]);
  for (let at = 0; at < 5_000; at++) for (const row of [1, undefined]) table.put(`gone${at}`, row);
  expect(table.changedSince(0)).toBeUndefined();
});

function world(size: number) {
  const nodeOf = new Table();
  const isUp = new Table();
  const isStrict = new Cell(false);
  for (let at = 0; at < size; at++) nodeOf.put(`s${at}`, at < 3 ? "rare" : "usual");
  const health = new DerivedTable(
    nodeOf,
    (key) => ((isUp.get(nodeOf.get(key)) ?? !isStrict.get()) ? "up" : "down"),
    (row) => row,
  );
  const down = new DerivedTable(health, (key) => health.get(key) === "down" || undefined);
  const summary = new ComputedTable(() => new Map([["isAnyDown", down.size > 0]]));
  return { nodeOf, isUp, isStrict, health, down, summary, work: () => countWork(() => summary.refresh()) };
}

test("only the rows that have read a changed row are recomputed, and an equal result goes no further", () => {
  const { nodeOf, isUp, health, work } = world(1_000);
  expect(work()).toEqual({ rows: 2_000, values: 1 });
  expect(work()).toEqual({ rows: 0, values: 0 });
  nodeOf.put("s500", "other");
  expect(work()).toEqual({ rows: 1, values: 0 });
  isUp.put("rare", false);
  expect(work()).toEqual({ rows: 6, values: 1 });
  expect([health.count("up"), health.count("down")]).toEqual([997, 3]);
});

test("a whole value follows an index, and a row does not", () => {
  const { nodeOf } = world(2);
  const index = new Index();
  const tables = [
    new DerivedTable(nodeOf, () => index.read(1)),
    new ComputedTable(() => index.read(new Map())),
  ];
  const work = () => countWork(() => tables.map(({ size }) => size));
  work();
  index.changed();
  expect(work()).toEqual({ rows: 0, values: 1 });
});

test("after any changes, read often or seldom, derived tables equal a full recomputation", () => {
  const { nodeOf, isUp, isStrict, health, down, summary } = world(600);
  let seed = 1;
  const below = (limit: number) => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % limit;
  };
  const node = () => ["rare", "usual", "usual", "other"][below(4)];
  for (let round = 0; round < 100; round++) {
    for (let left = round % 20 === 0 ? 9_000 : below(4); left > 0; left--)
      for (const row of [node(), below(4) ? undefined : node()]) nodeOf.put(`s${(seed >> 4) % 3_000}`, row);
    if (below(2)) isUp.put(node(), [true, false, undefined][below(3)]);
    if (below(5) === 0) isStrict.set(below(2) === 0);
    expect(wrongRow([health, down, summary][below(3)])).toBeUndefined();
  }
  expect(health.count("down")).toBe(down.size);
});
