/*
 * The limits of the remedy "move the addresses to another node". A check that finds a fault cannot know whether a move will help, so
 * every check's result passes through this file before the election reads it. There are three limits:
 *
 * 1. A fault that follows the addresses moves them only once. Suppose that the traffic to an address makes node1 lose packets. The
 *    address moves to node2, node1 recovers, and node2 begins to lose packets. Without a limit, the address would visit every node.
 *    The election therefore keeps counting the fault against node1, and not against node2, so nothing moves while the fault lasts.
 * 2. Packet loss and a silent gateway exclude at most half of the nodes of a subnet. Such evidence is partial, because the node still
 *    serves some clients. If most nodes have it, they probably share a cause, and the remaining ones could not carry all traffic.
 * 3. A link that is full loses only its quiet addresses, and only if their connections survive the move. It gets none from other
 *    nodes, even if the second limit lets it keep its own.
 *
 * No limit applies to a node that is dead, has no carrier or reaches no neighbour.
 */
import { compareText } from "#core/equal/mod.ts";
import { type PrefixText, parseAddress, prefixOfText } from "#core/net/mod.ts";
import { type FaultEvidence, isSameEvidence, movesAddress, subnetOf, type Takeover } from "./evidence.ts";
import { type FaultyNetwork, isCutOff, isInNetwork, type NetworkState } from "./networks.ts";
import { allSpeakersReach } from "./protocol_level.ts";
import type { NodeFacts, OverloadedNetwork } from "./types.ts";

export interface RemedyLimits {
  /** The faults that have appeared on `node` after it took addresses over because of the same fault. */
  readonly followed: readonly (Takeover & { readonly node: string })[];
  /** The faults that do not count, because half of the subnet's nodes are excluded already. */
  readonly beyondHalf: readonly (NodeInSubnet | OverloadOfNode)[];
  /** The overloaded nodes that lose all addresses of a subnet except the busy ones. */
  readonly overloads: readonly OverloadOfNode[];
}

interface NodeInSubnet {
  readonly node: string;
  readonly subnet: PrefixText;
}

type OverloadOfNode = NodeInSubnet & OverloadedNetwork;

/** Lists the evidence against a node to which the limits apply. */
export function evidenceAgainst({
  faultyNetworks = [],
  failsCheck,
  failingAddresses = new Set(),
}: NodeFacts): FaultEvidence[] {
  return [
    ...faultyNetworks
      .filter((each) => !isCutOff(each))
      .map(({ subnet }) => ({ kind: "network", scope: subnet }) as const),
    ...(failsCheck ? [{ kind: "node-check" } as const] : []),
    ...Array.from(failingAddresses, (scope) => ({ kind: "address-check", scope }) as const),
  ];
}

/**
 * Whether a node that has taken addresses over shows the fault that made them move. Lost requests are enough, because a verdict
 * needs a node that does better, and there may be none until the old node has recovered and would get the addresses back.
 */
export function showsFault(node: NodeFacts, evidence: FaultEvidence): boolean {
  const isLossy = node.facts?.networks?.some(
    ({ subnet, link, loadFault }) => subnet === subnetOf(evidence) && link === "lossy" && !loadFault,
  );
  return isLossy || evidenceAgainst(node).some((each) => isSameEvidence(each, evidence));
}

/** Finds the limits that apply now. There are none beside a speaker that does not know them, because it would elect another node. */
export function remedyLimitsOf(nodes: readonly NodeFacts[]): RemedyLimits {
  const live = nodes.filter(({ hasSpeaker }) => hasSpeaker).sort((a, b) => compareText(a.name, b.name));
  if (!allSpeakersReach(live, "remedyLimits")) return { followed: [], beyondHalf: [], overloads: [] };
  const followed = live.flatMap(followedFaultsOf);
  const faults = live
    .flatMap((node) =>
      (node.faultyNetworks ?? [])
        .filter((each) => !isCutOff(each))
        .map(({ subnet }) => ({ node: node.name, subnet })),
    )
    .filter(({ node, subnet }) => !followed.some((each) => each.node === node && each.scope === subnet));
  const overloads = areConnectionsKept(live) ? live.flatMap(overloadsOf) : [];
  const beyondHalf = beyondHalfOf([...faults, ...overloads], live);
  return {
    followed,
    beyondHalf,
    overloads: overloads.filter((each) => !beyondHalf.includes(each)),
  };
}

/** An admin who drains the node overrules the limit. */
function followedFaultsOf(node: NodeFacts): RemedyLimits["followed"] {
  const takeovers = node.isDraining ? [] : (node.facts?.takeovers ?? []);
  return takeovers
    .filter((takeover) => showsFault(node, takeover))
    .map((takeover) => ({ ...takeover, node: node.name }));
}

