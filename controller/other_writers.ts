import * as v from "valibot";
import type { ConfigFinding } from "#core/config/mod.ts";
import type { TraceStep } from "#core/ipam/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import {
  type Clock,
  eventView,
  type KubeClient,
  type KubeObject,
  type Logger,
  resources,
  sleep,
} from "#k8s/mod.ts";
import { splitKey } from "./service_name.ts";
import { statusFieldManager } from "./status_writer.ts";

interface Parts {
  readonly client: Pick<KubeClient, "list">;
  readonly log: Logger;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  warn(service: string, why: Reason): void;
  /** The finding about the Service has appeared or ended. */
  changed(service: string): void;
}

interface Contest {
  overwrites: number;
  /** On the steady clock. */
  lookedUpAt?: number | undefined;
  why?: Reason | undefined;
  lookUp?: Promise<void> | undefined;
  cancel?: () => void;
}

export const overwrittenEvent = "StatusOverwritten";

/** Fewer may be an edit by hand, or the last act of a former load balancer. */
const overwritesMin = 3;
/** A contest is over after this time without an overwrite. */
const quietMs = 600_000;
/** The event is repeated this often, for the commands that read it. */
const repeatMs = 300_000;
/** The status is corrected after this time, even if the look-up has no answer yet. */
const lookUpMaxMs = 1_000;

/** Finds other programs that keep overwriting the status of a Service, such as a second load balancer. */
export class OtherWriters {
  readonly #parts: Parts;
  readonly #contests = new Map<string, Contest>();

  constructor(parts: Parts) {
    this.#parts = parts;
    parts.signal.addEventListener("abort", () => this.clear(), { once: true });
  }

  /** The status was as decided, and was changed. */
  overwritten(service: string): void {
    const contest = this.#contests.get(service) ?? { overwrites: 0 };
    this.#contests.set(service, contest);
    contest.cancel?.();
    contest.cancel = this.#parts.clock.after(quietMs, () => this.forget(service));
    const { clock, signal } = this.#parts;
    const isRecent = contest.lookedUpAt !== undefined && clock.steady() - contest.lookedUpAt < repeatMs;
    if (++contest.overwrites < overwritesMin || isRecent) return;
    contest.lookedUpAt = clock.steady();
    contest.lookUp = Promise.race([this.#identify(service, contest), sleep(clock, lookUpMaxMs, signal)]);
  }

  /** For a process that reads the cluster once: learns the contests from the leader's events. */
  async readEvents(exists: (service: string) => boolean): Promise<void> {
    const { client, clock, changed } = this.#parts;
    const { items } = await client.list(resources.events, { fieldSelector: `reason=${overwrittenEvent}` });
    for (const { about, message, at } of items.map(eventView).sort((a, b) => a.at - b.at)) {
      if (clock.now() - at > quietMs + repeatMs || !exists(about)) continue;
      const why = whyOf(/field manager "(.*)"/.exec(message)?.[1]);
      this.#contests.set(about, { overwrites: overwritesMin, why });
      changed(about);
    }
  }

  /** The next write has to wait for this, because it removes the other writer from `managedFields`. */
  lookUp(service: string): Promise<void> | undefined {
    return this.#contests.get(service)?.lookUp;
  }

  /** For the explanation of the Service. */
  stepsOf(service: string): TraceStep[] {
    const why = this.#contests.get(service)?.why;
    return why ? [{ stage: "service", subject: service, verdict: "blocked", why }] : [];
  }

  findings(): ConfigFinding[] {
    return [...this.#contests].flatMap(([name, { why }]) =>
      why ? { severity: "warning" as const, kind: "Service", name, path: "status.loadBalancer", why } : [],
    );
  }

  forget(service: string): void {
    const contest = this.#contests.get(service);
    contest?.cancel?.();
    this.#contests.delete(service);
    if (contest?.why) this.#parts.changed(service);
  }

  clear(): void {
    for (const service of this.#contests.keys()) this.forget(service);
  }

  async #identify(service: string, contest: Contest): Promise<void> {
    const managers = await this.#statusManagers(service);
    if (this.#contests.get(service) !== contest) return;
    const manager = managers.filter((name) => name !== statusFieldManager).join(", ");
    if (manager === "" && managers.length > 0) {
      // It was a late write of our own, or it is corrected already. The next overwrite is looked up again.
      contest.lookedUpAt = undefined;
      return;
    }
    contest.why = whyOf(manager);
    this.#parts.warn(service, contest.why);
    this.#parts.changed(service);
  }

  /** The watch leaves `managedFields` out, and the controller may list Services, but not get one. */
  async #statusManagers(service: string): Promise<string[]> {
    const { client, log } = this.#parts;
    const { namespace, name } = splitKey(service);
    try {
      const fieldSelector = `metadata.name=${name}`;
      const { items } = await client.list(resources.services, { namespace, fieldSelector });
      return items.flatMap(ingressManagers);
    } catch (error) {
      log.warn("cannot read the field managers of a service", { service, error: String(error) });
      return [];
    }
  }
}

function whyOf(manager: string | undefined): Reason {
  return manager ? reason("service.other-writer", { manager }) : reason("service.unknown-writer");
}

const ingressOwnerSchema = v.object({
  manager: v.string(),
  fieldsV1: v.object({ "f:status": v.object({ "f:loadBalancer": v.object({ "f:ingress": v.object({}) }) }) }),
});

/** Empty if the list was removed: then nobody owns it. */
function ingressManagers({ metadata: { managedFields } }: KubeObject): string[] {
  if (!Array.isArray(managedFields)) return [];
  return managedFields.flatMap((entry) => (v.is(ingressOwnerSchema, entry) ? entry.manager : []));
}
