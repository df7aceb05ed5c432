/** A node that has lost its last peer and its gateway together. */
import { expect, test } from "bun:test";
import { nodes, RingWorld } from "./ring_world.ts";

function isolatedWorld(size: number, forMs: number): RingWorld {
  const world = new RingWorld({ seed: 1, names: nodes(size) });
  const others = nodes(size).slice(1);
  world.run(3_000);
  world.kill(...others);
  world.gateway = () => "silent";
  world.run(6_000);
  world.act("node1", (ring, now) => ring.setGone(others, now));
  world.run(forMs);
  expect(world.wrong()).toEqual([]);
  expect(isIsolated(world)).toBe(true);
  return world;
}

const isIsolated = (world: RingWorld): boolean => world.station("node1").ring.isIsolated;

test.each([
  [2, 1_000],
  [4, 600_000],
])("the last of %d nodes is no longer isolated when the gateway returns after %d ms", (size, forMs) => {
  const world = isolatedWorld(size, forMs);
  world.gateway = () => "confirms";
  world.run(2_500);
  expect(isIsolated(world)).toBe(false);
});

test("an isolated node asks its gateway every 2 s, and stops after the answer", () => {
  const world = isolatedWorld(2, 1_000);
  let requests = 0;
  world.gateway = () => (++requests < 10 ? "silent" : "confirms");
  world.run(17_000);
  expect(requests).toBeWithin(8, 10);
  world.run(60_000);
  expect(requests).toBe(10);
});

test("a node that is cut off but has a carrier soon asks its gateway only every 2 s", () => {
  const world = new RingWorld({ seed: 1, names: nodes(3) });
  let requests = 0;
  world.run(3_000);
  world.kill("node2", "node3");
  world.gateway = () => {
    requests++;
    return "silent";
  };
  world.run(60_000);
  expect(isIsolated(world)).toBe(true);
  expect(requests).toBeWithin(30, 40);
});

test("a node without a default gateway is isolated until its carrier returns", () => {
  const world = isolatedWorld(2, 1_000);
  world.gateway = () => "absent";
  for (const hasCarrier of [false, true]) {
    world.act("node1", (ring, now) => ring.setCarrier(hasCarrier, now));
    world.run(2_500);
    expect(isIsolated(world)).toBe(!hasCarrier);
  }
});

test("a node is no longer isolated when the other nodes are removed from the cluster", () => {
  const world = isolatedWorld(2, 1_000);
  world.listed = () => ["node1"];
  world.list("node1");
  expect(isIsolated(world)).toBe(false);
});

/** Cuts the nodes off for so long that memberlist gives up on everybody beyond the cut, and then reconnects them. */
function cutOff(world: RingWorld, isolated: readonly string[]): void {
  world.isCut = (from, to) => isolated.includes(from) || isolated.includes(to);
  world.gateway = (name) => (isolated.includes(name) ? "silent" : "confirms");
  world.run(6_000);
  for (const name of world.names) {
    const gone = world.names.filter((other) => other !== name && world.isCut(name, other));
    world.act(name, (ring, now) => ring.setGone(gone, now));
  }
  world.run(2_000);
  expect([...world.station(isolated[0]).beliefs.values()]).toEqual(["dead", "dead"]);
  world.isCut = () => false;
  world.gateway = () => "confirms";
  for (const name of world.names) world.act(name, (ring, now) => ring.setGone([], now));
  world.run(10_000);
  expect(world.wrong()).toEqual([]);
}

const flapsOf = (world: RingWorld): number[] => world.names.map((name) => world.station(name).ring.flaps);

test("flap damping counts an isolation only against the isolated node", () => {
  const world = new RingWorld({ seed: 1, names: nodes(3) });
  world.run(3_000);
  for (const _ of [1, 2, 3]) cutOff(world, ["node1"]);
  expect(flapsOf(world)).toEqual([3, 0, 0]);
});

test("flap damping counts an outage of the switch against no node, also if one has failed before", () => {
  const world = new RingWorld({ seed: 1, names: nodes(3) });
  world.run(3_000);
  cutOff(world, ["node1"]);
  for (const _ of [1, 2, 3]) cutOff(world, world.names);
  expect(flapsOf(world)).toEqual([1, 0, 0]);
});
