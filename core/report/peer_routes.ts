import type { BgpRouteGroup, SpeakerState } from "#core/cluster/mod.ts";
import { compareNames } from "#core/cluster/mod.ts";
import { compareAddress, parsePrefix } from "#core/net/mod.ts";
import { familyOf } from "#core/traffic/mod.ts";
import type { PeerRoute, PeerRoutes } from "./shapes/routes.ts";

/**
 * The routes for one BGPPeer, merged from the speakers that answer: nodes that send a prefix with the same attributes
 * share a row.
 */
export function peerRoutes(states: Iterable<SpeakerState>, peer: string): PeerRoutes {
  const all = [...states]
    .filter(({ sessions }) => sessions.some((session) => session.peer === peer))
    .sort((a, b) => compareNames(a.node, b.node));
  const services = servicesByPrefix(all);
  const found: Entry[] = [];
  /** Entries by attributes, then by prefix. */
  const byAttributes = new Map<string, Map<string, Entry>>();
  let unlisted = 0;
  for (const state of all) {
    for (const group of groupsOf(state, peer)) {
      unlisted += group.count - group.prefixes.length;
      const known = byAttributes.getOrInsert(attributesOf(group), new Map());
      const withNode = joiner(state.node, group.nextHops);
      for (const prefix of group.prefixes) {
        const entry = known.get(prefix);
        if (entry) entry.senders = withNode(entry.senders);
        else {
          const first = { prefix, group, senders: withNode(noSenders) };
          known.set(prefix, first);
          found.push(first);
        }
      }
    }
  }
  const rows = byPrefix(found).map((entry) => toRow(peer, entry, services.get(entry.prefix)));
  return { rows, unlisted };
}

type Senders = Pick<PeerRoute, "nodes" | "nextHops">;

interface Entry {
  readonly prefix: string;
  readonly group: BgpRouteGroup;
  senders: Senders;
}

const noSenders: Senders = { nodes: [], nextHops: [] };

/** Adds a node to the senders of a prefix. Most prefixes have the same senders, and share one list. */
function joiner(node: string, nextHops: readonly string[]): (before: Senders) => Senders {
  const made = new Map<Senders, Senders>();
  return (before) =>
    made.getOrInsertComputed(before, () => ({
      nodes: [...before.nodes, node],
      nextHops: [...new Set([...before.nextHops, ...nextHops])],
    }));
}

/** The speaker's route groups for the peer, with as many of their prefixes as can be found. */
function groupsOf({ sessions, routes }: SpeakerState, peer: string): BgpRouteGroup[] {
  const groups = sessions.find((session) => session.peer === peer)?.routes ?? [];
  return groups.map((group) => {
    const isCut = ({ count, prefixes, state, family }: BgpRouteGroup) =>
      count > prefixes.length && state === "sent" && family === group.family;
    // The speaker lists all sent routes, but without attributes: those that no group names belong to the one truncated
    // group.
    if (!isCut(group) || groups.filter(isCut).length > 1) return group;
    const named = new Set(groups.flatMap(({ prefixes }) => prefixes));
    const prefixes = [...group.prefixes];
    for (const { prefix, peers } of routes) {
      const isLeft = !named.has(prefix) && peers.includes(peer) && familyOf(prefix) === group.family;
      if (isLeft && prefixes.length < group.count) prefixes.push(prefix);
    }
    return { ...group, prefixes };
  });
}

/** For sent routes the Services come from `routes`, for others from `addresses`. */
function servicesByPrefix(states: readonly SpeakerState[]): Map<string, string[]> {
  const found = new Map<string, string[]>();
  for (const { routes, addresses = [] } of states) {
    for (const { prefix, services } of routes) if (!found.has(prefix)) found.set(prefix, services);
    for (const { address: prefix, protocol, services } of addresses)
      if (protocol === "bgp" && !found.has(prefix)) found.set(prefix, [...services]);
  }
  return found;
}

function attributesOf({ state, why, communities, localPref, steering }: BgpRouteGroup): string {
  return JSON.stringify([state, why, communities, localPref, steering]);
}

function toRow(peer: string, { prefix, group, senders }: Entry, services: string[] = []): PeerRoute {
  const { state, why, communities, localPref, steering } = group;
  return { peer, prefix, services, state, communities, why, ...senders, steering, localPref };
}

export function byPrefix<Row extends { prefix: string }>(entries: readonly Row[]): Row[] {
  return entries
    .map((entry) => ({ entry, prefix: parsePrefix(entry.prefix) }))
    .sort(({ prefix: a }, { prefix: b }) =>
      a && b ? compareAddress(a.address, b.address) || a.length - b.length : 0,
    )
    .map(({ entry }) => entry);
}
