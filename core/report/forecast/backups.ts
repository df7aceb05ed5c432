/** Whether another node would announce a Service if its announcer failed, and the election's reasons if none would. */
import {
  type AddressGroup,
  type ClusterState,
  failsFor,
  faultyNetworkOf,
  hasInterface,
  type NodeFacts,
  unroutedAddress,
  whyNetworkFails,
} from "#core/cluster/mod.ts";
import { interfacesOn } from "#core/l2/election/mod.ts";
import { parseAddress } from "#core/net/mod.ts";
import type { ReasonCode } from "#core/reason/mod.ts";
import { whyNoRoute } from "../announcements.ts";
import { announcedService, electionGroup, electionOf, offeredRoutes } from "../expected.ts";
import { clusterOf } from "../nodes.ts";
import { offNodes } from "../off_nodes.ts";
import { grouped } from "../problems/detected.ts";
import type { ExcludedNodes } from "../shapes/forecast.ts";
import { namedNodes } from "../speakers.ts";

interface Exclusion {
  readonly node: string;
  /** Undefined if the node would take over. */
  readonly code: ReasonCode | undefined;
}

/** Why no other node would answer for the address, or undefined if one would. */
export function whyNoLayer2Backup(
  state: ClusterState,
  service: string,
  address: string,
  announcer: string,
): ExcludedNodes[] | undefined {
  const { electorate } = clusterOf(state);
  const group = electionGroup(state, state.groups.groupOf(service) as AddressGroup);
  const parsed = [parseAddress(address) ?? []].flat();
  const isOnLink = (node: NodeFacts | undefined): boolean =>
    !node?.facts || !unroutedAddress(node.facts, interfacesOn(node, group.ads), parsed);
  const needsLink = isOnLink(electorate.node(announcer));
  // The election always has a last resort, but clients may not find that node.
  const whyUseless = (node: NodeFacts): ReasonCode | undefined => {
    const network = faultyNetworkOf(node, [address]);
    if (network) return whyNetworkFails(node.name, network).code;
    const named = interfacesOn(node, group.ads);
    if (node.facts && !hasInterface(node.facts, named))
      return named.length > 0 ? "announce.no-matching-interface" : "announce.no-usable-interface";
    if (address.includes(":") && group.lacksNdpOn(node)) return "announce.no-link-local";
    if (needsLink && !isOnLink(node)) return "announce.no-connected-route";
    return node.failsCheck || failsFor(node, [address]) ? "announce.not-delivering" : undefined;
  };
  const others = otherNodes(state, announcer).map((node) => {
    const ineligible = electorate.whyIneligible(node.name, group)?.code;
    return { node: node.name, code: ineligible ?? whyUseless(node), isCandidate: !ineligible };
  });
  if (others.every(({ code }) => code)) return byReason(others);
  if (!others.some(({ code, isCandidate }) => code && isCandidate)) return undefined;
  const backup = electionOf(state, address)?.winnerWithout(announcer);
  const next = others.find(({ node }) => node === backup);
  return next?.code && byReason([next]);
}

/** Why no other node would send a route if the Service's only routing node died. The result is undefined if one would. */
export function whyNoBgpBackup(
  state: ClusterState,
  service: string,
  [announcer, second]: readonly string[],
): ExcludedNodes[] | undefined {
  if (announcer === undefined || second !== undefined) return undefined;
  const announced = announcedService(state, service);
  const others = otherNodes(state, announcer).map((node) => {
    const blocked = announced && offeredRoutes(state, announced, node).blocked;
    return { node: node.name, code: (blocked ?? whyNoRoute(state, node.name, service)).code };
  });
  // A drained node announces its route again when it becomes the last one.
  return others.some(({ code }) => code === "announce.draining") ? undefined : byReason(others);
}

function otherNodes(state: ClusterState, announcer: string): NodeFacts[] {
  return clusterOf(state).nodes.filter(({ name }) => name !== announcer && !offNodes(state).has(name));
}

function byReason(exclusions: readonly Exclusion[]): ExcludedNodes[] {
  return grouped(exclusions, ({ code }) => code)
    .map((same) => ({ code: String(same[0].code), nodes: namedNodes(same.map(({ node }) => node)) }))
    .sort((a, b) => (a.code < b.code ? -1 : 1));
}
