import { expect, test } from "bun:test";
import { LonePart } from "../testing/mod.ts";

const [busy, quiet, spread] = ["192.168.1.200", "192.168.1.201", "192.168.1.202"];
const load = { receivedBitsPerSecond: 100e6, sentBitsPerSecond: 2e6 };
const suspect = { subnet: "192.168.1.0/24", interface: "eth0", load, isLosing: true, hasBetterNode: true };
const full = { ...suspect, loadFault: "packet-loss" };

class Node1 {
  readonly part;
  readonly bytes = new Map<string, number>();
  nowMs = 0;

  constructor(values = {}) {
    const announcements = { addresses: new Map([[spread, { entry: { rank: "first" } }]]) };
    this.part = new LonePart("overload", { announcements, bucketAddresses: new Set([spread]), ...values });
  }

  /** Lets the addresses receive these rates for 5 s, and then reads the counters. */
  pass(network: object | undefined, mbit: Record<string, number>): void {
    this.part.tick({ loadedNetworks: network ? [network] : [] });
    this.nowMs += 5_000;
    for (const [address, rate] of Object.entries(mbit))
      this.bytes.set(address, (this.bytes.get(address) ?? 0) + rate * 625_000);
    this.part.tick({ now: { wallMs: this.nowMs, steadyMs: this.nowMs } });
    const traffic = Array.from(this.bytes, ([address, bytesReceived]) => ({
      address,
      bytesReceived,
      bytesSent: 0,
    }));
    this.part.play({ type: "traffic-counted", traffic });
    this.part.tick();
  }

  get published() {
    return this.part.actions.flatMap(({ facts }) => (facts ? [facts.busyAddresses] : []));
  }

  get overloads() {
    return this.part.instance.report({ nodeFacts: [], settings: {} }).overloads;
  }
}

/** Plays an overload with constant rates. */
function overloaded(mbit: Record<string, number>, network = full, values = {}): Node1 {
  const node = new Node1(values);
  node.pass({ ...network, loadFault: undefined }, mbit);
  node.pass(network, mbit);
  return node;
}

test("the address that fills the link is published and reported until the overload ends", () => {
  const node = overloaded({ [busy]: 98, [quiet]: 0.2 });
  expect(node.overloads).toEqual([
    {
      interface: "eth0",
      subnets: [full.subnet],
      ...load,
      addresses: [{ address: busy, bitsPerSecond: 98e6 }],
    },
  ]);
  node.pass({ ...full, load: undefined }, {});
  expect([node.overloads, node.published]).toEqual([undefined, [[busy]]]);
  node.pass(undefined, {});
  expect(node.published).toEqual([[busy], undefined]);
});

test("all addresses leave a link that other traffic fills", () => {
  const node = overloaded({ [quiet]: 0.2 });
  expect([node.published, node.overloads[0].addresses]).toEqual([[[]], []]);
});

test("many small addresses are not quiet together", () => {
  const all = Array.from({ length: 50 }, (_, at) => [`192.168.1.${at}`, 2]);
  expect(overloaded(Object.fromEntries(all)).published[0]).toHaveLength(48);
});

test("an address whose load pauses during the last reading is not quiet", () => {
  const node = new Node1();
  node.pass(suspect, {});
  node.pass(suspect, { [busy]: 98 });
  node.pass(suspect, {});
  node.pass(full, {});
  expect(node.published).toEqual([[busy]]);
});

test("an address with serve-from stays if the load may be forwarded before it is counted", () => {
  const forwarding = { ...full, load: { ...load, sentBitsPerSecond: 98e6 } };
  expect(overloaded({}, forwarding).published).toEqual([[spread]]);
  expect(overloaded({ [busy]: 98 }, forwarding).published).toEqual([[busy]]);
});

test("nothing is published without a better node", () => {
  expect(overloaded({ [busy]: 98 }, { ...full, hasBetterNode: false }).published).toEqual([]);
});

test("without counters, the overload is reported, and nothing is published", () => {
  const withoutNetAdmin = new Node1();
  withoutNetAdmin.part.tick({ loadedNetworks: [full] });
  for (const node of [withoutNetAdmin, overloaded({}, full, { netAdmin: { ebpfProxy: "a proxy" } })])
    expect([node.published, node.overloads]).toEqual([
      [],
      [{ interface: "eth0", subnets: [full.subnet], ...load }],
    ]);
});

test("a small change of the rates leaves the report as it is", () => {
  const node = overloaded({ [busy]: 98 });
  node.pass(full, { [busy]: 90 });
  expect(node.overloads[0].addresses[0].bitsPerSecond).toBe(98e6);
  node.pass(full, { [busy]: 60 });
  expect(node.overloads[0].addresses[0].bitsPerSecond).toBe(60e6);
});
