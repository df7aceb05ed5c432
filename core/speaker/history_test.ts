import { expect, test } from "bun:test";
import type { AddressChange } from "#core/cluster/shapes/address_record.ts";
import { reason } from "#core/reason/mod.ts";
import { History } from "./history.ts";

const moved = (index: number, more: Partial<AddressChange> = {}): AddressChange => ({
  kind: "moved",
  protocol: "layer2",
  at: 1_000 + index,
  address: `10.0.${index >> 8}.${index & 255}`,
  services: [`shop/a${index}`, `shop/b${index}`],
  from: "node3",
  to: "node1",
  why: reason("move.node-lost", { from: "node3" }),
  tookMs: 500 + index,
  ...more,
});

function historyOf(changes: readonly AddressChange[]): History {
  const history = new History();
  for (const change of changes) history.add(change);
  return history;
}

test("1,121 addresses that move at once share entries, and each keeps its Services", () => {
  const entries = historyOf(Array.from({ length: 1_121 }, (_, index) => moved(index, { at: 1_000 }))).list();
  expect(entries.map(({ count }) => count)).toEqual([121, 500, 500]);
  const { addresses, services, tookMs } = entries[0];
  expect([addresses.at(-1), services.at(-1), tookMs]).toEqual(["10.0.4.96", "shop/a1120,shop/b1120", 1_620]);
});

test.each<Partial<AddressChange>>([
  { kind: "lost" },
  { protocol: "bgp" },
  { from: "node4" },
  { to: "node2" },
  { why: reason("move.node-lost", { from: "node4" }) },
  { at: 1_101 },
  { address: moved(0).address },
])("a change with %j gets its own entry", (difference) => {
  const entries = historyOf([moved(0), moved(1, difference)]).list();
  expect(entries.map(({ id }) => id)).toEqual([2, 1]);
});

test("the oldest entries go beyond either limit", () => {
  const history = historyOf(Array.from({ length: 600 }, (_, index) => moved(index, { at: index * 10_000 })));
  expect(history.list().length).toBe(500);
  for (let index = 0; index < 20_000; index++) history.add(moved(index, { at: 10_000_000 }));
  expect(history.list().reduce((sum, { count }) => sum + count, 0)).toBeWithin(16_000, 17_000);
});

test("a planned move has no duration", () => {
  expect(historyOf([moved(0, { tookMs: undefined })]).list()[0].tookMs).toBeUndefined();
});

test("the entries keep their ids and their ages when the clock is set", () => {
  const history = historyOf([moved(0)]);
  history.handles["clock-set"]({ byMs: -400 });
  expect(history.list()).toMatchObject([{ id: 1, at: 600, startedAt: 600 }]);
});
