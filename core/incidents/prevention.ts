/*
 * Links past incidents to the failure forecast, which names the weaknesses that make a node's failure costly, such as a Service
 * whose Pods all run on one node.
 */
import type { ClusterState } from "#core/cluster/mod.ts";
import { type ForecastCause, type Incident, isStillExposed } from "#core/report/mod.ts";
import { isServicesOwn } from "./outage_evidence.ts";

const causesByCode: Readonly<Record<string, ForecastCause>> = {
  "pods.all-on-dead-node": "only-pods",
  "announce.no-endpoints": "only-pods",
  "pods.on-dead-node": "dead-pods",
  "ingress.dead-backends": "dead-backends",
  "bgp.held-routes": "no-bfd",
  "bgp.cut-off-routes": "no-bfd",
};

/** Whether an outage with this problem code is caused by a weakness that the forecast can name. */
export function isForecastCode(code: string): boolean {
  return code in causesByCode;
}

/** Adds to the incident the weaknesses that would let it happen again. Without a state, none of them is known to be fixed. */
export function withPreventable(incident: Incident, state?: ClusterState): Incident {
  const { outages, fault, isUnobserved } = incident;
  const causes = outages.flatMap((outage) =>
    (outage.isBeforeFirstAnswer ? [] : [outage, ...(outage.later ?? [])])
      .flatMap((each) => (!isServicesOwn(each) && causesByCode[each.code]) || [])
      .filter((cause) => !state || isStillExposed(state, cause, outage.service)),
  );
  if (
    isUnobserved &&
    fault?.kind !== "all-speakers" &&
    fault?.kind !== "split" &&
    state &&
    isStillExposed(state, "only-controller")
  )
    causes.push("only-controller");
  return { ...incident, preventable: [...new Set(causes)] };
}