/** A tenant can fill a link, and must not be able to break the connections of other namespaces in that way. */
function areConnectionsKept(live: readonly NodeFacts[]): boolean {
  return (
    live.some(({ facts }) => facts?.keepsConnections) && !live.some(({ facts }) => facts?.cutsConnections)
  );
}

function overloadsOf({ name: node, facts }: NodeFacts): RemedyLimits["overloads"] {
  const { networks = [], busyAddresses } = facts ?? {};
  if (!busyAddresses) return [];
  return networks.filter(({ loadFault }) => loadFault).map(({ subnet }) => ({ node, subnet, busyAddresses }));
}

/** The exclusions at the beginning of the list take precedence. */
function beyondHalfOf(exclusions: readonly NodeInSubnet[], live: readonly NodeFacts[]): NodeInSubnet[] {
  return [...Map.groupBy(exclusions, ({ subnet }) => subnet)].flatMap(([subnet, same]) => {
    const attached = live.filter((node) => isAttached(node, subnet));
    return same.slice(Math.floor(attached.length / 2));
  });
}

/** Nodes may disagree about a subnet's length. */
function isAttached({ facts, faultyNetworks = [] }: NodeFacts, subnet: PrefixText): boolean {
  const overlaps = (other: NetworkState): boolean =>
    isInNetwork(other, prefixOfText(subnet).address) ||
    isInNetwork({ subnet }, prefixOfText(other.subnet).address);
  return (
    (facts?.networks ?? []).some(overlaps) && !faultyNetworks.some((each) => overlaps(each) && isCutOff(each))
  );
}

/** Returns the node with the faults that count in an election, which may differ from those that it has. */
export function withinLimits(node: NodeFacts, { followed, beyondHalf, overloads }: RemedyLimits): NodeFacts {
  const { name } = node;
  const ownBeyondHalf = beyondHalf.filter((each) => each.node === name);
  const excused: FaultEvidence[] = [
    ...followed.filter((each) => each.node === name),
    ...ownBeyondHalf.map(({ subnet }) => ({ kind: "network", scope: subnet }) as const),
  ];
  const inherited = followed.filter(({ from }) => from === name);
  const overloadedNetworks = overloads.filter((each) => each.node === name);
  if (excused.length + inherited.length + overloadedNetworks.length === 0) return node;

  const counts = (evidence: FaultEvidence): boolean => !excused.some((each) => explains(each, evidence));
  const counted = [...evidenceAgainst(node).filter(counts), ...inherited];
  const own = node.faultyNetworks ?? [];
  const networkOf = (subnet: PrefixText): FaultyNetwork =>
    own.find((each) => each.subnet === subnet) ?? { subnet, fault: "packet-loss" };
  return {
    ...node,
    faultyNetworks: [
      ...own.filter(isCutOff),
      ...counted.flatMap((each) => subnetOf(each) ?? []).map(networkOf),
    ],
    failsCheck: counted.some(({ kind }) => kind === "node-check"),
    failingAddresses: new Set(
      counted.flatMap(({ kind, scope }) => (kind === "address-check" && scope) || []),
    ),
    faultMovedTo: inherited[0]?.node,
    overloadedNetworks,
    overloadsBeyondHalf: ownBeyondHalf.filter((each) => "busyAddresses" in each),
  };
}

/** A node that loses packets in a subnet also fails the delivery check of an address there now and then. */
function explains(fault: FaultEvidence, evidence: FaultEvidence): boolean {
  if (fault.kind === "network" && evidence.kind === "address-check")
    return movesAddress(fault, evidence.scope ?? "");
  return isSameEvidence(fault, evidence);
}

/** Returns the subnet of these addresses in which the node is overloaded, unless they carry the load. */
export function overloadedSubnetOf(node: NodeFacts, addresses: readonly string[]): PrefixText | undefined {
  return subnetOfQuiet(addresses, node.overloadedNetworks);
}

/** Like {@link overloadedSubnetOf}, but an overload beyond the limit of half of the nodes counts too. */
export function fullSubnetOf(node: NodeFacts, addresses: readonly string[]): PrefixText | undefined {
  return overloadedSubnetOf(node, addresses) ?? subnetOfQuiet(addresses, node.overloadsBeyondHalf);
}

function subnetOfQuiet(
  addresses: readonly string[],
  networks: readonly OverloadedNetwork[] | undefined,
): PrefixText | undefined {
  return networks?.find(
    (network) =>
      addresses.some((text) => isInNetwork(network, parseAddress(text))) &&
      !addresses.some((text) => network.busyAddresses.includes(text)),
  )?.subnet;
}
