import { describe, expect, test } from "bun:test";
import { type Config, lint, type NodeNetwork, parseConfig } from "#core/config/mod.ts";
import { noRouting } from "#core/kernel/mod.ts";
import { formatRange, type Prefix, parsePrefix } from "#core/net/mod.ts";
import { type ReturnFacts, returnPaths } from "./return_paths.ts";
import { returnRules } from "./return_rules.ts";

function parsed(via: string | undefined, advertisements: object[] = [{}], annotations: object = {}) {
  const object = (kind: string, name: string, spec: object) => ({ kind, metadata: { name }, spec });
  const metadata = {
    name: "p",
    annotations: { ...(via && { "metallb.io/return-via": via }), ...annotations },
  };
  return parseConfig({
    pools: [{ kind: "IPAddressPool", metadata, spec: { addresses: ["10.20.0.128/25"] } }],
    l2Advertisements: [object("L2Advertisement", "l2", {})],
    bgpAdvertisements: advertisements.map((spec, at) => object("BGPAdvertisement", `ad${at}`, spec)),
    peers: ["a", "b"].map((name, at) =>
      object("BGPPeer", name, { myASN: 1, peerASN: 2, peerAddress: `10.20.0.${at + 1}` }),
    ),
    bfdProfiles: [],
    communities: [],
  });
}

const interfaces = [{ name: "eth1", connected: [parsePrefix("10.20.0.0/24") as Prefix] }];
const session = (peer: string, address: string): ReturnFacts["sessions"][number] => ({
  ...{ peer, address, state: "Established" },
  families: [{ family: "ipv4", sent: 1, received: 0 }],
});
const sessions = [session("a", "10.20.0.1"), session("b", "10.20.0.2")];
const pathsOf = ({ config }: { config: Config }, facts: Partial<ReturnFacts> = {}) =>
  returnPaths(config, { labels: {}, interfaces, sessions, services: () => [], ...facts }).paths;
const hopsOf = (...args: Parameters<typeof pathsOf>) =>
  pathsOf(...args).map(({ nextHops }) => nextHops.map(({ address }) => address).join());

describe("the annotation", () => {
  test.each([
    ["10.20.0", "malformed"],
    ["10.20.0.1/24", "malformed"],
    ["10.20.0.1, 10.20.0.2", "malformed"],
    ["peer, 10.20.0.1", "malformed"],
    ["224.0.0.1", "malformed"],
    ["0.0.0.0", "malformed"],
    ["fe80::1", "malformed"],
    ["10.20.0.1%eth1", "malformed"],
    ["2001:db8::1", "family"],
    ["10.20.0.254", "inside"],
  ])("%s is refused", (text, code) => {
    expect(parsed(text).issues.map((issue) => issue.code)).toEqual([`pool.return-via-${code}`]);
  });

  test("a gateway may be an excluded address of the pool", () => {
    expect(parsed("10.20.0.254", [], { "metallb.io/exclude-addresses": "10.20.0.254" }).issues).toEqual([]);
  });
});

describe("next hops", () => {
  test("a gateway counts on nodes with its subnet", () => {
    expect(hopsOf(parsed("10.20.0.1"))).toEqual(["10.20.0.1"]);
    expect(hopsOf(parsed("10.30.0.1"))).toEqual([]);
  });

  test("peer means the established peers that are sent the route", () => {
    expect(hopsOf(parsed(" Peer "))).toEqual(["10.20.0.1,10.20.0.2"]);
    expect(hopsOf(parsed("peer", [{ peers: ["b"] }]))).toEqual(["10.20.0.2"]);
    expect(hopsOf(parsed("peer", [{ nodeSelectors: [{ matchLabels: { rack: "x" } }] }]))).toEqual([]);
    expect(hopsOf(parsed("peer"), { sessions: [{ ...session("a", "10.20.0.1"), state: "Active" }] })).toEqual(
      [],
    );
    expect(hopsOf(parsed("peer"), { sessions: [session("a", "fe80::1%eth1")] })).toEqual(["fe80::1"]);
  });

  test("with egress, a node that advertises nothing has the pool's peers too", () => {
    const elsewhere = [{ peers: ["b"], nodeSelectors: [{ matchLabels: { rack: "x" } }] }];
    expect(hopsOf(parsed("peer", elsewhere, { "metallb.io/allow-egress": "true" }))).toEqual(["10.20.0.2"]);
  });

  test("Services that are sent to different peers reply through their own", () => {
    const config = parsed(
      "peer",
      ["a", "b"].map((to) => ({ peers: [to], serviceSelectors: [{ matchLabels: { to } }] })),
    );
    const services = () => ["a", "b"].map((to, at) => ({ labels: { to }, ingress: [`10.20.0.20${at}`] }));
    expect(hopsOf(config, { services })).toEqual(["10.20.0.1", "10.20.0.2"]);
    expect(pathsOf(config, { services }).map(({ ranges }) => ranges.map(formatRange).join())).toEqual([
      "10.20.0.200/32",
      "10.20.0.201/32",
    ]);
  });
});

