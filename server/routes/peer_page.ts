import type { BgpSessionRow } from "#core/cluster/mod.ts";
import { compareNames } from "#core/cluster/mod.ts";
import { parseAddress, parsePrefix, prefixContains } from "#core/net/mod.ts";
import {
  type PeerRoute,
  type PeerSession,
  pageOf,
  type RoutePage,
  type SessionPast,
} from "#core/report/mod.ts";
import type { ConsolePort } from "../ports.ts";
import { sessionPasts } from "../session_past.ts";
import type { RouteQuery } from "../views/paths.ts";

type RouteRequest = Omit<RouteQuery, "hours"> & { peer: string; pageSize: number };

/** The routes of one BGPPeer or of all, filtered by the search, as one page. */
export function findRoutes(
  port: ConsolePort,
  { peer, search, sort, descending, ...paging }: RouteRequest,
): RoutePage {
  const peers = new Set(port.sessions().map((session) => session.peer));
  const names = [...peers].filter((name) => peer === "" || name === peer);
  const all = names.flatMap((name) => port.peerRoutes?.(name) ?? []);
  const rows = all.flatMap((each) => each.rows).filter(matching(search));
  const unlisted = all.reduce((sum, each) => sum + each.unlisted, 0);
  if (sort === "state") rows.sort((a, b) => weights[a.state] - weights[b.state]);
  if (sort === "service") rows.sort((a, b) => compareNames(a.services[0] ?? "", b.services[0] ?? ""));
  return { ...pageOf(descending ? rows.reverse() : rows, paging), unlisted };
}

/** Matches a part of any name, or an address within the prefix. */
function matching(search: string): (route: PeerRoute) => boolean {
  if (search === "") return () => true;
  const [wanted, address] = [search.toLowerCase(), parseAddress(search)];
  return ({ prefix, services, nodes, nextHops, communities, state }) => {
    const words = [prefix, state, ...services, ...nodes, ...nextHops, ...communities];
    if (words.some((word) => word.toLowerCase().includes(wanted))) return true;
    const parsed = address && parsePrefix(prefix);
    return address !== undefined && parsed !== undefined && prefixContains(parsed, address);
  };
}

/** Routes with a problem come first. */
const weights: Readonly<Record<PeerRoute["state"], number>> = { withheld: 0, down: 1, queued: 2, sent: 3 };

const hourMs = 3_600_000;

/** The sessions with one BGPPeer: those that are down first, then by downtime. */
export function peerSessions(port: ConsolePort, peer: string, hours: number): PeerSession[] {
  const sessions = port.sessions().filter((session) => session.peer === peer);
  if (sessions.length === 0) return [];
  const pasts = sessionPasts(port, sessions, port.now() - hours * hourMs);
  const isUp = ({ state }: BgpSessionRow) => Number(state === "Established");
  return sessions
    .map((session, index) => ({ ...session, past: pasts[index] as SessionPast }))
    .sort((a, b) => isUp(a) - isUp(b) || b.past.downMs - a.past.downMs || compareNames(a.node, b.node));
}
