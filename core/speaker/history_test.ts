import { describe, expect, test } from "bun:test";
import type { AddressChange } from "#core/cluster/shapes/address_record.ts";
import { reason } from "#core/reason/mod.ts";
import { History } from "./history.ts";

const moved = (index: number, more: Partial<AddressChange> = {}): AddressChange => ({
  kind: "moved",
  protocol: "layer2",
  at: 1_000 + index,
  address: `10.0.${index >> 8}.${index & 255}`,
  from: "node3",
  to: "node1",
  why: reason("move.node-lost", { from: "node3" }),
  tookMs: 500 + index,
  ...more,
});

describe("History", () => {
  test("1,121 addresses that move at once are one entry, and none is missing", () => {
    const history = new History();
    for (let index = 0; index < 1_121; index++) history.add(moved(index));
    const [entry, ...others] = history.list();
    expect(others).toEqual([]);
    expect(entry).toMatchObject({
      ...{ kind: "moved", from: "node3", to: "node1", count: 1_121 },
      ...{ startedAt: 1_000, at: 2_120, tookMs: 1_620 },
    });
    expect(new Set(entry?.addresses).size).toBe(1_121);
  });

  test("separates changes with another cause, another node, or a later time", () => {
    const history = new History();
    history.add(moved(0));
    history.add(moved(1, { from: "node4" }));
    history.add(moved(2, { why: reason("move.left", { from: "node3" }) }));
    history.add(moved(3));
    history.add(moved(4, { at: 9_000 }));
    expect(history.list().map(({ count }) => count)).toEqual([1, 1, 1, 2]);
    expect(new Set(history.list().map(({ id }) => id)).size).toBe(4);
  });

  test("an address that changes twice within the time has two entries", () => {
    const history = new History();
    history.add(moved(0));
    history.add(moved(0, { at: 1_500 }));
    expect(history.list().map(({ at, count }) => [at, count])).toEqual([
      [1_500, 1],
      [1_000, 1],
    ]);
  });

  test("is bounded: old entries go, and large ones keep their count", () => {
    const history = new History();
    for (let index = 0; index < 600; index++) history.add(moved(index, { at: index * 10_000 }));
    expect(history.list().length).toBe(500);
    for (let index = 0; index < 20_000; index++) history.add(moved(index, { at: 10_000_000 }));
    const entries = history.list();
    expect(entries[0]?.count).toBe(20_000);
    const kept = entries.reduce((sum, { addresses }) => sum + addresses.length, 0);
    expect(kept).toBe(16_384);
  });

  test("returns single changes newest first", () => {
    const history = new History();
    for (let index = 0; index < 10; index++) history.add(moved(index));
    history.add(moved(20, { kind: "lost" }));
    expect(history.changes(3).map(({ at }) => at)).toEqual([1_020, 1_009, 1_008]);
  });
});

describe("the entries of a history", () => {
  function historyOf(changes: readonly AddressChange[]): History {
    const history = new History();
    for (const change of changes) history.add(change);
    return history;
  }

  test.each<Partial<AddressChange>>([{ kind: "lost" }, { protocol: "bgp" }, { to: "node2" }, { at: 3_001 }])(
    "a change with %j gets its own",
    (difference) => {
      expect(
        historyOf([moved(0), moved(1, difference)])
          .list()
          .map(({ id }) => id),
      ).toEqual([2, 1]);
    },
  );

  test("one covers 30 s at most", () => {
    const history = historyOf(
      Array.from({ length: 17 }, (_, index) => moved(index, { at: 1_000 + index * 2_000 })),
    );
    expect(history.list().map(({ count }) => count)).toEqual([1, 16]);
  });

  test("a planned move has no duration", () => {
    const { tookMs: _, ...planned } = moved(0);
    expect(
      historyOf([planned])
        .list()
        .map(({ tookMs }) => tookMs),
    ).toEqual([undefined]);
  });

  test("changes() is newest first across them, up to the limit", () => {
    const history = historyOf([moved(0), moved(1, { to: "node2" }), moved(2)]);
    expect(history.changes(9).map(({ at }) => at)).toEqual([1_002, 1_001, 1_000]);
    expect([1, 2].map((max) => history.changes(max).length)).toEqual([1, 2]);
  });
});

test("an entry is listed anew only after it grew or lost addresses", () => {
  const history = new History();
  history.add(moved(0));
  expect(history.list()[0]).toBe(history.list()[0]);
  history.add(moved(1));
  expect(history.list()[0]?.addresses).toHaveLength(2);
  for (let index = 0; index < 16_383; index++) history.add(moved(index, { to: "node2" }));
  expect(history.list().at(-1)?.addresses).toEqual(["10.0.0.1"]);
});
