/*
 * Decides when this node writes the Kubernetes event `nodeAssigned` for a layer 2 Service. The newest such event must name
 * the node that announces the Service.
 *
 * A node that was isolated learns only from the ServiceL2Status objects that another node replaced it, and then writes its
 * event again. Those objects are written with a delay, so a very short replacement leaves none. A node that takes a Service
 * from another one therefore waits before it writes the event, and writes none if it has lost the Service by then.
 *
 * A Service's incumbent is the node that announced it last, according to those objects.
 */
import type { SteadyMs } from "#core/time/mod.ts";
import type { Yields } from "../part.ts";

/**
 * This is longer than `coalesceMs` in k8s/object_reconciler.ts, after which a ServiceL2Status is written. It also orders two events,
 * whose timestamps have whole seconds. If many Services move at once, a rate limit can still delay a status beyond its event.
 */
const eventDelayMs = 1_000;

export class AssignedEvents {
  /** The Services that this node announces, and whose event has been written. */
  readonly #reported = new Set<string>();
  /** The reported Services that another node has announced since, for example during a short outage of this one. */
  readonly #displaced = new Set<string>();
  /** When each waiting event is written. The earliest comes first. */
  readonly #dueAt = new Map<string, SteadyMs>();

  constructor(private readonly node: string) {}

  *announces(service: string, incumbent: string | undefined, now: SteadyMs): Yields {
    if (this.#reported.has(service) || this.#dueAt.has(service)) return;
    if (incumbent === undefined) yield* this.#report(service);
    // After a restart, the speaker finds that it announced the Service before.
    else if (incumbent === this.node) this.#reported.add(service);
    else this.#reportLater(service, now);
  }

  stopsAnnouncing(service: string): void {
    for (const services of [this.#reported, this.#displaced, this.#dueAt]) services.delete(service);
  }

  incumbentChanged(service: string, incumbent: string | undefined, now: SteadyMs): void {
    if (incumbent === undefined || !this.#reported.has(service)) return;
    this.#dueAt.delete(service);
    if (incumbent !== this.node) this.#displaced.add(service);
    else if (this.#displaced.has(service)) this.#reportLater(service, now);
  }

  nextDeadline(): SteadyMs {
    return this.#dueAt.values().next().value ?? Infinity;
  }

  *tick(now: SteadyMs): Yields {
    for (const [service, dueAt] of this.#dueAt) {
      if (dueAt > now) return;
      this.#dueAt.delete(service);
      yield* this.#report(service);
    }
  }

  #reportLater(service: string, now: SteadyMs): void {
    this.#dueAt.set(service, now + eventDelayMs);
  }

  *#report(service: string): Yields {
    this.#reported.add(service);
    this.#displaced.delete(service);
    yield { do: "report-assigned", service, protocol: "layer2" };
  }
}
