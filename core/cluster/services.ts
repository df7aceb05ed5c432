import { asksForEgress, matchesAnySelector, type Pool, serviceAnnotations } from "#core/config/mod.ts";
import type { EndpointView } from "#core/ipam/mod.ts";
import type { NodeAddresses } from "./nodes.ts";
import type { AnnouncedService } from "./types.ts";

/** The input of elections and routes. Speakers and the report both make it here, so that they get the same result. */
export function announcedServiceOf(
  service: string,
  { view, pool, endpoints }: Pick<AnnouncedService, "view" | "pool" | "endpoints">,
  history: { of(service: string): AnnouncedService["endpointsSince"] },
  nodeAddresses: NodeAddresses,
  pools: readonly Pool[],
): AnnouncedService {
  const endpointsSince = view.externalTrafficPolicy === "Local" ? history.of(service) : undefined;
  const callsOut =
    asksForEgress(view) && pools.some(({ name, policy }) => name === pool && policy?.egressSlices);
  const callers = callsOut ? [...new Set(endpoints.flatMap(({ nodeName }) => nodeName ?? []))] : undefined;
  return {
    view,
    pool,
    endpoints,
    endpointsSince,
    ownAddresses: nodeAddresses.ownAmong(view.ingress),
    callers,
  };
}

/** The node with all Pods that call out from these Services' address. Their source ports then stay as they are. */
export function onlyCaller(services: readonly AnnouncedService[]): string | undefined {
  const [first, ...others] = services.flatMap(({ callers = [] }) => callers);
  return others.every((node) => node === first) ? first : undefined;
}

/** Its Pods may need replies to become ready, so it is announced before they are. */
export function hasCaller({ callers = [] }: AnnouncedService): boolean {
  return callers.length > 0;
}

/** Nodes with an endpoint that can serve; `terminating` makes no difference, as in MetalLB. */
export function servingNodes(endpoints: readonly EndpointView[]): Set<string> {
  const nodes = new Set<string>();
  for (const endpoint of endpoints)
    if (isServing(endpoint) && endpoint.nodeName !== undefined) nodes.add(endpoint.nodeName);
  return nodes;
}

/** Nodes with a ready endpoint, not one that only serves until its Pod is gone. */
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

export function hasEndpoint({ endpoints }: AnnouncedService): boolean {
  return endpoints.some(isServing);
}

export function isServedOn(endpoints: readonly EndpointView[], node: string): boolean {
  return endpoints.some((each) => each.nodeName === node && isServing(each));
}

export function isReadyOn(endpoints: readonly EndpointView[], node: string): boolean {
  return endpoints.some((each) => each.nodeName === node && isServing(each) && !each.isTerminating);
}

/** Under externalTrafficPolicy Local: the node has endpoints, and all of them are terminating. */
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

/** `metallb.io/serve-from: all-nodes`. A node's own address stays with that node. */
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

/** The cluster's DNS, as kubeadm, K3s and Talos, Kubespray, RKE2 and OpenShift name it. */
export const dnsServices: readonly string[] = [
  "kube-system/kube-dns",
  "kube-system/coredns",
  "kube-system/rke2-coredns-rke2-coredns",
  "openshift-dns/dns-default",
];
