import { expect, test } from "bun:test";
import { TestRing } from "./testing/mod.ts";

/** node2's heartbeats arrive at 1,000 ms, each after this many lost datagrams. Then it fails. */
function deathAfter(gaps: number[]): string[] {
  const own = TestRing.among(2);
  let sequence = 100;
  for (const gap of [...Array(20).fill(0), ...gaps]) {
    sequence += gap + 1;
    own.beat("node2", {}, { sequence });
  }
  own.run(10_000, []);
  return own.changes();
}

test.each([
  ["no loss", []],
  ["a loss of 40%", [1, 0, 2, 0, 1, 0, 0, 3, 0, 0]],
  ["one outage", [500, 0]],
  ["two outages, a second apart", [40, 0, 0, 0, 0, 0, 0, 40, 0]],
  ["a flood that has ended", [9, 9, 9, 9, 0, 0, 0, 0, 0, 0, 0, 0]],
])("a failover is as fast as ever after %s", (_, gaps) => {
  expect(deathAfter(gaps)).toEqual(["node2 dead at 1450"]);
});

test.each([
  ["the first datagram of a flood", [7]],
  ["a flood", [9, 9]],
  ["a lucky streak in a flood", [9, 9, 9, 0, 0, 0, 0]],
])("a member gets 5 s more after %s", (_, gaps) => {
  expect(deathAfter(gaps)).toEqual(["node2 dead at 6450"]);
});

test("a member that memberlist has lost stays alive while it says that it still receives a little", () => {
  const own = TestRing.among(2);
  own.do(own.ring.setGone(["node2"], own.now));
  for (let count = 0; count < 100; count++) {
    own.run(100, []);
    own.beat("node2", { receivesLittle: true });
  }
  expect(own.changes()).toEqual([]);
});

test("a node says that it receives little only until it receives nothing", () => {
  const own = TestRing.among(3);
  own.gateway = "silent";
  for (const sequence of [100, 110, 120]) own.beat("node2", {}, { sequence });
  own.run(11_000, []);
  const said = own.sent("beat", "node2").map(({ receivesLittle }) => receivesLittle);
  expect([said[0], said.at(-1)]).toEqual([true, undefined]);
});

test.each([
  ["silent", 0],
  ["confirms", 2],
])("a flooded node that then hears nobody believes only its gateway: %s", (answer, deaths) => {
  const own = TestRing.among(3);
  own.gateway = answer;
  for (const sequence of [100, 110, 120])
    for (const node of ["node2", "node3"]) own.beat(node, {}, { sequence });
  own.do(own.ring.setGone(["node2", "node3"], own.now));
  own.run(30_000, []);
  expect(own.changes()).toHaveLength(deaths);
});

test.each([
  ["after two minutes", false, 125_000],
  ["in safe mode", true, 30_000],
])("a flooded node that hears nobody believes memberlist again %s", (_, isSafeMode, durationMs) => {
  const own = TestRing.among(3);
  own.gateway = "silent";
  own.ring.setSafeMode(isSafeMode);
  for (const sequence of [100, 110, 120])
    for (const node of ["node2", "node3"]) own.beat(node, {}, { sequence });
  own.do(own.ring.setGone(["node2", "node3"], own.now));
  own.run(durationMs, []);
  expect(own.changes()).toHaveLength(2);
});

test("a node whose own link loses packets waits 5 s longer unless another node agrees", () => {
  const own = TestRing.among(2);
  own.gateway = "confirms";
  own.ring.setOwnLinkLossy(true);
  own.run(5_000, []);
  expect(own.changes()).toEqual([]);
  own.run(1_500, []);
  expect(own.changes()).toHaveLength(1);
});

test("a failover delay of 5 s is not added to that wait", () => {
  const own = TestRing.among(2);
  own.gateway = "confirms";
  own.ring.setOwnLinkLossy(true);
  own.ring.setTakeoverDelay(5_000);
  own.run(6_500, []);
  expect(own.changes()).toHaveLength(1);
});
