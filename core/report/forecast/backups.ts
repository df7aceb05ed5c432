/** Whether another node would announce a Service if its announcer failed, and the election's reasons if none would. */
import {
  type AddressGroup,
  type ClusterState,
  failsFor,
  hasInterface,
  type NodeFacts,
  unroutedAddress,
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
    const named = interfacesOn(node, group.ads);
    if (node.facts && !hasInterface(node.facts, named))
      return named.length > 0 ? "announce.no-matching-interface" : "announce.no-usable-interface";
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

/** Why the other nodes send no route for the Service. */
export function whyNoBgpBackup(state: ClusterState, service: string, announcer: string): ExcludedNodes[] {
  const announced = announcedService(state, service);
  return byReason(
    otherNodes(state, announcer).map((node) => {
      const blocked = announced && offeredRoutes(state, announced, node).blocked;
      return { node: node.name, code: (blocked ?? whyNoRoute(state, node.name, service)).code };
    }),
  );
}

function otherNodes(state: ClusterState, announcer: string): NodeFacts[] {
  return clusterOf(state).nodes.filter(({ name }) => name !== announcer && !offNodes(state).has(name));
}

function byReason(exclusions: readonly Exclusion[]): ExcludedNodes[] {
  return grouped(exclusions, ({ code }) => code)
    .map((same) => ({ code: String(same[0].code), nodes: namedNodes(same.map(({ node }) => node)) }))
    .sort((a, b) => (a.code < b.code ? -1 : 1));
}
