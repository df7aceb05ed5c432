import type { ClusterState } from "#core/cluster/mod.ts";
import { type ForecastCause, type Incident, isStillExposed } from "#core/report/mod.ts";

const causesByCode: Readonly<Record<string, ForecastCause>> = {
  "pods.all-on-dead-node": "only-pods",
  "announce.no-endpoints": "only-pods",
  "pods.on-dead-node": "dead-pods",
};

export function isForecastCode(code: string): boolean {
  return code in causesByCode;
}

/** Adds the causes that would let it happen again. Without a state nothing is known to be mended. */
export function withPreventable(incident: Incident, state?: ClusterState): Incident {
  const { outages, fault, isUnobserved } = incident;
  const causes = outages.flatMap(({ service, code, later = [] }) =>
    [code, ...later.map((each) => each.code)]
      .flatMap((each) => causesByCode[each] ?? [])
      .filter((cause) => !state || isStillExposed(state, cause, service)),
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
