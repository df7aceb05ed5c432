import { expect, test } from "bun:test";
import fc from "fast-check";
import { difference, nftTable, noTable, shardedSet, withElements } from "./mod.ts";
import { TablesModel } from "./testing/mod.ts";

const name = "ip test";
const only = (table) => ({ tables: new Map([[name, table]]) });
const empty = shardedSet("type mark . mark : mark;");
const elementsFor = (field, values) =>
  new Map(values.map((value, at) => [`${field} . ${at}`, { value: `${value}` }]));

test("after any changes, also skipped ones, the kernel has the last elements of each field", () => {
  const change = fc.tuple(fc.nat(600), fc.array(fc.nat(2), { maxLength: 3 }));
  const step = fc.tuple(
    fc.array(change, { maxLength: 40 }),
    fc.constantFrom("skipped", "remembered", "listed"),
  );
  fc.assert(
    fc.property(fc.array(step, { maxLength: 6 }), (steps) => {
      const kernel = new TablesModel();
      const expected = new Map();
      let [set, known] = [empty, noTable];
      for (const [changes, how] of steps) {
        const byField = new Map(changes.map(([field, values]) => [`${field}`, elementsFor(field, values)]));
        for (const [field, elements] of byField) expected.set(field, elements);
        set = withElements(set, byField);
        if (how === "skipped") continue;
        const found = how === "listed" ? kernel.list(name, 0) : known;
        known = nftTable({ set }, {});
        for (const { changes } of difference(only(found), only(known))) kernel.apply(name, changes, 0);
        const all = new Map([...expected.values()].flatMap((elements) => [...elements]));
        expect(kernel.list(name, 0).sets.get("set").elements).toEqual(all);
      }
    }),
  );
});

test("a change replaces one shard, and equal elements are no change", () => {
  const set = withElements(
    empty,
    new Map(Array.from({ length: 1_000 }, (_, at) => [`${at}`, elementsFor(at, [1])])),
  );
  const changed = withElements(set, new Map([["7", elementsFor(7, [2])]]));
  expect(changed.shards.filter((shard, at) => shard !== set.shards[at])).toHaveLength(1);
  expect(withElements(set, new Map([["7", elementsFor(7, [1])]]))).toBe(set);
});
