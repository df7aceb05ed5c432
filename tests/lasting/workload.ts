/**
 * The Services and the configuration of the rounds with lasting faults. Every node has one Pod with the label `app: web`.
 *
 * Where nodes run the control plane, every node also has a Pod of the ingress (`app: traefik`, port 80) and one of the cluster's DNS
 * (`app: dns`, UDP port 53). The ingress passes each request directly to a Pod that the EndpointSlice of {@link backend} lists as ready.
 * A drain evicts these Pods as it does the workload's. The site creates all Pods, and {@link objectsOf} has their Services.
 */
import { electionOrder } from "../e2e/support/election_order.ts";
import {
  addressesIn,
  type ByFamily,
  cardsIn,
  cardsOf,
  hasServersOnNodes,
  nodesOf,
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
  /** The Service selects the Pods of the ingress, and not those of the workload. */
  readonly isIngress?: boolean;
}

/** A Service in the namespace `default` that has only a cluster IP. A Pod on the node {@link callerOf} calls it. */
export interface InnerService {
  readonly name: string;
  readonly address: string;
  /** A request is one HTTP request on a new connection, or else one DNS query from a new source port, which is not repeated. */
  readonly transport: "TCP" | "UDP";
  readonly port: number;
  /** The label `app` of its Pods. */
  readonly app: string;
}

export const ingressApp = "traefik";
export const backend: InnerService = {
  name: "backend",
  address: "10.96.0.80",
  transport: "TCP",
  port: 80,
  app: "web",
};
export const dns: InnerService = {
  name: "dns",
  address: "10.96.0.53",
  transport: "UDP",
  port: 53,
  app: "dns",
};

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

/** The node of the Pod that calls the cluster IPs. No planned operation concerns it. */
export function callerOf(shape: Shape): string {
  return nodesOf(shape).at(-1);
}

export function innerServicesOf(shape: Shape): InnerService[] {
  return hasServersOnNodes(shape) ? [backend, dns] : [];
}

/** The LoadBalancer Services, which the client calls. */
export function servicesOf(shape: Shape): WatchedService[] {
  const hosts = Array.from({ length: poolHosts.last - poolHosts.first + 1 }, (_, at) => poolHosts.first + at);
  const wonBy = (node: string, family: keyof ByFamily): string[] =>
    hosts
      .map((host) => addressesIn(shape.poolSubnet, host)[family])
      .filter((address) => electionOrder(address, speakersOf(shape))[0] === node);
  const [first, second = first] = targetsOf(shape);
  const ingress: WatchedService = {
    name: "ingress",
    address: wonBy(first, "ipv4")[3],
    protocol: "layer2",
    policy: "Cluster",
    isIngress: true,
  };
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
    ...(hasServersOnNodes(shape) ? [ingress] : []),
  ];
}

/** The LoadBalancer Services that select the workload's Pods. Only they get load, and suffer a user's mistakes. */
export function directServicesOf(shape: Shape): WatchedService[] {
  return servicesOf(shape).filter(({ isIngress }) => !isIngress);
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
    ...innerServicesOf(shape).map(innerServiceObject),
  ];
}

export function serviceObject(
  { name, address, policy, isServedFromAll, isIngress }: WatchedService,
  morePorts: readonly object[] = [],
): object {
  const annotations = {
    "metallb.io/loadBalancerIPs": address,
    ...(isServedFromAll && { "metallb.io/serve-from": "all-nodes" }),
  };
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: {
      name,
      namespace: "default",
      annotations,
      ...(isIngress && { labels: { "app.kubernetes.io/name": ingressApp } }),
    },
    spec: {
      type: "LoadBalancer",
      ipFamilies: [address.includes(":") ? "IPv6" : "IPv4"],
      externalTrafficPolicy: policy,
      selector: { app: isIngress ? ingressApp : "web" },
      ports: [{ name: "http", port: 80 }, ...(isIngress ? [] : morePorts)],
    },
  };
}

function innerServiceObject({ name, address, transport, port, app }: InnerService): object {
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name, namespace: "default" },
    spec: { clusterIP: address, selector: { app }, ports: [{ name, port, protocol: transport }] },
  };
}
