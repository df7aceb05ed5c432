import type { ClusterState } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { ServiceAllocations, TraceStep } from "#core/ipam/mod.ts";
import type { Layer2Election } from "#core/l2/election/mod.ts";
import type { ShadowElection } from "#core/report/mod.ts";
import { electionOf, isAdvertised } from "#core/report/mod.ts";
import type { ServiceL2StatusView } from "#k8s/mod.ts";
import { mainReason } from "./takeover.ts";

/**
 * Compares the announcers in the ServiceL2Status objects with the result of the same election here. MetalLB's speakers
 * know only each other's names, so candidates, order and hash are exactly MetalLB's.
 */
export function compareElections(
  state: ClusterState,
  afterTakeover: Pick<ServiceAllocations, "decision">,
  statuses: readonly ServiceL2StatusView[],
): { compared: number; others: Omit<ShadowElection, "since">[] } {
  const named = Map.groupBy(
    statuses.filter(({ isStuck }) => !isStuck),
    ({ service }) => service,
  );
  const others: Omit<ShadowElection, "since">[] = [];
  let compared = 0;
  for (const service of state.groups.services()) {
    const addresses = state.allocations.view(service)?.ingress ?? [];
    // Only Services that keep their addresses can be compared.
    if (!isEqual(afterTakeover.decision(service)?.addresses, addresses)) continue;
    const election =
      isAdvertised(state, service, "l2Advertisements") && electionOf(state, addresses[0] ?? "");
    if (!election) continue;
    compared++;
    const has = [...new Set((named.get(service) ?? []).map(({ node }) => node))].sort();
    const { winner: wants } = election;
    if (isEqual(has, wants === undefined ? [] : [wants])) continue;
    const trace = traceOf(election);
    others.push({ service, has, wants, ...mainReason(trace), trace });
  }
  return { compared, others };
}

function traceOf({ ranking, blocked, winner }: Layer2Election): TraceStep[] {
  const steps = ranking.map(
    ({ node, rank, why }): TraceStep =>
      rank === 1
        ? { stage: "announcer", subject: node, verdict: "chosen", why }
        : { stage: "node", subject: node, verdict: rank === 0 ? "blocked" : "skipped", why },
  );
  if (winner !== undefined || !blocked) return steps;
  return [...steps, { stage: "announcer", subject: "", verdict: "blocked", why: blocked }];
}
