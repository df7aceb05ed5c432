/*
 * Works out among which Pods the part "dead-pods" chooses for each port of a Service. Ports with the same Pods are handled
 * together, so the work grows with the sum of the ports and the Pods, and not with their product.
 */
import type { ReadyPods, ServiceView } from "#core/ipam/mod.ts";
import { type Family, mergeRanges, parsePrefix, prefixToRange } from "#core/net/mod.ts";
import { familyOf, type SteeredPorts } from "#core/traffic/mod.ts";
import { podCount, podsIn } from "../members/pods.ts";

/** kubernetes.io "Well-Known Labels": kube-proxy leaves such a Service alone. */
const otherProxyLabel = "service.kubernetes.io/service-proxy-name";
const protocols: Readonly<Record<string, SteeredPorts["protocol"]>> = {
  TCP: "tcp",
  UDP: "udp",
  SCTP: "sctp",
};

/** A Service with its announced addresses and its ready Pods. */
export interface ServiceWithPods {
  readonly view: ServiceView;
  readonly addresses: readonly string[];
  readonly slices: readonly ReadyPods[];
}

/** The ports of one protocol that the same EndpointSlices serve. Most Services have one group for each protocol. */
interface PortGroup {
  readonly protocol: SteeredPorts["protocol"];
  readonly ports: number[];
  readonly backends: { readonly slices: readonly ReadyPods[]; readonly targetPorts: number[] }[];
}

/** Whether the rules may choose the Service's Pods. With the traffic policy Local, no request goes to another node's Pods. */
export function canBeSteered({ externalTrafficPolicy, labels }: ServiceView): boolean {
  return externalTrafficPolicy !== "Local" && !(otherProxyLabel in labels);
}

/** Returns the ports with both living and dead Pods. */
export function steeredPorts(
  { view, addresses, slices }: ServiceWithPods,
  deadNodes: ReadonlySet<string>,
): SteeredPorts[] {
  const ranges = view.sourceRanges?.flatMap((text) => parsePrefix(text.trim()) ?? []).map(prefixToRange);
  const isSticky = view.hasSessionAffinity === true;
  return addresses.flatMap((address) => {
    const family = familyOf(address);
    const sources = ranges && mergeRanges(ranges.filter(({ first }) => first.family === family));
    return portGroups(view, slices, family).flatMap(({ protocol, ports, backends }) => {
      const { living, dead } = splitPods(backends, family, deadNodes);
      if (living.length === 0 || dead.length === 0) return [];
      return { address, protocol, ports, living, dead, isSticky, sources };
    });
  });
}

/** Counts the ports, Pods and source ranges that the Service's rules would list after a node's death. */
export function steeredSize({ view, addresses, slices }: ServiceWithPods): number {
  const podCounts = new Map<readonly ReadyPods[], number>();
  let size = 0;
  for (const [family, { length: addressCount }] of Map.groupBy(addresses, familyOf))
    for (const { ports, backends } of portGroups(view, slices, family)) {
      size += addressCount * (view.sourceRanges?.length ?? 0);
      for (const each of backends)
        size += addressCount * (ports.length + podCounts.getOrInsertComputed(each.slices, podCount));
    }
  return size;
}

function portGroups(view: ServiceView, slices: readonly ReadyPods[], family: Family): PortGroup[] {
  const ofFamily = slices.filter(({ pods }) => familyOf(pods) === family);
  // Equal lists of ports are usually the same object, which is then read only once.
  const texts = new Map<ReadyPods["ports"], string>();
  const textOf = ({ ports }: ReadyPods): string =>
    texts.getOrInsertComputed(ports, () => JSON.stringify(ports));
  const withSamePorts = [...Map.groupBy(ofFamily, textOf).values()];
  const targetsByPort = new Map<string, { index: number; slices: ReadyPods[]; port: number }[]>();
  for (const [index, same] of withSamePorts.entries())
    for (const { name, protocol, port } of same[0]?.ports ?? [])
      targetsByPort.getOrInsert(`${protocol} ${name}`, []).push({ index, slices: same, port });

  const groups = new Map<string, PortGroup>();
  for (const { name, protocol: written, port } of view.ports) {
    const protocol = protocols[written];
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
function splitPods(
  backends: PortGroup["backends"],
  family: Family,
  deadNodes: ReadonlySet<string>,
): Pick<SteeredPorts, "living" | "dead"> {
  const dead = new Set<string>();
  const seen = new Set<string>();
  const living = backends.flatMap(({ slices, targetPorts }) => {
    const pods: string[] = [];
    for (const { address, node } of slices.flatMap(podsIn)) {
      if (familyOf(address) !== family) continue;
      if (deadNodes.has(node)) dead.add(address);
      else if (!seen.has(address)) {
        seen.add(address);
        pods.push(address);
      }
    }
    return pods.length > 0 ? { pods, targetPorts } : [];
  });
  return { living, dead: [...dead] };
}
