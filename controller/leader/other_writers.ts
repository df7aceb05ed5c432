import * as v from "valibot";
import { splitServiceKey } from "#core/ipam/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { eventView, type KubeObject, resources, sleep } from "#k8s/mod.ts";
import type { Context } from "../context.ts";
import { statusFieldManager } from "./status_writer.ts";

interface Contest {
  overwrites: number;
  /** On the steady clock. */
  lookedUpAt?: number | undefined;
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
  readonly #contests = new Map<string, Contest>();

  constructor(private readonly context: Omit<Context, "caches" | "namespace">) {
    const { loop, signal } = context;
    loop.subscribe(({ event, isOverwritten }) => {
      if (event.type !== "service") return;
      if (isOverwritten) this.#overwritten(event.service);
      else if (!event.view) this.#contests.get(event.service)?.cancel?.();
      if (!event.view) this.#contests.delete(event.service);
    }, signal);
    signal.addEventListener("abort", () => {
      for (const { cancel } of this.#contests.values()) cancel?.();
    });
  }

  /** The status was as decided, and was changed. */
  #overwritten(service: string): void {
    const contest = this.#contests.get(service) ?? { overwrites: 0 };
    this.#contests.set(service, contest);
    contest.cancel?.();
    const { loop, clock, signal } = this.context;
    contest.cancel = clock.after(quietMs, () => {
      this.#contests.delete(service);
      loop.send({ type: "otherWriter", service });
    });
    const isRecent = contest.lookedUpAt !== undefined && clock.steady() - contest.lookedUpAt < repeatMs;
    if (++contest.overwrites < overwritesMin || isRecent) return;
    contest.lookedUpAt = clock.steady();
    contest.lookUp = Promise.race([this.#identify(service, contest), sleep(clock, lookUpMaxMs, signal)]);
  }

  /** The next write has to wait for this, because it removes the other writer from `managedFields`. */
  lookUp(service: string): Promise<void> | undefined {
    return this.#contests.get(service)?.lookUp;
  }

  async #identify(service: string, contest: Contest): Promise<void> {
    const managers = await this.#statusManagers(service);
    if (this.#contests.get(service) !== contest || this.context.signal.aborted) return;
    const manager = managers.filter((name) => name !== statusFieldManager).join(", ");
    if (manager === "" && managers.length > 0) {
      // It was a late write of our own, or it is corrected already. The next overwrite is looked up again.
      contest.lookedUpAt = undefined;
      return;
    }
    this.context.loop.send({ type: "otherWriter", service, why: whyOf(manager) });
  }

  /** The watch leaves `managedFields` out, and the controller may list Services, but not get one. */
  async #statusManagers(service: string): Promise<string[]> {
    const { client, log } = this.context;
    const { namespace, name } = splitServiceKey(service);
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

/** For a process that reads the cluster once: learns the contests from the leader's events. */
export async function readOtherWriters({ client, loop, clock }: Context): Promise<void> {
  const { items } = await client.list(resources.events, { fieldSelector: `reason=${overwrittenEvent}` });
  for (const { about: service, message, at } of items.map(eventView).sort((a, b) => a.at - b.at)) {
    if (clock.now() - at > quietMs + repeatMs || !loop.state.book.view(service)) continue;
    loop.send({ type: "otherWriter", service, why: whyOf(/field manager "(.*)"/.exec(message)?.[1]) });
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
