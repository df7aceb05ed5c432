/** What the death of a node may cost an ingress, because of the Pods behind it (../ingress_backends.ts). */
import { type ClusterState, computed, type OfState } from "#core/cluster/mod.ts";
import { isAvoidedInside } from "../dead_pods.ts";
import { possibleBackends } from "../ingress_backends.ts";
import { grouped } from "../problems/detected.ts";
import { givenUpSeconds, hostsOf, podRisks, type Risk, unreadySeconds } from "./risks.ts";

/**
 * The same risks hold for every ingress. A Service whose Pods all run on one node is left out, because most such Services are not behind an
 * ingress, and no setting of ours helps them.
 */
export const backendRisks: OfState<Risk[]> = computed((state) =>
  grouped(secondsByNode(state), ([, seconds]) => seconds).map((same) => {
    const [[, seconds]] = same;
    const cause = seconds > hostsOf(state).verdictSeconds ? "dead-backends" : "failover";
    return { nodes: same.map(([node]) => node).sort(), cause, seconds, isPartial: true };
  }),
);

function secondsByNode(state: ClusterState): Map<string, number> {
  const backends = possibleBackends(state);
  if (!backends) return new Map(hostsOf(state).nodes.map((node) => [node, unreadySeconds(state, node)]));
  const longest = new Map<string, number>();
  const risks = backends.flatMap((record) => podRisks(state, record));
  for (const { nodes, seconds } of risks.filter(({ cause }) => cause !== "only-pods"))
    for (const node of nodes) longest.set(node, Math.max(seconds, longest.get(node) ?? 0));
  return longest;
}

/** For how long an ingress may have lost requests after a death of the node that no controller has seen. It is 0 if it has lost none. */
export function unseenLossSeconds(state: ClusterState, node: string): number {
  const wasExposed = possibleBackends(state)?.some(
    (record) => record.endpoints.some(({ nodeName }) => nodeName === node) && !isAvoidedInside(state, record),
  );
  return wasExposed === false ? 0 : givenUpSeconds(state, node);
}
