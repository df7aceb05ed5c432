/*
 * Answers the questions about a Service that decide who announces it: which nodes have its endpoints, and which advertisements
 * select it. Egress means that the Service's Pods use its address as the source of their outgoing connections.
 */
import { asksForEgress, matchesAnySelector, type Pool, serviceAnnotations } from "#core/config/mod.ts";
import type { EndpointView } from "#core/ipam/mod.ts";
import type { NodeAddresses } from "./nodes.ts";
import type { AnnouncedService } from "./types.ts";

/** Builds the input of elections and routes for one Service. Speakers and the controller both use it, so that they agree. */
export function announcedServiceOf(
  service: string,
  { view, pool, endpoints }: Pick<AnnouncedService, "view" | "pool" | "endpoints">,
  history: { of(service: string): AnnouncedService["endpointsSince"] },
  nodeAddresses: NodeAddresses,
  pools: readonly Pool[],
): AnnouncedService {
  const endpointsSince = view.externalTrafficPolicy === "Local" ? history.of(service) : undefined;
  const usesEgress =
    asksForEgress(view) && pools.some(({ name, policy }) => name === pool && policy?.egressSlices);
  const egressNodes = usesEgress
    ? [...new Set(endpoints.flatMap(({ nodeName }) => nodeName ?? []))]
    : undefined;
  return {
    view,
    pool,
    endpoints,
    endpointsSince,
    ownAddresses: nodeAddresses.ownAmong(view.ingress),
    egressNodes,
  };
}

/** The node that runs all egress Pods of these Services, if there is just one. Their source ports then need no translation. */
export function onlyEgressNode(services: readonly AnnouncedService[]): string | undefined {
  const [first, ...others] = services.flatMap(({ egressNodes = [] }) => egressNodes);
  return others.every((node) => node === first) ? first : undefined;
}

/** Whether the Service has Pods that use egress. They may need replies to become ready, so it is announced before they are. */
export function hasEgressPods({ egressNodes = [] }: AnnouncedService): boolean {
  return egressNodes.length > 0;
}

/** The nodes with an endpoint that can serve. As in MetalLB, a terminating endpoint counts too. */
export function servingNodes(endpoints: readonly EndpointView[]): Set<string> {
  const nodes = new Set<string>();
  for (const endpoint of endpoints)
    if (isServing(endpoint) && endpoint.nodeName !== undefined) nodes.add(endpoint.nodeName);
  return nodes;
}

/** The nodes with a ready endpoint. A terminating endpoint does not count. */
export function readyNodes(endpoints: readonly EndpointView[]): Set<string> {
  return servingNodes(endpoints.filter(({ isTerminating }) => !isTerminating));
}

/** The number of Pods that serve on each node. A dual-stack Service lists each Pod for both families. */
export function podsByNode(endpoints: readonly EndpointView[]): Map<string, number> {
  const [ipv4, ipv6] = [new Map<string, number>(), new Map<string, number>()];
  for (const endpoint of endpoints) {
    const { nodeName: node, count = 1, isIpv6 } = endpoint;
    const counts = isIpv6 ? ipv6 : ipv4;
    if (isServing(endpoint) && node !== undefined) counts.set(node, (counts.get(node) ?? 0) + count);
  }
  for (const [node, count] of ipv6) ipv4.set(node, Math.max(count, ipv4.get(node) ?? 0));
  return ipv4;
}

/** Whether any endpoint of the Service can serve. */
export function hasEndpoint({ endpoints }: AnnouncedService): boolean {
  return endpoints.some(isServing);
}

/** Whether the node has an endpoint that can serve, even a terminating one. */
export function isServedOn(endpoints: readonly EndpointView[], node: string): boolean {
  return endpoints.some((each) => each.nodeName === node && isServing(each));
}

/** Whether the node has an endpoint that can serve and is not terminating. */
export function isReadyOn(endpoints: readonly EndpointView[], node: string): boolean {
  return endpoints.some((each) => each.nodeName === node && isServing(each) && !each.isTerminating);
}

/** Whether the Service has externalTrafficPolicy Local, and all of its serving endpoints on the node are terminating. */
export function isTerminatingOn({ view, endpoints }: AnnouncedService, node: string): boolean {
  return view.externalTrafficPolicy === "Local" && isServedOn(endpoints, node) && !isReadyOn(endpoints, node);
}

function isServing({ canServe, addresses }: EndpointView): boolean {
  return canServe && addresses.length > 0;
}

interface Selection {
  readonly pools: ReadonlySet<string>;
  readonly ipAddressPools?: readonly string[];
  readonly ipAddressPoolSelectors?: readonly unknown[];
  readonly serviceSelectors: Parameters<typeof matchesAnySelector>[0];
}

/** The advertisements of the Service's pool that select the Service; the given list itself if all do. */
export function matchingAdvertisements<Advertisement extends Selection>(
  service: AnnouncedService,
  advertisements: readonly Advertisement[],
): readonly Advertisement[] {
  const matching = advertisements.filter(
    (advertisement) =>
      selectsPool(advertisement, service.pool) &&
      matchesAnySelector(advertisement.serviceSelectors, service.view.labels),
  );
  return matching.length === advertisements.length ? advertisements : matching;
}

/**
 * Whether the Service or one of its advertisements has `metallb.io/serve-from: all-nodes`, which spreads its connections over all
 * nodes. A node's own address always stays with that node.
 */
export function isServedFromAll(
  service: AnnouncedService,
  ...advertisements: readonly (readonly (Selection & { readonly serveFrom?: string })[])[]
): boolean {
  if (service.ownAddresses) return false;
  const own = serviceAnnotations.serveFrom.read(service.view);
  if (own !== undefined) return own === "all-nodes";
  const asking = advertisements.flat().filter(({ serveFrom }) => serveFrom === "all-nodes");
  return matchingAdvertisements(service, asking).length > 0;
}

/**
 * Whether the advertisement selects the pool. A deleted pool whose Services keep their addresses is selected by its
 * name, or by an advertisement for all pools; its labels are unknown.
 */
export function selectsPool(
  { pools, ipAddressPools, ipAddressPoolSelectors }: Selection,
  pool: string,
): boolean {
  if (pools.has(pool)) return true;
  if (ipAddressPools) return ipAddressPools.includes(pool);
  return ipAddressPoolSelectors === undefined;
}

/** The Service of the cluster's DNS, as kubeadm, K3s and Talos, Kubespray, RKE2 and OpenShift name it. */
export const dnsServices: readonly string[] = [
  "kube-system/kube-dns",
  "kube-system/coredns",
  "kube-system/rke2-coredns-rke2-coredns",
  "openshift-dns/dns-default",
];
