/** Records Kubernetes events about the allocation of addresses, such as AllocationFailed. */
import { Deadline } from "#clock/mod.ts";
import type { StateChanges } from "#core/cluster/mod.ts";
import type { Decision, ServiceEvent } from "#core/ipam/mod.ts";
import { reasonText } from "#core/reason/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { EventRecorder, sleep } from "#k8s/mod.ts";
import type { Context } from "../context.ts";
import type { LeaderContext } from "../features/mod.ts";
import type { ControllerMetrics } from "../metrics.ts";
import { subjectOf } from "./configuration_events.ts";
import { overwrittenEvent } from "./other_writers.ts";

/** The objects of one file arrive by several watches: a pool may arrive this much later than the Service that needs it. */
const failureSettleMs = 1_000;

/** While Services wait for their status, each event waits this long: the address matters more than the note about it. */
const eventPauseMs = 200;

/** Starts recording these events. Returns the recorder, with which other features record their events too. */
export function startEvents(context: LeaderContext): EventRecorder {
  const { client, options, writer, metrics, log, clock, signal } = context;
  const recorder = new EventRecorder(client, {
    component: "metallb-controller",
    host: options.podName,
    turn: () => (writer.isBehind ? sleep(clock, eventPauseMs, signal) : undefined),
    ...{ log, clock, signal },
  });
  new AllocationEvents(context, recorder, metrics);
  return recorder;
}

/** Reports the decisions about Services in events, in the log and in counters. */
export class AllocationEvents {
  /** Failed allocations by Service, oldest first. Most of them are resolved before they are due. */
  readonly #failures = new Map<string, { dueAt: SteadyMs; decision: Decision }>();
  readonly #failuresDue: Deadline;
  #wasHolding = false;

  constructor(
    private readonly context: Context,
    private readonly recorder: Pick<EventRecorder, "record">,
    private readonly metrics: Pick<ControllerMetrics, "decided" | "failed">,
  ) {
    const { loop, clock, signal } = context;
    this.#failuresDue = new Deadline(clock, signal, () => this.#reportFailures());
    loop.subscribe((changes) => this.#report(changes), signal);
  }

  #report({ event, decisions }: StateChanges): void {
    if (this.context.loop.state.allocations.phase !== "allocating") return;
    if (event.type === "service" && !event.view) this.#failures.delete(event.service);
    if (event.type === "otherWriter" && event.why)
      this.#record(event.service, {
        type: "Warning",
        reason: overwrittenEvent,
        message: reasonText(event.why),
      });
    for (const decision of decisions) {
      const { service, addresses, events } = decision;
      for (const one of events) if (!isFailure(one)) this.#record(service, one);
      this.metrics.decided();
      if (addresses.length > 0) this.#failures.delete(service);
      else if (events.some(isFailure)) {
        const { dueAt = this.context.clock.steady() + failureSettleMs } = this.#failures.get(service) ?? {};
        this.#failures.set(service, { dueAt, decision });
      }
    }
    this.#reportFailures();
    this.#reportHolding();
  }

  #reportFailures(): void {
    for (const [service, { dueAt, decision }] of this.#failures) {
      if (this.context.clock.steady() < dueAt) break;
      this.#failures.delete(service);
      for (const event of decision.events.filter(isFailure)) this.#record(service, event);
      this.metrics.failed(decision);
    }
    this.#failuresDue.set(this.#failures.values().next().value?.dueAt);
  }

  #reportHolding(): void {
    const { loop, log, namespace } = this.context;
    const { isHolding } = loop.state.allocations;
    if (isHolding === this.#wasHolding) return;
    this.#wasHolding = isHolding;
    const message = isHolding
      ? "All IPAddressPools are gone, with their CustomResourceDefinition or before this controller took over. Services keep the addresses they have, and none is given out, until the pools are restored"
      : "There are IPAddressPools again: Services keep their addresses in them";
    log[isHolding ? "error" : "info"](message);
    const about = { apiVersion: "v1", kind: "Namespace", name: namespace };
    if (isHolding) this.recorder.record(about, "Warning", "AllPoolsVanished", message);
    else this.recorder.record(about, "Normal", "PoolsBack", message);
  }

  #record(service: string, { type, reason, message }: ServiceEvent): void {
    const subject = subjectOf(this.context, "Service", service);
    if (!subject) return;
    this.context.log[type === "Warning" ? "warn" : "info"](message, { event: reason, service });
    this.recorder.record(subject, type, reason, message);
  }
}

/** Whether the event says that a Service has got no address. */
export function isFailure({ reason }: ServiceEvent): boolean {
  return reason === "AllocationFailed";
}
