import { expect, test } from "bun:test";
import { GivingWay } from "./giving_way.ts";

const macs = { low: "02:00:00:00:00:01", rival: "02:00:00:00:00:02", high: "02:00:00:00:00:03" };

/** A node that is alone, and answers for some addresses. `answering` answers its requests at once. */
function alone({
  count = 1,
  reachesGateway = false,
  ownMac = macs.low,
  answering = macs.rival,
  takeoverDelayMs = 0,
  mayAsk = () => true,
} = {}) {
  const asked: number[] = [];
  const answered = new Set(Array.from({ length: count }, (_, index) => index));
  const take = (address: number) => void answered.add(address);
  const node = new GivingWay<number>({
    ask: (address) => asked.push(address),
    mayAsk,
    probe: take,
    announce: take,
  });
  node.set({ macs: [macs.rival], reachesGateway, takeoverDelayMs }, 0);
  for (const address of answered) node.answers(address);
  let now = 0;
  /** Returns the number of requests. */
  const runUntil = (endMs: number, isAnswering = true) => {
    let requests = 0;
    for (; now < endMs; now += 10) {
      node.tick(now);
      requests += asked.length;
      for (const address of asked.splice(0).filter(() => isAnswering))
        if (!answered.has(address)) node.occupied(address, answering, false, now);
        else if (node.contested(address, answering, ownMac, now)) answered.delete(address);
    }
    return requests;
  };
  return { node, answered, runUntil };
}

test.each([
  [false, macs.low, 0],
  [false, macs.high, 500],
  [true, macs.low, 10_000],
  [true, macs.high, 10_500],
])(
  "with a gateway (%p) and the MAC %s, a node gives way after %d ms, for good",
  (reachesGateway, ownMac, afterMs) => {
    const { answered, runUntil } = alone({ reachesGateway, ownMac });
    runUntil(afterMs);
    expect(answered.size).toBe(1);
    runUntil(afterMs + 100);
    expect(answered.size).toBe(0);
    runUntil(60_000);
    expect(answered.size).toBe(0);
  },
);

test("a node does not give way to a host that is no speaker, nor to a rival that has given way itself", () => {
  for (const isStranger of [true, false]) {
    const { node, answered, runUntil } = alone({
      reachesGateway: true,
      answering: isStranger ? macs.high : macs.rival,
    });
    runUntil(1_000);
    runUntil(20_000, isStranger);
    expect([answered.size, node.nextDeadline()]).toEqual([1, Infinity]);
  }
});

test("5,000 addresses are watched with four requests a second, and return a second after their rival's end", () => {
  const { answered, runUntil } = alone({ count: 5_000 });
  runUntil(10_000);
  expect([runUntil(20_000), answered.size]).toEqual([40, 0]);
  runUntil(21_010, false);
  expect(answered.size).toBe(5_000);
});

test("with a failover delay of 5 s, an address returns 6 s after its rival's end", () => {
  const { answered, runUntil } = alone({ takeoverDelayMs: 5_000 });
  runUntil(1_000);
  runUntil(6_500, false);
  expect(answered.size).toBe(0);
  runUntil(7_100, false);
  expect(answered.size).toBe(1);
});

test("a rival is not asked while the ARP budget has no room, and does not count as silent", () => {
  let hasRoom = true;
  const { answered, runUntil } = alone({ mayAsk: () => hasRoom });
  runUntil(1_000);
  hasRoom = false;
  expect([runUntil(3_000, false), answered.size]).toEqual([0, 0]);
  hasRoom = true;
  runUntil(4_100, false);
  expect(answered.size).toBe(1);
});

test("a rival that has lost a request gets 5 s more", () => {
  const { answered, runUntil } = alone();
  runUntil(1_000);
  runUntil(1_300, false);
  runUntil(2_000);
  runUntil(7_500, false);
  expect(answered.size).toBe(0);
  runUntil(8_100, false);
  expect(answered.size).toBe(1);
});

test("a node that has taken addresses back asks once a second, and gives all up when the rival answers again", () => {
  const { answered, runUntil } = alone({ count: 20 });
  runUntil(1_000);
  runUntil(3_000, false);
  expect([runUntil(13_000, false), answered.size]).toEqual([10, 20]);
  runUntil(14_500);
  expect(answered.size).toBe(0);
});

test("when the node is no longer alone, it probes for the addresses that it still has", () => {
  const { node, answered, runUntil } = alone({ count: 2 });
  runUntil(1_000);
  node.forget(0);
  node.set(undefined, 1_000);
  expect([[...answered], node.nextDeadline()]).toEqual([[1], Infinity]);
});
