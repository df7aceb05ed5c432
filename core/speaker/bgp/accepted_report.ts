/** Describes which of a peer's routes the speaker has installed, and which it has refused. */
import type { PeerImport, RoutePlan } from "#core/bgp/accepted/mod.ts";
import type { AcceptedState } from "#core/cluster/mod.ts";
import { formatAddress, formatPrefix } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";

/** The report lists at most this many installed routes for each peer, and as many refused ones. */
const listedMax = 50;

/** What has become of the routes of all peers. */
export interface Outcome {
  readonly hasNetAdmin: boolean;
  readonly plan?: RoutePlan;
  /** Why the kernel's routes could not be read or changed. */
  readonly error?: string;
}

export function acceptedStateOf(peer: PeerImport, outcome: Outcome): AcceptedState {
  const problem = problemOf(peer, outcome);
  const results = outcome.plan?.results.get(peer.peer) ?? [];
  const installed = problem?.code === "accept.failed" ? [] : results.filter(({ why }) => !why);
  const refused = [
    ...results.flatMap(({ route: { prefix }, why }) => (why ? { prefix, why } : [])),
    ...peer.refused,
  ];
  return {
    peer: peer.peer,
    installed: installed.length,
    problem,
    routes: [
      ...refused.slice(0, listedMax).map(({ prefix, why }) => ({ prefix: formatPrefix(prefix), why })),
      ...installed.slice(0, listedMax).map(({ route: { prefix, path, isStale } }) => ({
        prefix: formatPrefix(prefix),
        nextHop: path.nextHops.map(formatAddress)[0],
        isStale: isStale || undefined,
      })),
    ],
  };
}

function problemOf(
  { peer, isOverLimit, limit }: PeerImport,
  { hasNetAdmin, error }: Outcome,
): Reason | undefined {
  if (!hasNetAdmin) return reason("accept.no-right", { peer });
  if (error !== undefined) return reason("accept.failed", { peer, problem: error });
  return isOverLimit ? reason("accept.limit", { peer, limit }) : undefined;
}
