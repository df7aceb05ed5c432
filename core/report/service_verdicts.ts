/** The one verdict about each Service. Pages, metrics and the map show it, and an outage is a change of it. */
import {
  byService,
  type ClusterState,
  computedTable,
  type OfState,
  phaseOf,
  type ServicePhase,
} from "#core/cluster/mod.ts";
import { type ProblemCode, partialEffects, problemTable } from "#core/problem/mod.ts";
import type { DerivedTable } from "#core/table/mod.ts";
import { whyLost } from "./lost_addresses.ts";
import type { Detected } from "./problems/detected.ts";
import { explainedProblems } from "./problems/explained.ts";
import { isReachable } from "./problems/reach.ts";
import { proofsOf, whyUnchecked } from "./proofs.ts";
import type { Health } from "./shapes/services.ts";

export interface ServiceVerdict {
  /** Undefined while it waits for its first address. */
  readonly health?: Health;
  /** Set if it is down only because it has no Pod, and that is planned. */
  readonly phase?: ServicePhase;
  /** Set while its clients suffer. They do not if only one of several routes is missing. */
  readonly harm?: Harm;
  /** The Service is announced, and the delivery check is about to show whether it answers. */
  readonly isBeingChecked?: true;
}

export interface Harm {
  readonly isPartial: true | undefined;
  /** The Service's own problem. */
  readonly effect: ProblemCode;
  /** The problem that explains it, or the same. A Service without a name is this one. */
  readonly cause: Pick<Detected, "code" | "subject" | "causes">;
}

/** Nearly all Services share one of these. */
const harmless = {
  answers: { health: "answers" },
  announced: { health: "announced" },
  down: { health: "down" },
} as const;
const beingChecked: ServiceVerdict = { health: "announced", isBeingChecked: true };
/** A refusal counts as a failure only after it has lasted. */
const pendingChecks: ReadonlySet<string> = new Set(["proof.waiting", "delivery.refused"]);

/** The verdict about each Service. The table counts its rows by phase, by the kind of their loss, or else by health. */
export const serviceVerdicts: OfState<DerivedTable<ServiceVerdict>> = byService<ServiceVerdict>(
  (state, record) => {
    const { key, status } = record;
    const harm = harms(state).get(key);
    if (status === "pending") return whyLost(state, key) ? { health: "down", harm } : { harm };
    // One answered SYN says little about a Service that is known to lose requests, or that has lost its Pods since.
    const isAnswering =
      !harm?.isPartial && record.endpoints.some(({ canServe }) => canServe) && proofsOf(state, key);
    const health = !isReachable(state, key) ? "down" : isAnswering ? "answers" : "announced";
    const phase = health === "down" && phaseOf(state, record);
    const isBeingChecked =
      (health === "announced" && pendingChecks.has(whyUnchecked(state, key).code)) || undefined;
    if (harm) return { health, harm, isBeingChecked };
    if (phase) return { health, phase };
    return isBeingChecked ? beingChecked : harmless[health];
  },
  (verdict) => verdict.phase ?? lossIn(verdict) ?? verdict.health,
);

/** "may-lose" means that the loss depends on where the clients are, or on what they ask for. */
export type RequestLoss = "losing" | "may-lose";

function lossIn({ health, harm }: ServiceVerdict): RequestLoss | undefined {
  if (health !== "announced" || !harm?.isPartial) return undefined;
  return isUncertain(harm) ? "may-lose" : "losing";
}

function isUncertain({ effect }: Harm): boolean {
  return problemTable[effect].effect === "some-clients";
}

/** The result is set if the Service is reachable, but a problem makes a share of its requests fail, or may do so. */
export function requestLoss(state: ClusterState, service: string): RequestLoss | undefined {
  return state.basis ? undefined : lossIn(serviceVerdicts(state).get(service) ?? {});
}

export function healthOf(state: ClusterState, service: string): Health | undefined {
  if (!state.basis) return serviceVerdicts(state).get(service)?.health;
  // A prediction is asked about few Services, and has no proofs.
  if (state.groups.addressesOf(service).length === 0) return undefined;
  return isReachable(state, service) ? "announced" : "down";
}

export function shownPhase(state: ClusterState, service: string): ServicePhase | undefined {
  return state.basis ? undefined : serviceVerdicts(state).get(service)?.phase;
}

const harms = computedTable((state) => {
  const found = new Map<string, Harm>();
  for (const all of explainedProblems(state))
    for (const problem of all) {
      const { effect } = problemTable[problem.code];
      if (effect === "none" || effect === "partial") continue;
      const [{ code, subject, causes }] = all;
      // One problem stands for all Services with that reason, and has the name of the first.
      const isOwn = problem === all[0] && subject.kind === "Service";
      const harm: Harm = {
        isPartial: partialEffects.includes(effect) || undefined,
        effect: problem.code,
        cause: { code, subject: isOwn ? { kind: "Service", name: "" } : subject, causes },
      };
      for (const service of problem.services ?? []) {
        const known = found.get(service);
        if (!known || !harm.isPartial || (isUncertain(known) && !isUncertain(harm))) found.set(service, harm);
      }
    }
  return found;
});
