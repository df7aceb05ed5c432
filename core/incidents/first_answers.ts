/*
 * Knows which Services have not answered yet. The time before a Service's first answer is neither up nor down, because no client has
 * ever been able to rely on it. A Service that cannot be checked counts as answering once it is announced and has no known problem.
 */
import type { ClusterState } from "#core/cluster/mod.ts";
import {
  downNodes,
  presumedServices,
  reportedProofs,
  type ServiceVerdict,
  whyUnchecked,
} from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { IncidentRecord } from "./record.ts";

/** If a Service first needs an address from us later than this after its creation, it had another type or class before. */
export const newServiceMs = 60_000;
/** The delivery check has a result after this time, if it ever gets one. */
export const checkedWithinMs = 30_000;

interface Waiting {
  readonly since: WallMs;
  /** Since when only the result of the delivery check has been missing. */
  checkedSince?: WallMs;
}

export class FirstAnswers {
  readonly #waiting = new Map<string, Waiting>();
  /** The Services whose start was still recorded when the last observation ended, and those that had an outage then. */
  readonly #open: Record<"starts" | "outages", ReadonlySet<string>>;
  /** No controller has seen a Service that was created after this time. */
  readonly #unseenFrom: WallMs;

  /** `record` is what was known when this period of observation began. */
  constructor(
    { observed, planned = [], outages }: IncidentRecord,
    private readonly observesFrom: WallMs,
  ) {
    this.#unseenFrom = Math.max(observesFrom - newServiceMs, ...observed.map(({ endedAt }) => endedAt));
    this.#open = {
      starts: new Set(
        planned.flatMap(({ kind, name, isOpen }) => (kind === "starting" && isOpen ? name : [])),
      ),
      outages: new Set(outages.flatMap(({ service, isOpen }) => (isOpen ? service : []))),
    };
  }

  /** Since when the Service has waited for its first answer, or undefined if it has had one. */
  waitsSince(service: string): WallMs | undefined {
    return this.#waiting.get(service)?.since;
  }

  /** Begins to follow a Service that this observer has not seen before. */
  add(state: ClusterState, service: string, isListedAtStart: boolean): void {
    const { ownSince = 0, status } = state.ownServices.get(service) ?? {};
    const createdAt = state.allocations.view(service)?.creationTimestampMs ?? ownSince;
    const hasWaited =
      createdAt > this.#unseenFrom ||
      this.#open.starts.has(service) ||
      (status === "pending" && !this.#open.outages.has(service));
    // After a gap in the watch, the controller learns of a new Service late.
    const since = ownSince - createdAt > newServiceMs ? ownSince : Math.min(ownSince, createdAt);
    if (!isListedAtStart) this.#waiting.set(service, { since: Math.round(since) });
    else if (hasWaited) this.#waiting.set(service, { since: this.observesFrom });
  }

  /** Takes the Service's present verdict, which is undefined if the Service is gone. */
  follow(state: ClusterState, service: string, verdict: ServiceVerdict | undefined, now: WallMs): void {
    const waiting = this.#waiting.get(service);
    if (!waiting) return;
    // A Service may have inherited the address, and with it the last result, of the one that it replaces.
    const isInherited =
      waiting.since > this.observesFrom &&
      reportedProofs(state, service).some(({ since }) => since < waiting.since);
    // With a single speaker, no sender will ever come.
    const lacksSender =
      verdict?.health === "announced" &&
      state.speakers.all().length > 1 &&
      whyUnchecked(state, service).code === "proof.no-sender";
    // Lost requests delay the check's result.
    const isInDoubt =
      verdict?.isBeingChecked || verdict?.harm?.isPartial || isInherited || lacksSender || undefined;
    // The node that would send the check may return.
    if (lacksSender && hasFaultyNode(state)) waiting.checkedSince = now;
    waiting.checkedSince = isInDoubt && (waiting.checkedSince ?? now);
    const isServing =
      verdict?.health === "answers" || (verdict?.health === "announced" && mayServe(state, service));
    if (!verdict || (isServing && now - (waiting.checkedSince ?? -Infinity) >= checkedWithinMs))
      this.#waiting.delete(service);
  }

  /** The Services that stop waiting with time alone. */
  beingChecked(): string[] {
    return [...this.#waiting].flatMap(([service, { checkedSince }]) => (checkedSince ? service : []));
  }
}

function hasFaultyNode(state: ClusterState): boolean {
  return downNodes(state).size > 0 || state.nodeVerdicts.values().some(({ state }) => state === "isolated");
}

/** A speaker that was cut off may still announce the address for a Service that has lost its Pods since. */
function mayServe(state: ClusterState, service: string): boolean {
  const { endpoints = [] } = state.services.get(service) ?? {};
  return endpoints.some(({ canServe }) => canServe) && !presumedServices(state).has(service);
}
