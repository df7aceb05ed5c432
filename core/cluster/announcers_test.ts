import { describe, expect, test } from "bun:test";
import { announcement, session, speakerState } from "#core/cluster/testing/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { AnnouncerIndex } from "./announcers.ts";
import type { AddressRecord } from "./shapes/mod.ts";

const route = (prefix: string, ...services: string[]) => ({ prefix, services, peers: ["tor"], since: 1 });

test("AnnouncerIndex merges all speakers and returns what a new state affects", () => {
  const index = new AnnouncerIndex();
  const first = index.set("a", speakerState({ announcements: [announcement("192.0.2.1")] }));
  expect([...first.addresses]).toEqual(["192.0.2.1"]);
  index.set("b", speakerState({ announcements: [announcement("192.0.2.1"), announcement("192.0.2.2")] }));
  expect(index.layer2Of("192.0.2.1").map(([node]) => node)).toEqual(["a", "b"]);

  const same = index.set("a", speakerState({ announcements: [announcement("192.0.2.1")] }));
  expect(same.addresses.size).toBe(0);

  const gone = index.set("b", undefined);
  expect([...gone.addresses]).toEqual(["192.0.2.1", "192.0.2.2"]);
  expect([...index.layer2Addresses()]).toEqual(["192.0.2.1"]);
});

test("AnnouncerIndex counts a Service behind two prefixes of one node once, until both are gone", () => {
  const index = new AnnouncerIndex();
  const routes = [route("192.0.2.1/32", "default/web"), route("192.0.2.0/24", "default/web", "default/dns")];
  expect([...index.set("a", speakerState({ routes })).services]).toEqual(["default/web", "default/dns"]);
  const less = index.set("a", speakerState({ routes: routes.slice(0, 1) }));
  expect([...less.services]).toEqual(["default/dns"]);
  expect([...index.bgpOf("default/web")]).toEqual(["a"]);
  expect(index.set("a", undefined).services).toEqual(new Set(["default/web"]));
  expect(index.bgpOf("default/web").length).toBe(0);
});

test("AnnouncerIndex: a node that probes or hands over does not count as answering", () => {
  const index = new AnnouncerIndex();
  const [address, probing] = [
    "192.0.2.1",
    { ...announcement("192.0.2.1"), interfaces: [], phase: "probing" as const },
  ];
  index.set("a", speakerState({ announcements: [probing] }));
  expect(index.answeringFor(address)).toEqual([]);
  const announced = index.set("a", speakerState({ announcements: [announcement(address)] }));
  expect([...announced.addresses]).toEqual([address]);
  index.set("b", speakerState({ announcements: [announcement(address)] }));
  expect(index.answeringFor(address)).toEqual(["a", "b"]);
  index.set("a", speakerState({ announcements: [{ ...announcement(address), yieldingTo: "b" }] }));
  expect(index.answeringFor(address)).toEqual(["b"]);
});

test("AnnouncerIndex: a conflict affects its address when it starts and when it ends", () => {
  const index = new AnnouncerIndex();
  const conflict = {
    address: "192.0.2.1",
    mac: "02:00:00:00:00:99",
    ownMac: "02:00:00:00:00:01",
    interface: "eth0",
    phase: "owned" as const,
    since: 1,
    lastAt: 2,
  };
  expect([...index.set("a", speakerState({ conflicts: [conflict] })).addresses]).toEqual(["192.0.2.1"]);
  expect(index.conflicts()).toEqual([{ ...conflict, node: "node1" }]);
  expect(index.set("a", speakerState({ conflicts: [{ ...conflict, lastAt: 3 }] })).addresses.size).toBe(0);
  expect([...index.set("a", speakerState()).addresses]).toEqual(["192.0.2.1"]);
  expect(index.conflicts()).toEqual([]);
});

const service = "shop/web";
const down = reason("bgp.session-down", { peer: "tor" });

function record(change: Partial<AddressRecord>): AddressRecord {
  const state = { state: "announced", why: reason("state.route-sent", {}), since: 1 } as const;
  return { address: "192.0.2.1/32", protocol: "bgp", services: [service], ...state, ...change };
}

describe("AnnouncerIndex", () => {
  test("lists the peers that a node could not send the route to, until it has sent it", () => {
    const index = new AnnouncerIndex();
    const part = record({ missingPeers: [{ peer: "tor", why: down }] });
    const first = index.set("node1", speakerState({ node: "node1", addresses: [part] }));
    expect([...first.services]).toEqual([service]);
    expect(index.missingOf(service)).toEqual([{ node: "node1", protocol: "bgp", peer: "tor", why: down }]);
    const again = index.set("node1", speakerState({ node: "node1", addresses: [{ ...part, since: 2 }] }));
    expect(again.services.size).toBe(0);
    index.set("node1", speakerState({ node: "node1", addresses: [record({})] }));
    expect(index.missingOf(service)).toEqual([]);
  });

  test("lists the node whose interface is gone, and no node that probes or has handed over", () => {
    const index = new AnnouncerIndex();
    const why = reason("state.no-interface", { node: "node1" });
    const layer2 = { protocol: "layer2", address: "192.0.2.1", why } as const;
    const states = ["blocked", "probing", "withdrawn"] as const;
    states.forEach((state, at) => {
      const node = `node${at + 1}`;
      index.set(node, speakerState({ node, addresses: [record({ ...layer2, state })] }));
    });
    expect(index.missingOf(service)).toEqual([{ node: "node1", protocol: "layer2", why }]);
  });

  test("a node without a router is not missing", () => {
    const index = new AnnouncerIndex();
    const why = reason("state.no-peer", { node: "node2" });
    index.set("node2", speakerState({ node: "node2", addresses: [record({ state: "blocked", why })] }));
    expect(index.missingOf(service)).toEqual([]);
  });

  test("a route that lists all its peers counts only if one of its sessions is established", () => {
    const index = new AnnouncerIndex();
    const routes = [{ prefix: "192.0.2.1/32", services: [service], peers: ["tor", "spine"], since: 1 }];
    const sessions = [session({ state: "Active" }), session({ state: "Idle", peer: "spine" })];
    index.set("node1", speakerState({ node: "node1", routes, sessions }));
    expect(index.bgpOf(service).length).toBe(0);
    index.set("node1", speakerState({ node: "node1", routes, sessions: [session()] }));
    expect([...index.bgpOf(service)]).toEqual(["node1"]);
    expect(index.missingOf(service)).toEqual([]);
    const half = [session(), session({ state: "Idle", peer: "spine" })];
    index.set("node1", speakerState({ node: "node1", routes, sessions: half }));
    expect(index.missingOf(service)).toMatchObject([{ node: "node1", peer: "spine" }]);
  });
});
