import { expect, test } from "bun:test";
import { nftSet, nftTable } from "#core/kernel/mod.ts";
import { Counters } from "./counters.ts";

const address = "192.0.2.1";

/** Reads the counters once, on a drained node that has three connections to an address that it had announced over BGP. */
async function readOnce(counter) {
  const table = nftTable(
    { checked: nftSet("", [["0", { counter }]]), received: nftSet("", [[address, { counter }]]) },
    { count: { rules: [] } },
  );
  const part = {
    kernel: { tables: new Map([["ip metallb", table]]) },
    addressCount: 1,
    drainedAddresses: () => new Set(),
  };
  const speaker = {
    ask: (name, question) => (name === "forwarding" ? question(part) : undefined),
    view: { applied: new Map([["forwarding", {}]]) },
  };
  const kernel = {
    readCounters: async () => table,
    countConnections: async (addresses) => (addresses.has(address) ? 3 : 0),
  };
  const ended = new AbortController();
  const clock = { steady: () => 0, now: () => 1_000 };
  const version = { refresh() {}, bump: () => ended.abort() };
  const events = [];
  const counters = new Counters({ clock, version, signal: ended.signal }, kernel, speaker, (event) =>
    events.push(event),
  );
  await counters.run();
  return { events, readAt: counters.readAt, connections: counters.connections };
}

test("counters at zero mean that no packet has arrived", async () => {
  expect(await readOnce({ packets: 0, bytes: 0 })).toEqual({
    events: [{ type: "checks-counted", count: 0 }],
    readAt: 1_000,
    connections: 0,
  });
});

test("missing counters mean neither that a proxy bypasses the rules nor that a drained node is idle", async () => {
  expect(await readOnce(undefined)).toEqual({ events: [], readAt: undefined, connections: 3 });
});
