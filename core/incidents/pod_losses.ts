import { type ClusterState, type PodLoss, podLosses } from "#core/cluster/mod.ts";
import { selectorText } from "#core/report/mod.ts";
import type { Outage } from "./record.ts";

/** How the Services of these outages have lost their Pods, if they still have none and the same selector. */
export function podLossesIn(state: ClusterState, outages: readonly Outage[]): [string, PodLoss][] {
  return outages.flatMap(({ service, why, later = [] }): [string, PodLoss][] => {
    const record = state.services.get(service);
    if (!record || record.podLoss || record.endpoints.length > 0) return [];
    const selector = selectorText(state.allocations.view(service)?.selector ?? {});
    const causes = [why, ...later.map((cause) => cause.why)].filter(
      (each) => each?.params.selector === selector,
    );
    const loss = podLosses.find((each) => causes.some((cause) => cause?.code === `endpoints.${each}`));
    return loss ? [[service, loss]] : [];
  });
}