describe("rules", () => {
  const numbers = { table: 500, priority: 70, markMask: 0xf000_0000 };
  const plan = (via: string, found = noRouting) =>
    returnRules(pathsOf(parsed(via)), [], found, numbers).policy;

  test("a new gateway gets another table, and a known one keeps its own", () => {
    const first = plan("10.20.0.1");
    const second = plan("10.20.0.2", first);
    expect([...first.routes, ...second.routes].map(({ table }) => table)).toEqual([501, 502]);
    expect(second.rules).toContainEqual({
      family: "ipv4",
      priority: 71,
      selector: "fwmark 0x20000000/0xf0000f00",
      table: 502,
    });
    expect(plan("10.20.0.2", second)).toEqual(second);
  });

  test("more gateways than the mask can number are an error", () => {
    const paths = Array.from({ length: 8 }, (_, at) => pathsOf(parsed(`10.20.0.${at + 1}`))).flat();
    expect(returnRules(paths, [], noRouting, numbers).error).toContain("room for 7 sets");
  });
});

describe("findings", () => {
  const found = ({ config }: { config: Config }, network: Partial<NodeNetwork>): string[] =>
    lint(config, {
      nodes: [{ name: "n", labels: {}, internalIPs: [] }],
      networks: new Map([["n", { interfaces, isTruncated: false, hasNetAdmin: true, ...network }]]),
    }).flatMap(({ why, path }) => (path.includes("return-via") ? why.code : []));
  const strict = { returnPath: { strictInterfaces: ["eth1"] } };
  const stray = (entry: object, more = {}) => ({
    returnPath: { strayReplies: [{ family: "ipv4", interface: "eth1", ...entry }], ...more },
  });
  const bypassing = { leaveBy: "eth0", hasRouter: true };
  const reporting = (gateway: object) => ({
    returnPath: { gateways: [{ address: "10.20.0.1", pools: ["p"], ...gateway }] },
  });

  test.each([
    [undefined, parsed("10.20.0.1"), strict],
    [undefined, parsed(undefined), { returnPath: { strictInterfaces: ["eth2"] } }],
    ["rp-filter", parsed(undefined, []), strict],
    ["rp-filter-bgp", parsed(undefined), strict],
    ["replies-bypass-router", parsed(undefined, []), stray(bypassing)],
    ["replies-other-interface", parsed(undefined, []), stray({ leaveBy: "eth0" })],
    ["replies-other-interface", parsed(undefined), stray(bypassing)],
    ["replies-no-route", parsed(undefined, []), stray({ hasRouter: true })],
    ["replies-no-route", parsed(undefined), stray({})],
    ["rp-filter", parsed(undefined, []), stray(bypassing, strict.returnPath)],
    [undefined, parsed(undefined, []), stray({})],
    [undefined, parsed("10.20.0.1", []), stray(bypassing)],
    [undefined, parsed(undefined, []), stray({ ...bypassing, family: "ipv6" })],
    [undefined, parsed(undefined, []), stray({ ...bypassing, interface: "eth2" })],
    [
      undefined,
      parsed(undefined, [], { "metallb.io/ignore-findings": "lint.replies-bypass-router" }),
      stray(bypassing),
    ],
    ["return-no-right", parsed("10.20.0.1"), { hasNetAdmin: false }],
    ["return-rules-fail", parsed("peer"), { returnPath: { problem: "nft failed" } }],
    ["return-outside-subnets", parsed("10.30.0.1"), {}],
    ["return-no-peer", parsed("peer", []), {}],
    ["return-gateway-silent", parsed("10.20.0.1"), reporting({ interface: "eth1", isSilent: true })],
    ["return-peer-unusable", parsed("peer"), reporting({ peer: "a" })],
  ])("%s", (code, config, network) => {
    expect(found(config, network)).toEqual(code ? [`lint.${code}`] : []);
  });

  test("a node without a default route is named only if another node has a router in the pool's subnet", () => {
    const withGateway = (gateway: string) =>
      lint(parsed(undefined, []).config, {
        nodes: [{ name: "n", labels: {}, internalIPs: [] }],
        networks: new Map([["n", { interfaces, isTruncated: false, ...stray({}) }]]),
        gateways: [gateway],
      }).filter(({ why }) => why.code.startsWith("lint.replies"));
    expect(withGateway("10.20.0.1")).toMatchObject([
      { why: { code: "lint.replies-no-route" }, nodes: ["n"] },
    ]);
    expect(withGateway("10.30.0.1")).toEqual([]);
  });
});
