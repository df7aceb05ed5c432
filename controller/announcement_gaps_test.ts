import { describe, expect, test } from "bun:test";
import type { AddressRecord, BgpSessionRow, SpeakerState } from "#core/cluster/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { AnnouncerIndex } from "./announcers.ts";
import { speakerState } from "./testing.ts";

const service = "shop/web";
const down = reason("bgp.session-down", { peer: "tor" });

function route(change: Partial<AddressRecord>): AddressRecord {
  const state = { state: "announced", why: reason("state.route-sent", {}), since: 1 } as const;
  return { address: "192.0.2.1/32", protocol: "bgp", services: [service], ...state, ...change };
}

function session(state: BgpSessionRow["state"], peer = "tor"): SpeakerState["sessions"][number] {
  return {
    ...{ peer, state, address: "10.0.0.1", port: 179, myASN: 64512, since: 0 },
    ...{ prefixesSent: 0, prefixesReceived: 0, flaps: 0, capabilities: [] },
  };
}

describe("AnnouncerIndex", () => {
  test("lists the peers that a node could not send the route to, until it has sent it", () => {
    const index = new AnnouncerIndex();
    const part = route({ missingPeers: [{ peer: "tor", why: down }] });
    const first = index.set("node1", speakerState({ node: "node1", addresses: [part] }));
    expect([...first.services]).toEqual([service]);
    expect(index.missingOf(service)).toEqual([{ node: "node1", protocol: "bgp", peer: "tor", why: down }]);
    const again = index.set("node1", speakerState({ node: "node1", addresses: [{ ...part, since: 2 }] }));
    expect(again.services.size).toBe(0);
    index.set("node1", speakerState({ node: "node1", addresses: [route({})] }));
    expect(index.missingOf(service)).toEqual([]);
  });

  test("lists the node whose interface is gone, and no node that probes or has handed over", () => {
    const index = new AnnouncerIndex();
    const why = reason("state.no-interface", { node: "node1" });
    const layer2 = { protocol: "layer2", address: "192.0.2.1", why } as const;
    const states = ["blocked", "probing", "withdrawn"] as const;
    states.forEach((state, at) => {
      const node = `node${at + 1}`;
      index.set(node, speakerState({ node, addresses: [route({ ...layer2, state })] }));
    });
    expect(index.missingOf(service)).toEqual([{ node: "node1", protocol: "layer2", why }]);
  });

  test("a node without a router is missing only while no node sent the route", () => {
    const index = new AnnouncerIndex();
    const why = reason("state.no-peer", { node: "node2" });
    const alone = speakerState({ node: "node2", addresses: [route({ state: "blocked", why })] });
    index.set("node2", alone);
    expect(index.missingOf(service)).toEqual([{ node: "node2", protocol: "bgp", why }]);
    const routes = [{ prefix: "192.0.2.1/32", services: [service], peers: ["tor"], since: 1 }];
    index.set("node1", speakerState({ node: "node1", routes, addresses: [route({})] }));
    expect(index.missingOf(service)).toEqual([]);
  });

  test("a route of an older speaker counts only if one of its sessions is established", () => {
    const index = new AnnouncerIndex();
    const routes = [{ prefix: "192.0.2.1/32", services: [service], peers: ["tor", "spine"], since: 1 }];
    const sessions = [session("Active"), session("Idle", "spine")];
    index.set("node1", speakerState({ node: "node1", routes, sessions }));
    expect(index.bgpOf(service).size).toBe(0);
    expect(index.withoutSession("node1")).toEqual(down);
    index.set("node1", speakerState({ node: "node1", routes, sessions: [session("Established")] }));
    expect([...index.bgpOf(service)]).toEqual(["node1"]);
    expect(index.missingOf(service)).toEqual([]);
    const half = [session("Established"), session("Idle", "spine")];
    index.set("node1", speakerState({ node: "node1", routes, sessions: half }));
    expect(index.missingOf(service)).toMatchObject([{ node: "node1", peer: "spine" }]);
    expect(index.withoutSession("node1")).toBeUndefined();
  });
});
