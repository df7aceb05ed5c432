/*
 * Works out which Pods may replace each other for an ingress, which connects directly to Pods.
 *
 * A connection does not show which Service the ingress meant. Two Pods therefore replace each other only if exactly the same Services
 * list both, with the same ports. A canary that one more Service lists is thus no substitute for a stable Pod, and somebody who adds
 * another team's Pod to a Service of their own gets none of its requests.
 */
import { canBeSteeredInside, compareNames } from "#core/cluster/mod.ts";
import type { ReadyPods } from "#core/ipam/mod.ts";
import { familyOf, type SteeredPod, type SteeredService } from "#core/traffic/mod.ts";
import { podsIn } from "../members/pods.ts";
import { formerNode } from "./former_pods.ts";
import { deadAmong, nftProtocols, type ServiceWithPods } from "./steered_ports.ts";

/** Each substitute is on another node. Listing all of a Service's Pods for each of them would cost their number squared. */
const substitutesMax = 3;

export interface Backend {
  readonly pod: SteeredPod;
  /** The Services that list the Pod. */
  readonly services: ReadonlySet<string>;
  readonly substitutes: readonly SteeredPod[];
  readonly ports: ReadyPods["ports"];
}

/** What the EndpointSlices say about one address. */
interface Endpoint {
  readonly pod: SteeredPod;
  readonly services: Set<string>;
  /** The ports of each slice that lists it, by a text that names the Service and these ports. */
  readonly listings: Map<string, ReadyPods["ports"]>;
  isLeftOut: boolean;
}

/** Returns the Pods that have substitutes. Those with one of the `nodeAddresses` are on the host network, and are left out. */
export function backendsOf(
  services: ReadonlyMap<string, ServiceWithPods>,
  nodeAddresses: ReadonlySet<string>,
): Backend[] {
  const endpoints = endpointsOf(services).filter(
    ({ pod, isLeftOut }) => !isLeftOut && !nodeAddresses.has(pod.address),
  );
  const kindOf = ({ pod, listings }: Endpoint): string =>
    `${familyOf(pod.address)} ${[...listings.keys()].sort()}`;
  return [...Map.groupBy(endpoints, kindOf).values()].flatMap(withSubstitutes);
}

/** Returns what the rules need to know of the backend. */
export function steeredBackend(
  { pod, substitutes, ports }: Backend,
  deadNodes: ReadonlySet<string>,
): SteeredService {
  const pods = [pod, ...substitutes];
  const groups = [...Map.groupBy(ports, ({ protocol }) => protocol)].flatMap(([written, same]) => {
    const protocol = nftProtocols[written];
    const numbers = [...new Set(same.map(({ port }) => port))].sort((a, b) => a - b);
    const dead = deadAmong(pods, deadNodes);
    return protocol ? { protocol, ports: numbers, targetPorts: numbers, pods, dead } : [];
  });
  return { inside: "backend", ports: [], sources: undefined, groups };
}

function endpointsOf(services: ReadonlyMap<string, ServiceWithPods>): Endpoint[] {
  const endpoints = new Map<string, Endpoint>();
  const ready = new Set(
    services.values().flatMap(({ slices }) => slices.flatMap(podsIn).map(({ address }) => address)),
  );
  for (const [service, { view, slices, removed = [] }] of services)
    for (const slice of [...slices, ...removed]) {
      const listing = `${service} ${JSON.stringify(slice.ports)}`;
      for (const pod of podsIn(slice)) {
        // After a reboot, a Pod of another Service may have a former Pod's address.
        if (pod.node === formerNode && ready.has(pod.address)) continue;
        const endpoint = endpoints.getOrInsertComputed(pod.address, () => ({
          pod,
          services: new Set(),
          listings: new Map(),
          isLeftOut: false,
        }));
        endpoint.services.add(service);
        endpoint.listings.set(listing, slice.ports);
        const hasOneNode = pod.node !== "" && pod.node === endpoint.pod.node;
        if (!hasOneNode || !canBeSteeredInside(view)) endpoint.isLeftOut = true;
      }
    }
  return [...endpoints.values()].sort((a, b) => compareNames(a.pod.address, b.pod.address));
}

/** The Pods of one node get different substitutes, so that their connections spread over the other nodes' Pods. */
function withSubstitutes(equals: readonly Endpoint[]): Backend[] {
  const byNode = [...Map.groupBy(equals, ({ pod }) => pod.node).values()];
  if (byNode.length < 2) return [];
  return byNode.flatMap((neighbours, nodeIndex) => {
    const otherNodes = [...byNode.slice(nodeIndex + 1), ...byNode.slice(0, nodeIndex)];
    const count = Math.min(substitutesMax, otherNodes.length);
    return neighbours.map(({ pod, services, listings }, podIndex) => ({
      pod,
      services,
      ports: [...listings.values()].flat(),
      substitutes: Array.from(
        { length: count },
        (_, at) => inTurn(inTurn(otherNodes, podIndex * count + at), podIndex).pod,
      ),
    }));
  });
}

function inTurn<Item>(items: readonly Item[], turn: number): Item {
  return items[turn % items.length] as Item;
}
