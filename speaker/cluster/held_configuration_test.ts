import { describe, expect, test } from "bun:test";
import { settle } from "#k8s/testing/mod.ts";
import { HeldConfiguration } from "./held_configuration.ts";

type Kind = "pools" | "l2" | "bgp";
const named = (...names: string[]) => names.map((name) => ({ metadata: { name } }));

/** `defined`: the kinds whose CustomResourceDefinition exists; undefined: the speaker may not ask. */
function start(defined: Set<Kind> | undefined) {
  const changes: number[] = [];
  const held = new HeldConfiguration<Kind, { metadata: { name: string } }>("pools", {
    isDefined: async (kind) => defined?.has(kind),
    changed: () => changes.push(1),
  });
  const live = { pools: named("p", "q"), l2: named("l"), bgp: named("b") };
  const take = (now: number) => {
    const taken = held.take(live, now);
    return Object.entries(taken).map(([kind, items]) => `${kind}:${items.map((item) => item.metadata.name)}`);
  };
  /** The objects in force once every question is answered. */
  const settled = async (now: number) => {
    take(now);
    await settle();
    return take(now);
  };
  return { held, live, take, settled, changes };
}

describe("HeldConfiguration", () => {
  test("drops deleted objects once it is known that their kind still exists", async () => {
    const { held, live, take, settled, changes } = start(new Set(["pools", "l2", "bgp"]));
    expect(take(0)).toEqual(["pools:p,q", "l2:l", "bgp:b"]);
    live.pools = named("q");
    live.l2 = [];
    expect(take(1)).toEqual(["pools:q,p", "l2:l", "bgp:b"]);
    await settle();
    expect(changes).toHaveLength(2);
    expect(take(1)).toEqual(["pools:q", "l2:", "bgp:b"]);
    live.pools = [];
    expect(await settled(2)).toEqual(["pools:", "l2:", "bgp:b"]);
    expect([held.isHolding, held.nextDeadline()]).toEqual([false, Infinity]);
  });

  test("keeps objects that were lost with their kind until they are restored", async () => {
    const defined = new Set<Kind>();
    const { held, live, take, settled } = start(defined);
    take(0);
    live.bgp = [];
    await settled(10);
    live.pools = [];
    await settled(1_500);
    live.l2 = [];
    expect(await settled(90_000_000)).toEqual(["pools:p,q", "l2:l", "bgp:b"]);
    expect([held.isHolding, held.nextDeadline()]).toEqual([true, Infinity]);

    for (const kind of ["pools", "l2", "bgp"] as const) defined.add(kind);
    live.pools = named("q", "p");
    live.l2 = named("l");
    expect(take(100_000_000)).toEqual(["pools:q,p", "l2:l", "bgp:b"]);
    expect([held.isHolding, held.nextDeadline()]).toEqual([false, 100_060_000]);
    // The kind is back, but the BGPAdvertisement was not restored.
    expect(await settled(100_060_000)).toEqual(["pools:q,p", "l2:l", "bgp:"]);
  });

  test("marks missing objects, so that existing ones take precedence", () => {
    const { held, live } = start(new Set());
    held.take(live, 0);
    live.pools = named("q");
    expect(held.take(live, 1).pools).toEqual([
      ...named("q"),
      { ...named("p")[0], isRemembered: true } as never,
    ]);
  });

  test("a speaker that never saw a pool holds nothing", async () => {
    const { held, live, settled } = start(new Set());
    live.pools = [];
    expect(await settled(0)).toEqual(["pools:", "l2:l", "bgp:b"]);
    expect(held.isHolding).toBe(false);
  });
});
