/** The Services and the configuration of the rounds with lasting faults. Every node has one Pod with the label `app: web`. */
import { electionOrder } from "../e2e/support/election_order.ts";
import {
  addressesIn,
  type ByFamily,
  cardsIn,
  cardsOf,
  type RouterTraits,
  racksOf,
  type Shape,
  speakersOf,
} from "../network/shapes.ts";
import { configObject } from "../simulation/objects.ts";

export interface WatchedService {
  readonly name: string;
  readonly address: string;
  readonly protocol: "layer2" | "bgp";
  readonly policy: "Cluster" | "Local";
  readonly isServedFromAll?: boolean;
  /** The Service gets ordinary traffic, so its address stays on a card that loses packets. */
  readonly isBusy?: boolean;
}

const routedAddress = "203.0.113.10";
const poolHosts = { first: 101, last: 250 };

/** The speakers to which the network can deliver a Service's requests. */
export function entriesFor(shape: Shape, protocol: WatchedService["protocol"]): string[] {
  const onLink = cardsIn(shape, shape.poolSubnet).map(({ machine }) => machine);
  return speakersOf(shape).filter((node) => protocol === "bgp" || onLink.includes(node));
}

/** The nodes that rounds break. Each is elected for layer 2 addresses, so that every round has something to move. */
export function targetsOf(shape: Shape): string[] {
  return entriesFor(shape, "layer2").slice(0, 2);
}

export function servicesOf(shape: Shape): WatchedService[] {
  const hosts = Array.from({ length: poolHosts.last - poolHosts.first + 1 }, (_, at) => poolHosts.first + at);
  const wonBy = (node: string, family: keyof ByFamily): string[] =>
    hosts
      .map((host) => addressesIn(shape.poolSubnet, host)[family])
      .filter((address) => electionOrder(address, speakersOf(shape))[0] === node);
  const [first, second = first] = targetsOf(shape);
  return [
    {
      name: "cluster",
      address: wonBy(first, "ipv4")[0],
      protocol: "layer2",
      policy: "Cluster",
      isBusy: true,
    },
    { name: "local", address: wonBy(first, "ipv4")[1], protocol: "layer2", policy: "Local" },
    { name: "ipv6", address: wonBy(second, "ipv6")[0], protocol: "layer2", policy: "Local" },
    {
      name: "all-nodes",
      address: wonBy(first, "ipv4")[2],
      protocol: "layer2",
      policy: "Local",
      isServedFromAll: true,
    },
    { name: "routed", address: routedAddress, protocol: "bgp", policy: "Cluster" },
  ];
}

/** The labels that a Node needs. The speakers' DaemonSet selects `speaker: "true"`. */
export function labelsOf(shape: Shape, node: string): Record<string, string> {
  return { rack: `${cardsOf(shape, node)[0].subnet}`, speaker: `${shape.machines[node].hasSpeaker}` };
}

/** The ranges of the layer 2 pool. */
export function lanAddresses({ poolSubnet }: Shape): string[] {
  const [first, last] = [poolHosts.first, poolHosts.last].map((host) => addressesIn(poolSubnet, host));
  return [`${first.ipv4}-${last.ipv4}`, `${first.ipv6}-${last.ipv6}`];
}

/** The pools, advertisements, peers and Services, as the manual recommends them for such a network. */
export function objectsOf(
  shape: Shape,
  router: RouterTraits,
  asns: { myASN: number; peerASN: number },
  morePorts: readonly object[] = [],
): object[] {
  const { poolSubnet } = shape;
  const gateway = addressesIn(poolSubnet, 1);
  const addresses = lanAddresses(shape);
  const returnVia = { "metallb.io/return-via": `${gateway.ipv4},${gateway.ipv6}` };
  const peerOf = (rack: number): object =>
    configObject("BGPPeer", `rack-${rack}`, {
      ...asns,
      peerAddress: addressesIn(rack, 1).ipv4,
      holdTime: `${router.holdSeconds}s`,
      nodeSelectors: [{ matchLabels: { rack: `${rack}` } }],
      enableGracefulRestart: router.hasGracefulRestart,
      ...(router.hasBfd && { bfdProfile: "usual" }),
    });
  return [
    configObject(
      "IPAddressPool",
      "lan",
      { addresses },
      racksOf(shape).includes(poolSubnet) ? undefined : returnVia,
    ),
    configObject("IPAddressPool", "routed", { addresses: ["203.0.113.8/29"], autoAssign: false }),
    configObject("L2Advertisement", "lan", { ipAddressPools: ["lan"] }),
    configObject("BGPAdvertisement", "routed", { ipAddressPools: ["routed"] }),
    ...(router.hasBfd ? [configObject("BFDProfile", "usual", {})] : []),
    ...racksOf(shape).map(peerOf),
    ...servicesOf(shape).map((service) => serviceObject(service, morePorts)),
  ];
}

export function serviceObject(
  { name, address, policy, isServedFromAll }: WatchedService,
  morePorts: readonly object[] = [],
): object {
  const annotations = {
    "metallb.io/loadBalancerIPs": address,
    ...(isServedFromAll && { "metallb.io/serve-from": "all-nodes" }),
  };
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name, namespace: "default", annotations },
    spec: {
      type: "LoadBalancer",
      ipFamilies: [address.includes(":") ? "IPv6" : "IPv4"],
      externalTrafficPolicy: policy,
      selector: { app: "web" },
      ports: [{ name: "http", port: 80 }, ...morePorts],
    },
  };
}
