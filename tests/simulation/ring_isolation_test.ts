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
