import { expect, test } from "bun:test";
import { nftSet, nftTable } from "#core/kernel/mod.ts";
import { ManualClock } from "#k8s/testing/mod.ts";
import { Counters } from "./counters.ts";

const address = "192.0.2.1";

/** A drained node whose conntrack table has `open` connections to an address. Over BGP, no address is `kept`. */
function drainedNode(counter, conntrack, kept = []) {
  const table = nftTable(
    {
      checked: nftSet("", [["0", { counter }]]),
      received: nftSet("", [[address, { counter }]]),
      opened: nftSet("", [[address, { counter }]]),
    },
    { count: { rules: [] } },
  );
  const part = {
    kernel: { tables: new Map([["ip metallb", table]]) },
    addressCount: 1,
    drainedAddresses: () => new Set(kept),
  };
  const speaker = {
    ask: (name, question) => (name === "forwarding" ? question(part) : undefined),
    view: { applied: new Map([["forwarding", {}]]) },
  };
  const kernel = {
    readCounters: async () => table,
    countConnections: async () => {
      conntrack.readings++;
      return { counts: new Map([[address, conntrack.open]]), entriesRead: conntrack.entries };
    },
  };
  const { signal } = new AbortController();
  const clock = new ManualClock(1_000);
  const version = { refresh() {}, bump() {} };
  const events = [];
  const counters = new Counters({ clock, version, signal }, kernel, speaker, (event) => events.push(event));
  void counters.run();
  return { counters, clock, events };
}

async function readOnce(counter) {
  const { counters, clock, events } = drainedNode(counter, { open: 3, entries: 3, readings: 0 });
  await clock.advance(0);
  return { events, readAt: counters.readAt, connections: counters.connections };
}

test("counters at zero mean that no packet has arrived", async () => {
  expect(await readOnce({ packets: 0, bytes: 0 })).toEqual({
    events: [
      { type: "checks-counted", count: 0 },
      { type: "traffic-counted", traffic: [] },
    ],
    readAt: 1_000,
    connections: 0,
  });
});

test("missing counters mean neither that a proxy bypasses the rules nor that a drained node is idle", async () => {
  expect(await readOnce(undefined)).toEqual({ events: [], readAt: undefined, connections: 3 });
});

test.each([
  [3_000, 24],
  [30_000, 4],
  [3_000_000, 1],
])("a conntrack table of %d entries is read %d times in two minutes", async (entries, readings) => {
  const conntrack = { open: 7, entries, readings: 0 };
  const { counters, clock } = drainedNode({ packets: 1, bytes: 1 }, conntrack, [address]);
  await clock.advance(119_000);
  expect([conntrack.readings, counters.connections]).toEqual([readings, 7]);
  conntrack.open = 0;
  await clock.advance(1_000);
  expect(counters.connections).toBe(0);
});

test("a node that accepts a connection between two counts is not reported as unused", async () => {
  const [counter, conntrack] = [
    { packets: 1, bytes: 1 },
    { open: 0, entries: 30_000, readings: 0 },
  ];
  const { counters, clock } = drainedNode(counter, conntrack, [address]);
  await clock.advance(5_000);
  expect(counters.connections).toBe(0);
  counter.packets++;
  await clock.advance(5_000);
  expect([conntrack.readings, counters.connections]).toEqual([1, 1]);
});
