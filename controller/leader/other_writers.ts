import * as v from "valibot";
import { isEqual } from "#core/equal/mod.ts";
import { splitServiceKey } from "#core/ipam/mod.ts";
import { reason } from "#core/reason/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { resources, sleep } from "#k8s/mod.ts";
import type { Context, Spawning } from "../context.ts";
import { statusFieldManager } from "./status_writer.ts";

interface Contest {
  overwrites: number;
  lookedUpAt?: SteadyMs | undefined;
  lookUp?: Promise<void> | undefined;
  cancel?: () => void;
  /** This is set while the controller waits before it writes its annotation again. */
  endPause?: (() => void) | undefined;
}

/** The reason of the Kubernetes event that names the other writer. */
export const overwrittenEvent = "StatusOverwritten";

/** Fewer overwrites than this may be an edit by hand, or the last act of a former load balancer. */
const overwritesMin = 3;
/** A contest is over after this time without an overwrite. */
const quietMs = 600_000;
/** The other writer is looked up again after this time, and its event repeated. */
const repeatMs = 300_000;
/** The status is corrected after this time, even if the look-up has no answer yet. */
const lookUpMaxMs = 1_000;

/** The wait before a removed annotation is written again. It doubles up to `repeatMs`. */
const firstPauseMs = 2_000;

/** Finds other programs that keep undoing our writes to a Service: a second load balancer, or an operator that owns it. */
export class OtherWriters {
  readonly #contests = new Map<string, Contest>();

  /** `resume` is called when a pause is over. */
  constructor(
    private readonly context: Omit<Context, "caches" | "namespace"> & Spawning,
    private readonly resume: (service: string) => void,
  ) {
    const { loop, signal } = context;
    loop.subscribe(({ event, isOverwritten }) => {
      if (event.type !== "service") return;
      if (isOverwritten) this.#overwritten(event.service);
      else if (!event.view) this.#end(event.service);
    }, signal);
    signal.addEventListener("abort", () => {
      for (const service of this.#contests.keys()) this.#end(service);
    });
  }

  /** Whether a write can wait, because it would only put our annotation back. */
  isPaused(service: string): boolean {
    return this.#contests.get(service)?.endPause !== undefined && this.#hasRightStatus(service);
  }

  #hasRightStatus(service: string): boolean {
    const { allocations } = this.context.loop.state;
    const view = allocations.view(service);
    return !view?.hasIrregularIngress && isEqual(view?.ingress, allocations.decision(service)?.addresses);
  }

  #end(service: string): void {
    const { cancel, endPause } = this.#contests.get(service) ?? {};
    cancel?.();
    endPause?.();
    this.#contests.delete(service);
  }

  #pause(service: string, contest: Contest): void {
    const pauseMs = Math.min(repeatMs, firstPauseMs * 2 ** (contest.overwrites - overwritesMin));
    contest.endPause?.();
    contest.endPause = this.context.clock.after(pauseMs, () => {
      contest.endPause = undefined;
      this.resume(service);
    });
  }

  /** Handles a change that somebody else has made to what the controller had written. */
  #overwritten(service: string): void {
    const contest = this.#contests.getOrInsert(service, { overwrites: 0 });
    contest.cancel?.();
    const { loop, clock, signal, spawn } = this.context;
    contest.cancel = clock.after(quietMs, () => {
      this.#end(service);
      loop.send({ type: "otherWriter", service });
    });
    const isRecent = contest.lookedUpAt !== undefined && clock.steady() - contest.lookedUpAt < repeatMs;
    if (++contest.overwrites < overwritesMin) return;
    const isOfStatus = !this.#hasRightStatus(service);
    if (!isOfStatus) this.#pause(service, contest);
    if (isRecent) return;
    contest.lookedUpAt = clock.steady();
    const identified = this.#identify(service, contest, isOfStatus);
    spawn(identified);
    // The status writer awaits this promise, and must not see this feature's exception.
    contest.lookUp = Promise.race([identified.catch(() => {}), sleep(clock, lookUpMaxMs, signal)]);
  }

  /**
   * The running search for the other writer. The next write must wait for it, because it removes that writer from
   * `managedFields`.
   */
  lookUp(service: string): Promise<void> | undefined {
    return this.#contests.get(service)?.lookUp;
  }

  async #identify(service: string, contest: Contest, isOfStatus: boolean): Promise<void> {
    // Whoever removes a field leaves no trace, but most likely owns other fields.
    const managers = await this.#managers(service, isOfStatus ? ingressOwnerSchema : ownerSchema);
    if (this.#contests.get(service) !== contest || this.context.signal.aborted) return;
    const manager = managers.filter((name) => name !== statusFieldManager).join(", ");
    if (isOfStatus && manager === "" && managers.length > 0) {
      // The overwrite was a late write of our own, or is corrected already. The next one is looked up again.
      contest.lookedUpAt = undefined;
      return;
    }
    const ofStatus = manager ? reason("service.other-writer", { manager }) : reason("service.unknown-writer");
    const why = isOfStatus ? ofStatus : reason("service.annotation-removed", { manager: manager || "-" });
    this.context.loop.send({ type: "otherWriter", service, why });
  }

  /** The watch leaves `managedFields` out, and the controller may list Services, but not get one. */
  async #managers(service: string, schema: OwnerSchema): Promise<string[]> {
    const { client, log } = this.context;
    const { namespace, name } = splitServiceKey(service);
    try {
      const fieldSelector = `metadata.name=${name}`;
      const { items } = await client.list(resources.services, { namespace, fieldSelector });
      // Nobody owns a status whose list was removed.
      const entries = items.flatMap(({ metadata }) => metadata.managedFields ?? []);
      return entries.flatMap((entry) => (v.is(schema, entry) ? entry.manager : []));
    } catch (error) {
      log.warn("cannot read the field managers of a service", { service, error: String(error) });
      return [];
    }
  }
}

type OwnerSchema = v.GenericSchema<{ manager: string }>;

const ownerSchema = v.object({ manager: v.string() });
const ingressOwnerSchema = v.object({
  manager: v.string(),
  fieldsV1: v.object({ "f:status": v.object({ "f:loadBalancer": v.object({ "f:ingress": v.object({}) }) }) }),
});
