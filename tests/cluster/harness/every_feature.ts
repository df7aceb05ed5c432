/** A Service for each way to be served with NET_ADMIN, in both families, so that one fault can try them all. */
import { electionOrder } from "../../e2e/support/election_order.ts";
import { ask, forgetUnanswered, neighbourFor, until, untilAnswered, untilRoutedTo } from "./client.ts";
import { dualStackService, metallb, routerPeers, web } from "./objects.ts";
import { addressesOf, type NodeName, nodes } from "./plan.ts";
import type { Setup } from "./setup.ts";

export const allNodes = { "metallb.io/serve-from": "all-nodes" };

const free = Map.groupBy(
  Array.from({ length: 99 }, (_, at) => 101 + at),
  (host) => `${electionOrder(`192.168.1.${host}`, nodes)}`,
);
/** Addresses for which the nodes are elected in this order. */
export function onLan(order: readonly NodeName[] = nodes): string[] {
  const host = free.get(`${order}`).shift();
  return [`192.168.1.${host}`, `fd00:1::${host}`];
}
const overBgp = (host: number): string[] => [`203.0.113.${host}`, `2001:db8::${host}`];

/** The traffic policy and the Pods. Connections to the `far` Pod do not end with node1. */
const backends = {
  local: ["Local", { app: "web" }],
  far: ["Cluster", { node: "node3" }],
  any: ["Cluster", { app: "web" }],
} as const;

interface Row {
  readonly addresses: string[];
  /** One node serves an address of `single`, and all nodes one of `shared` and `shared-bgp`. */
  readonly pool: "single" | "shared" | "shared-bgp" | "bgp" | "other";
  readonly backend: keyof typeof backends;
  readonly annotations?: object;
  readonly spec?: object;
}

export const services = {
  "single-local": { addresses: onLan(), pool: "single", backend: "local" },
  "single-far": { addresses: onLan(), pool: "single", backend: "far" },
  "single-any": {
    addresses: onLan(),
    pool: "single",
    backend: "any",
    annotations: { "metallb.io/egress": "true" },
  },
  "shared-local": { addresses: onLan(), pool: "shared", backend: "local", annotations: allNodes },
  "shared-far": {
    addresses: onLan(nodes.toReversed()),
    pool: "shared",
    backend: "far",
    annotations: allNodes,
  },
  "shared-any": {
    addresses: onLan(nodes.toReversed()),
    pool: "shared",
    backend: "any",
    annotations: allNodes,
  },
  "bgp-local": { addresses: overBgp(1), pool: "shared-bgp", backend: "local" },
  "bgp-far": { addresses: overBgp(2), pool: "shared-bgp", backend: "far" },
  "bgp-any": { addresses: overBgp(3), pool: "bgp", backend: "any" },
  guarded: {
    addresses: onLan(),
    pool: "other",
    backend: "any",
    spec: { loadBalancerSourceRanges: [`${addressesOf("router").ipv4}/32`] },
  },
} satisfies Record<string, Row>;

/** Returns the addresses of the Services that are in these pools and have one of these backends. */
export function addressesIn(pools: Row["pool"][], ...only: Row["backend"][]): string[] {
  return Object.values(services)
    .filter(({ pool, backend }) => pools.includes(pool) && (only.length === 0 || only.includes(backend)))
    .flatMap(({ addresses }) => addresses);
}

export const routed = addressesIn(["shared-bgp", "bgp"]);
/** Their answers show which nodes serve. */
export const sharedLocal = addressesIn(["shared", "shared-bgp"], "local");
/** Their answers show which Pods are chosen. */
export const withAnyPod = addressesIn(["single", "shared", "bgp"], "any");

export const everyFeature: Setup = {
  rights: "profile",
  objects: [
    ...[...new Set(Object.values(services).map(({ pool }) => pool))].map((pool) =>
      metallb(
        "IPAddressPool",
        pool,
        { addresses: addressesIn([pool]).map((address) => `${address}-${address}`) },
        pool === "single" ? { "metallb.io/allow-egress": "true" } : {},
      ),
    ),
    metallb("L2Advertisement", "single", { ipAddressPools: ["single"] }),
    metallb("L2Advertisement", "lan", { ipAddressPools: ["shared", "other"] }),
    metallb("BGPAdvertisement", "shared-bgp", { ipAddressPools: ["shared-bgp"] }, allNodes),
    metallb("BGPAdvertisement", "bgp", { ipAddressPools: ["bgp"] }),
    // Slow enough for a router that shares its CPU with other tests.
    metallb("BFDProfile", "router", { receiveInterval: 500, transmitInterval: 500, detectMultiplier: 5 }),
    ...routerPeers({ bfdProfile: "router" }),
    ...nodes.map((node) => web(node)),
    ...Object.entries<Row>(services).map(([name, { addresses, backend, annotations, spec }]) =>
      dualStackService(
        name,
        { "metallb.io/loadBalancerIPs": addresses.join(), ...annotations },
        ...backends[backend],
        spec,
      ),
    ),
  ],
};

/** Whether forty requests in a row are answered, and by the Pods of just these nodes. */
export async function doPodsAnswer(address: string, answering: readonly NodeName[]): Promise<boolean> {
  const seen = new Set((await ask(address, 40)).map(({ pod }) => pod.split("-")[0]));
  return seen.symmetricDifference(new Set(answering)).size === 0;
}

export async function untilPodsAnswer(addresses: readonly string[], ...answering: NodeName[]): Promise<void> {
  for (const address of addresses)
    await until(`the Pods of ${answering} answer at ${address}`, () => doPodsAnswer(address, answering));
}

export async function untilAnnouncedBy(node: NodeName): Promise<void> {
  for (const address of addressesIn(["single"]))
    await until(`${node} announces ${address}`, async () => {
      await ask(address);
      return (await neighbourFor(address)) === node;
    });
}

/** Until these nodes serve the shared addresses, and the first of them the others. */
export async function untilServedBy(...serving: NodeName[]): Promise<void> {
  await untilAnnouncedBy(serving[0]);
  await untilPodsAnswer(sharedLocal, ...serving);
}

export async function untilHealthy(): Promise<void> {
  await untilRoutedTo(3, routed);
  await untilServedBy(...nodes);
  await untilPodsAnswer(withAnyPod, ...nodes);
  for (const address of addressesIn(["shared", "shared-bgp"], "far")) await untilAnswered(address);
  await forgetUnanswered();
}
