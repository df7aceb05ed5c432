/** The cluster in which `exceptions_test.ts` throws: it has the recommended settings, and uses as many features as it can. */
import type { Action, Scenario } from "../scenario.ts";
import type { Change } from "../world/changes.ts";

const nodes = ["node1", "node2", "node3"];
const takenAddress = "192.168.200.7";

export function serviceChanges(name: string, settings: object = {}): Change[] {
  return [
    { set: "endpoints", name, to: { nodes } },
    { set: "service", name, to: { families: ["IPv4"], port: 80, pool: "lan", ...settings } },
  ];
}

export const cluster: Scenario = {
  ...{ seed: 1, nodes: nodes.length, controllers: 2, restMs: 0, episodes: [] },
  ...{ clusterIps: "served", hasNetAdmin: true, marksPods: true, drainsOnCordon: true },
  strangerHas: [takenAddress],
  setup: [
    { set: "pool", name: "lan", to: { first: 1, last: 7, more: { "metallb.io/allow-egress": "true" } } },
    { set: "pool", name: "routed", to: { first: 1, last: 5 } },
    { set: "l2", name: "l2", to: { pools: ["lan"] } },
    { set: "bgp", name: "bgp", to: { pools: ["lan", "routed"] } },
    {
      set: "peer",
      name: "external",
      to: { holdSeconds: 9, hasBfd: true, more: { "metallb.io/accept-routes": "198.51.100.0/24" } },
    },
    ...serviceChanges("web", { families: ["IPv4", "IPv6"] }),
    ...serviceChanges("dns", { isLocal: true, more: { "metallb.io/serve-from": "all-nodes" } }),
    ...serviceChanges("mail", { more: { "metallb.io/egress": "true" } }),
    ...serviceChanges("git", { pool: "routed" }),
  ],
};

const atOnce = (...actions: object[]): Action[] => actions.map((action) => ({ atMs: 0, ...action }));

/** Episodes that lead to the entry points which a cluster at rest does not reach. */
export const workload: readonly (readonly Action[])[] = [
  atOnce(
    ...serviceChanges("db"),
    ...serviceChanges("vpn", { address: takenAddress }),
    { set: "endpoints", name: "dns", to: { nodes: ["node1"] } },
    { set: "invalid", name: "backwards", to: {} },
    { set: "node", name: "node3", to: { zone: "a", isDrained: true } },
  ),
  atOnce(
    { set: "service", name: "db" },
    { set: "service", name: "vpn" },
    { set: "invalid", name: "backwards" },
    { set: "endpoints", name: "dns", to: { nodes } },
    { set: "node", name: "node3", to: { zone: "a" } },
  ),
  atOnce(
    { fault: "replace", component: "speaker", node: "node1", forMs: 2_000 },
    { fault: "replace", component: "controller", node: "node1", forMs: 1_000 },
    { fault: "replace", component: "controller", node: "node2", forMs: 1_000, atMs: 3_000 },
  ),
  atOnce(
    { fault: "no-delivery", node: "node2", forMs: 4_000 },
    { fault: "other-balancer", service: "git", isAppended: true, forMs: 0 },
  ),
  atOnce({ fault: "answers-through", service: "web", nodes, refused: 0.5, forMs: 8_000 }),
  atOnce({ fault: "unplug", node: "node3", forMs: 1_500 }),
  atOnce(
    { fault: "reboot", node: "node3", forMs: 7_000 },
    { fault: "slow-nft", node: "node2", byMs: 4_000, forMs: 1_500 },
  ),
];
