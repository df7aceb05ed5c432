/** Rules that show only with several advertisements, Services or changes at once. */

import { describe, expect, test } from "bun:test";
import { RouteTable } from "#core/bgp/routes/mod.ts";
import type { AnnouncedService, NodeFacts } from "#core/cluster/mod.ts";
import { type Config, parseConfig, type Resource } from "#core/config/mod.ts";
import { annotated, none } from "#core/config/testing/mod.ts";
import type { EndpointView, ServiceView } from "#core/ipam/mod.ts";
import { asks, view } from "#core/ipam/testing/mod.ts";
import { ElectionGroup, interfacesOn } from "#core/l2/election/group.ts";
import { electDhcpNode, nodesOfPool } from "#core/l2/election/pool_nodes.ts";
import { electOne } from "#core/l2/election/testing/mod.ts";
import { formatPrefix, parseAddress } from "#core/net/mod.ts";
import { momentOf, testEpochMs } from "#core/time/testing/mod.ts";
import { LoneAnnouncements } from "./testing/mod.ts";

const address = "10.0.0.1";
const facts = { interfaces: [], isTruncated: true, stableSince: 0, flaps: 0, isAnswering: true };
const node = (name: string, more: Partial<NodeFacts> = {}): NodeFacts => ({
  ...{ name, labels: { name }, networkUnavailable: false, hasSpeaker: true, facts },
  ...more,
});
const nodes = ["a", "b", "c", "d"].map((name) => node(name));
const only = (name: string) => [{ matchLabels: { name } }];
const on = (...names: string[]): EndpointView[] =>
  names.map((nodeName) => ({ addresses: ["10.244.0.2"], nodeName, canServe: true }));
const service = (name: string, more: Partial<ServiceView> = {}, endpoints = on("a")): AnnouncedService => ({
  ...{ pool: "lan", endpoints },
  view: view(name, { ingress: [address], labels: { name }, ...more }),
});

function object(kind: string, name: string, spec: object, policy: Record<string, string> = {}): Resource {
  const { metadata, ...rest } = annotated(kind, asks(policy).annotations ?? {}, spec);
  return { ...rest, metadata: { ...metadata, name } };
}

type Ad = [spec: object, policy?: Record<string, string>];

function configOf(...ads: Ad[]): Config {
  const { config, issues } = parseConfig({
    ...none,
    pools: [
      object("IPAddressPool", "lan", { addresses: ["10.0.0.0/24"] }),
      object("IPAddressPool", "leased", { addresses: [] }, { dhcp: "eth1" }),
    ],
    l2Advertisements: ads.map((ad, index) => object("L2Advertisement", `ad${index}`, ...ad)),
    bgpAdvertisements: [object("BGPAdvertisement", "all", {})],
  });
  expect(issues).toEqual([]);
  return config;
}

function speaker(name: string, config: Config, ...services: AnnouncedService[]): LoneAnnouncements {
  const own = new LoneAnnouncements({ node: name, ignoreExcludeLabel: false });
  own.setConfig(config);
  own.setNodes(nodes);
  for (const each of services) {
    own.setService(each.view.name, each.view);
    own.setEndpoints(each.view.name, each.endpoints);
  }
  return own;
}

const elect = (services: AnnouncedService[], { l2Advertisements }: Config, among = nodes) =>
  electOne(services, address, l2Advertisements, { nodes: among, ignoreExcludeLabel: false });
const [first = "", second = "", third = "", fourth = ""] = elect(
  [service("web")],
  configOf([{}]),
).ranking.map((each) => each.node);
const changed = (changes: Record<string, Partial<NodeFacts>>): NodeFacts[] =>
  nodes.map((each) => ({ ...each, ...changes[each.name] }));

