import { describe, expect, test } from "bun:test";
import type { BgpRouteGroup, SpeakerState } from "#core/cluster/mod.ts";
import { session, speakerState } from "#core/cluster/testing/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { peerRoutes } from "./peer_routes.ts";

function group(change: Partial<BgpRouteGroup>): BgpRouteGroup {
  const prefixes = change.prefixes ?? [];
  return {
    ...{ state: "sent", family: "ipv4", nextHops: [], communities: [], count: prefixes.length, prefixes },
    ...change,
  };
}

function node(name: string, routes: BgpRouteGroup[], change: Partial<SpeakerState> = {}): SpeakerState {
  return speakerState({ node: name, sessions: [session({ peer: "tor", routes })], ...change });
}

const sent = (prefix: string, service: string) => ({ prefix, services: [service], peers: ["tor"], since: 0 });

describe("peerRoutes()", () => {
  test("merges nodes that send a prefix with the same attributes, sorted by prefix", () => {
    const prefixes = ["192.0.2.10/32", "192.0.2.9/32"];
    const common = { communities: ["64512:1"], localPref: 200, prefixes };
    const routes = [sent("192.0.2.9/32", "shop/web"), sent("192.0.2.10/32", "shop/dns")];
    const states = [
      node("node10", [group({ ...common, nextHops: ["10.0.0.1"] })], { routes }),
      node("node2", [group({ ...common, nextHops: ["10.0.0.2"] })], { routes }),
    ];
    const row = { peer: "tor", state: "sent" as const, communities: ["64512:1"], localPref: 200 };
    const both = { nodes: ["node2", "node10"], nextHops: ["10.0.0.2", "10.0.0.1"] };
    expect(peerRoutes(states, "tor")).toEqual({
      rows: [
        { ...row, prefix: "192.0.2.9/32", services: ["shop/web"], ...both },
        { ...row, prefix: "192.0.2.10/32", services: ["shop/dns"], ...both },
      ],
      unlisted: 0,
    });
    expect(peerRoutes(states, "spine").rows).toEqual([]);
  });

  test("a node that does not send the prefix has its own row, with the reason and the Service", () => {
    const prefixes = ["2001:db8::1/128"];
    const why = reason("bgp.no-next-hop", { peer: "tor", family: "IPv6" });
    const record = { address: "2001:db8::1/128", protocol: "bgp", services: ["shop/web"], since: 0 } as const;
    const states = [
      node("node1", [group({ family: "ipv6", state: "withheld", why, prefixes })], {
        addresses: [{ ...record, state: "pending", why }],
      }),
      node("node2", [group({ family: "ipv6", prefixes })]),
    ];
    expect(peerRoutes(states, "tor").rows).toMatchObject([
      { state: "withheld", why, nodes: ["node1"], services: ["shop/web"] },
      { state: "sent", nodes: ["node2"], services: ["shop/web"] },
    ]);
  });

  test("finds prefixes that the speaker only counts, if their attributes are certain", () => {
    const routes = [1, 2, 3].map((last) => sent(`192.0.2.${last}/32`, "shop/web"));
    const cut = group({ communities: ["64512:1"], prefixes: ["192.0.2.1/32"], count: 2 });
    const other = group({ communities: ["64512:2"], prefixes: ["192.0.2.3/32"] });
    const found = peerRoutes([node("node1", [cut, other], { routes })], "tor");
    expect(found.rows.map(({ prefix, communities }) => `${prefix} ${communities}`)).toEqual([
      "192.0.2.1/32 64512:1",
      "192.0.2.2/32 64512:1",
      "192.0.2.3/32 64512:2",
    ]);
    expect(found.unlisted).toBe(0);
    const down = group({ state: "down", prefixes: ["192.0.2.1/32"], count: 5 });
    expect(peerRoutes([node("node1", [down], { routes })], "tor")).toMatchObject({ unlisted: 4 });
  });
});
