/** Finds the ongoing faults of nodes whose speakers run: a failed delivery check, or a network card that does not work. */
import type { ClusterState } from "#core/cluster/mod.ts";
import { detectedProblems, failingNodes } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { withMoves } from "./node_faults.ts";
import { type Fault, placeOf } from "./record.ts";

const ongoing = { kind: "not-delivering", endedAt: Infinity } as const;

/** A fault that is among the `known` ones keeps its start and its first reason. */
export function deliveryFaults(state: ClusterState, known: readonly Fault[], now: WallMs): Fault[] {
  const ofChecks = failingNodes(state).map(
    ({ node, since = now }): Fault => ({ ...ongoing, nodes: [node], startedAt: since }),
  );
  const ofCards = detectedProblems(state)
    .filter(({ code, subject }) => code.startsWith("network.") && subject.kind === "Node")
    .map(({ subject, why }): Fault => ({ ...ongoing, nodes: [subject.name], why, startedAt: now }));
  return [...ofChecks, ...ofCards].map((fault) => {
    const same = known.find((each) => each.kind === fault.kind && placeOf(each) === placeOf(fault));
    return withMoves(same ?? fault, state.speakers.announcers.states());
  });
}