describe("several advertisements", () => {
  test("the most cautious policy counts", () => {
    const { l2Advertisements } = configOf(
      [{}, { spread: "bounded", "endpoint-delay": "2s" }],
      [{}, { spread: "bounded", "endpoint-delay": "9s", "require-connected-route": "true" }],
    );
    const members = { addresses: [address], firstAddress: address, services: [service("web")] };
    const group = new ElectionGroup(members, l2Advertisements.toReversed());
    expect(group.policy).toEqual({
      failbackAfterMs: 0,
      endpointDelayMs: 9_000,
      requiresConnectedRoute: true,
      spreadBy: "ad0",
    });
  });

  test("interfaces and weights count only on the nodes that an advertisement selects", () => {
    const preferredNodeSelectors = [{ weight: 9, preference: only(fourth)[0] }];
    const config = configOf(
      [{ interfaces: ["eth1"] }, { interfaces: "en*" }],
      [{ interfaces: ["eth0"], nodeSelectors: only(third), preferredNodeSelectors }],
    );
    expect(interfacesOn(node(third), config.l2Advertisements)).toEqual(["en*", "eth0", "eth1"]);
    expect(elect([service("web")], config)).toMatchObject({ winner: first, interfaces: ["en*", "eth1"] });
  });

  const forEachService = configOf(
    [{ serviceSelectors: only("web") }],
    [{ serviceSelectors: only("dns"), nodeSelectors: only("d") }],
  );

  test("a node must be selected for every Service of an address; the others are listed by name", () => {
    const { ranking } = elect([service("web"), service("dns")], forEachService, nodes.toReversed());
    expect(ranking.map((each) => `${each.node} ${each.rank}`)).toEqual(["d 1", "a 0", "b 0", "c 0"]);
  });

  test("Services with different advertisements have their own candidates", () => {
    const own = speaker("a", forEachService, service("web"), service("dns", { ingress: ["10.0.0.2"] }));
    expect(own.decide(momentOf(0)).layer2.map(({ after }) => after?.rank === "none")).toEqual([false, true]);
  });

  test.each([
    [{}, 1],
    [{ ipAddressPools: ["gone"] }, 1],
    [{ ipAddressPools: ["lan"] }, 0],
    [{ ipAddressPoolSelectors: only("gone") }, 0],
  ])("a deleted pool under the advertisement %j has %d announcer", (spec, rank) => {
    expect(elect([{ ...service("web"), pool: "gone" }], configOf([spec])).ranking[0]?.rank).toBe(rank);
  });
});

describe("one change after another", () => {
  test("a node that gave an address up follows its announcer for 30 s", () => {
    const own = speaker(first, configOf([{}]), service("web"));
    own.decide(momentOf(0));
    const winnerAt = (nowMs: number, ...dead: string[]): string | undefined => {
      own.setNodes(
        changed({
          [first]: { networkUnavailable: true },
          ...Object.fromEntries(dead.map((name) => [name, { hasSpeaker: false }])),
        }),
      );
      return own.decide(momentOf(nowMs)).layer2[0]?.after?.winner;
    };
    expect([winnerAt(1_000), winnerAt(31_000, second), winnerAt(31_001, second, third)]).toEqual([
      second,
      third,
      undefined,
    ]);
  });

  test("a node that was no backup knows whom it takes over from", () => {
    const own = speaker(third, configOf([{}]), service("web"));
    expect(own.decide(momentOf(0)).layer2[0]?.after).not.toHaveProperty("winner");
    own.setIncumbent("web", fourth);
    own.setNodes(changed({ [first]: { hasSpeaker: false }, [second]: { hasSpeaker: false } }));
    expect(own.decide(momentOf(1)).layer2).toMatchObject([
      { before: { winner: first }, after: { winner: third } },
    ]);
  });

  test("a node takes its address back exactly when the failback delay ends", () => {
    const own = speaker(first, configOf([{}, { failback: "60s" }], [{}]), service("web"));
    own.setNodes(changed({ [first]: { facts: { ...facts, stableSince: testEpochMs / 1_000 + 100 } } }));
    expect(own.decide(momentOf(100_000)).layer2[0]?.after?.rank).toBe("later");
    expect(own.nextDeadline()).toBe(160_000);
    expect(own.decide(momentOf(159_999)).layer2).toEqual([]);
    expect(own.decide(momentOf(160_000)).layer2[0]?.after?.rank).toBe("first");
    expect(own.nextDeadline()).toBe(Infinity);
  });

  test("an endpoint that goes does not change the age of another", () => {
    const config = configOf(
      [{}, { "endpoint-delay": "5s" }],
      [{ ipAddressPools: ["leased"] }, { "endpoint-delay": "9s" }],
    );
    const own = speaker(first, config, service("web", { externalTrafficPolicy: "Local" }, on(fourth)));
    own.decide(momentOf(0));
    own.setEndpoints("web", on(first, second, third, fourth));
    for (const left of [on(first, second, fourth), on(first, fourth)]) {
      own.setEndpoints("web", left);
      own.decide(momentOf(1_000));
      expect([own.announcerOf("web"), own.nextDeadline()]).toEqual([{ node: fourth }, 6_000]);
    }
  });
});

