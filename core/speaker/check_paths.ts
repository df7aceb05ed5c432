/** Which Services can be checked, and how one node's SYN gets to another. */
import { type AnnouncedService, isReadyOn, type NodeFacts, sharedLinks } from "#core/cluster/mod.ts";
import { serviceAnnotations } from "#core/config/mod.ts";
import type { Path, ServiceCheck, Target } from "#core/delivery/mod.ts";
import { type Family, type IpAddress, type Mac, parseAddress, prefixContains } from "#core/net/mod.ts";

/** If one of them has a fault too, the other decides. */
const pathsMax = 2;

/** This node and the other speakers that know the check, in the order in which they are asked. */
export interface CheckingNodes {
  readonly own: NodeFacts;
  /** Also those of a bond's members, which some modes send from. */
  readonly ownMacs: readonly Mac[];
  readonly others: readonly NodeFacts[];
}

/** A SYN from a node would be answered: it has a TCP port and a ready endpoint, and takes any source. */
export function isCheckable({ view, endpoints }: AnnouncedService, node: string): boolean {
  const hasEndpoint =
    view.externalTrafficPolicy === "Local"
      ? isReadyOn(endpoints, node)
      : endpoints.some(({ canServe, isTerminating }) => canServe && !isTerminating);
  return (
    hasEndpoint &&
    !view.hasSourceRanges &&
    view.ports.some(({ protocol }) => protocol === "TCP") &&
    serviceAnnotations.deliveryCheck.read(view)
  );
}

/** One check for each family of a checkable Service, unless no other node can send it. */
export function checksOf(
  service: AnnouncedService,
  { own, ownMacs, others }: CheckingNodes,
): Omit<ServiceCheck, "service" | "revision">[] {
  const { ingress, ports, externalTrafficPolicy, prefersEndpoints = false } = service.view;
  const port = ports.find(({ protocol }) => protocol === "TCP");
  const isLocal = externalTrafficPolicy === "Local";
  const firsts = [false, true].flatMap(
    (isIpv6) => ingress.find((text) => text.includes(":") === isIpv6) ?? [],
  );
  return firsts.flatMap((address) => {
    if (!port) return [];
    const front = { address, port: port.port, nodePort: port.nodePort };
    const askers = firstPaths(others, (other) => targetsOf(front, other, own, ownMacs));
    const references = firstPaths(others, (other) =>
      isLocal && !isReadyOn(service.endpoints, other.name)
        ? []
        : targetsOf(front, own, other, other.facts?.macs ?? []),
    );
    if (askers.length === 0) return [];
    return { address, port: port.port, isLocal, hasOwnPods: isLocal || prefersEndpoints, askers, references };
  });
}

/** Paths on a shared link come first: they pass the node as a client's packets do. */
function firstPaths(nodes: readonly NodeFacts[], targetsFor: (node: NodeFacts) => Target[]): Path[] {
  const [direct, routed]: [Path[], Path[]] = [[], []];
  for (const node of nodes) {
    const [target, nodePort] = targetsFor(node);
    if (target) (target.macs.length > 0 ? direct : routed).push({ node: node.name, target, nodePort });
    if (direct.length === pathsMax) break;
  }
  return direct.length > 0 ? direct : routed.slice(0, pathsMax);
}

/** The Service's address by the node's MAC, then the node port; each only if it is possible. */
function targetsOf(
  { address, port, nodePort }: { address: string; port: number; nodePort: number | undefined },
  from: NodeFacts,
  to: NodeFacts,
  macs: readonly Mac[],
): Target[] {
  const parsed = parseAddress(address) as IpAddress;
  const [source, destination] = [from, to].map((node) => addressOf(node, parsed.family));
  const links = sharedLinks(from.facts, to.facts).filter(
    ({ prefix }) => prefix.address.family === parsed.family,
  );
  // Other subnets may only look the same on both nodes, as those of a local bridge do.
  const link = [address, destination]
    .flatMap((text) => parseAddress(text ?? "") ?? [])
    .flatMap((each) => links.filter(({ prefix }) => prefixContains(prefix, each)))[0];
  const targets: Target[] = [];
  if (link) targets.push({ address, port, from: link.from, macs: [...new Set([link.mac, ...macs])] });
  if (nodePort !== undefined && source !== undefined && destination !== undefined)
    targets.push({ address: destination, port: nodePort, from: source, macs: [] });
  return targets;
}

function addressOf({ addresses }: NodeFacts, family: Family): string | undefined {
  return addresses?.find((text) => text.includes(":") === (family === "ipv6"));
}
