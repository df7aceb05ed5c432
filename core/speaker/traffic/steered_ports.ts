/*
 * Works out among which Pods the part "dead-pods" chooses for each port of a Service. Ports with the same Pods are handled
 * together, so the work grows with the sum of the ports and the Pods, and not with their product.
 */
import type { ReadyPods, ServiceView } from "#core/ipam/mod.ts";
import { type Family, mergeRanges, parsePrefix, prefixToRange } from "#core/net/mod.ts";
import { familyOf, type SteeredPod, type SteeredPorts, type SteeredService } from "#core/traffic/mod.ts";
import { podCount, podsIn } from "../members/pods.ts";

export const nftProtocols: Readonly<Record<string, SteeredPorts["protocol"]>> = {
  TCP: "tcp",
  UDP: "udp",
  SCTP: "sctp",
};

/** A Service with its announced addresses and its ready Pods. */
export interface ServiceWithPods {
  readonly view: ServiceView;
  readonly addresses: readonly string[];
  readonly slices: readonly ReadyPods[];
  /** The Pods that are no longer ready, but that kube-proxy may still choose. */
  readonly removed?: readonly ReadyPods[];
}

/** The ports of one protocol that the same EndpointSlices serve. Most Services have one group for each protocol. */
interface PortGroup {
  readonly protocol: SteeredPorts["protocol"];
  readonly ports: number[];
  /** A named target port may have another number in some Pods. The backends with the most Pods come first. */
  readonly backends: { readonly slices: readonly ReadyPods[]; readonly targetPorts: number[] }[];
}

/** Returns what the rules need to know of the Service on an address of that family. */
export function steeredService(
  { view, slices, removed = [] }: ServiceWithPods,
  family: Family,
  deadNodes: ReadonlySet<string>,
): SteeredService {
  const ranges = view.sourceRanges?.flatMap((text) => parsePrefix(text.trim()) ?? []).map(prefixToRange);
  return {
    hasAffinity: view.hasSessionAffinity,
    ports: view.ports.flatMap(({ protocol: written, port }) => {
      const protocol = nftProtocols[written];
      return protocol ? { protocol, port } : [];
    }),
    sources: ranges && mergeRanges(ranges.filter(({ first }) => first.family === family)),
    groups: portGroups(view, [...slices, ...removed], family).flatMap(({ protocol, ports, backends }) => {
      const pods = podsOf(backends, family, new Set(removed));
      // With all Pods on one node, there is never another one to choose.
      if (pods.every(({ node }) => node === pods[0]?.node)) return [];
      const dead = deadAmong(pods, deadNodes);
      return { protocol, ports, targetPorts: backends[0]?.targetPorts ?? [], pods, dead };
    }),
  };
}

/** Returns the addresses of the Pods on dead nodes. If no other Pod is left, their connections are kept, and the list is empty. */
export function deadAmong(pods: readonly SteeredPod[], deadNodes: ReadonlySet<string>): string[] {
  const hasLivingPod = pods.some(({ node, isRemoved }) => !isRemoved && !deadNodes.has(node));
  return pods.filter(({ node }) => hasLivingPod && deadNodes.has(node)).map(({ address }) => address);
}

/** Counts the ports, Pods and source ranges that the Service's rules list. */
export function steeredSize({ view, addresses, slices }: ServiceWithPods): number {
  const podCounts = new Map<readonly ReadyPods[], number>();
  let size = 0;
  for (const [family, { length: addressCount }] of Map.groupBy(addresses, familyOf))
    for (const { ports, backends } of portGroups(view, slices, family)) {
      size += addressCount * (ports.length + (view.sourceRanges?.length ?? 0));
      for (const { slices, targetPorts } of backends) {
        const otherPorts = targetPorts.filter((port, at) => port !== backends[0]?.targetPorts[at]);
        size += addressCount * (1 + otherPorts.length) * podCounts.getOrInsertComputed(slices, podCount);
      }
    }
  return size;
}

function portGroups(view: ServiceView, slices: readonly ReadyPods[], family: Family): PortGroup[] {
  const ofFamily = slices.filter(({ pods }) => familyOf(pods) === family);
  // Equal lists of ports are usually the same object, which is then read only once.
  const texts = new Map<ReadyPods["ports"], string>();
  const textOf = ({ ports }: ReadyPods): string =>
    texts.getOrInsertComputed(ports, () => JSON.stringify(ports));
  const withSamePorts = [...Map.groupBy(ofFamily, textOf).values()].sort((a, b) => podCount(b) - podCount(a));
  const targetsByPort = new Map<string, { index: number; slices: ReadyPods[]; port: number }[]>();
  for (const [index, same] of withSamePorts.entries())
    for (const { name, protocol, port } of same[0]?.ports ?? [])
      targetsByPort.getOrInsert(`${protocol} ${name}`, []).push({ index, slices: same, port });

  const groups = new Map<string, PortGroup>();
  for (const { name, protocol: written, port } of view.ports) {
    const protocol = nftProtocols[written];
    const targets = targetsByPort.get(`${written} ${name}`);
    if (!protocol || !targets) continue;
    const group = groups.getOrInsertComputed(`${protocol} ${targets.map(({ index }) => index)}`, () => ({
      protocol,
      ports: [],
      backends: targets.map((target) => ({ slices: target.slices, targetPorts: [] })),
    }));
    group.ports.push(port);
    for (const [at, target] of targets.entries()) group.backends[at]?.targetPorts.push(target.port);
  }
  return [...groups.values()];
}

/** A Pod counts once, although it is in two EndpointSlices while it moves between them. */
function podsOf(
  backends: PortGroup["backends"],
  family: Family,
  removed: ReadonlySet<ReadyPods>,
): SteeredPod[] {
  const pods = new Map<string, SteeredPod>();
  for (const [at, { slices, targetPorts }] of backends.entries())
    for (const slice of slices) {
      const isRemoved = removed.has(slice);
      const ownPorts = at > 0 && !isRemoved ? targetPorts : undefined;
      for (const { address, node } of podsIn(slice))
        if (familyOf(address) === family && (pods.get(address)?.isRemoved ?? true))
          pods.set(address, { address, node, targetPorts: ownPorts, isRemoved });
    }
  return [...pods.values()];
}