describe("external IPs", () => {
  const refusing = configOf([{}]);
  const announcedExternal = [
    { service: "web", addresses: [parseAddress("10.0.0.9") ?? expect.unreachable()] },
  ];
  const allowing = {
    ...refusing,
    pools: refusing.pools.map((pool) =>
      pool.name === "lan" ? { ...pool, policy: { ...pool.policy, announcedExternal } } : pool,
    ),
  } as Config;

  test.each([
    ["LoadBalancer", [address]],
    ["ClusterIP", []],
  ])("of a %s are announced at layer 2 and over BGP only while the pool allows them", (type, always) => {
    const own = speaker("a", refusing, service("web", { type, externalIPs: ["10.0.0.9", "10.0.0.8"] }));
    const table = new RouteTable();
    own.decide(momentOf(0));
    for (const config of [allowing, refusing]) {
      const wanted = config === allowing ? [...always, "10.0.0.9"] : always;
      own.setConfig(config);
      const [change = expect.unreachable()] = own.decide(momentOf(1)).routes;
      table.apply(change);
      expect([...own.layer2()].map((entry) => entry.address)).toEqual([...wanted]);
      expect(change.after.map(({ prefix }) => formatPrefix(prefix))).toEqual(
        wanted.map((each) => `${each}/32`),
      );
      expect(table.servicesOf("10.0.0.9/32")).toEqual(config === allowing ? ["web"] : []);
    }
  });

  test("of a deleted Service do not come back with the next configuration", () => {
    const own = speaker("a", allowing, service("web", { externalIPs: ["10.0.0.9"] }));
    own.setService("web", undefined);
    own.setConfig(allowing);
    expect(own.decide(momentOf(0)).layer2).toEqual([]);
  });
});

describe("the nodes of a pool", () => {
  const {
    pools: [lan = expect.unreachable(), leased = expect.unreachable()],
    l2Advertisements,
  } = configOf(
    [{ ipAddressPools: ["lan"], nodeSelectors: only("a") }],
    [{ ipAddressPools: ["lan"], nodeSelectors: only("c") }],
  );

  test("are those that its advertisements select, or all", () => {
    expect(nodesOfPool("lan", l2Advertisements, nodes)).toEqual([node("a"), node("c")]);
    expect(nodesOfPool("leased", l2Advertisements, nodes)).toEqual(nodes);
  });

  test("DHCP runs on a node with the interface, else on one of our speakers, else on any that lives", () => {
    const having = (name: string) => ({
      facts: { ...facts, isTruncated: false, interfaces: [{ name, connected: [] }] },
    });
    for (const [a = "", b = "", c = ""] of ["abc", "cba", "bac"]) {
      const { facts: _, ...foreign } = node(c);
      const ranked = [
        node(a, having("eth1")),
        node(b, having("eth0")),
        foreign,
        node("d", { hasSpeaker: false }),
      ];
      expect(ranked.map((_, at) => electDhcpNode(leased, [], ranked.slice(at).reverse()))).toEqual([
        a,
        b,
        c,
        undefined,
      ]);
    }
    expect(electDhcpNode(leased, [], nodes)).toBe(electDhcpNode(leased, [], nodes.toReversed()));
    expect(electDhcpNode(lan, [], nodes)).toBeUndefined();
  });
});
