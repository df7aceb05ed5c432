import type { Config } from "#core/config/mod.ts";
import { type Decision, ServiceBook, type ServiceEvent, serviceKey } from "#core/ipam/mod.ts";
import { reasonText } from "#core/reason/mod.ts";
import type {
  Clock,
  ControllerCaches,
  EventRecorder,
  KubeClient,
  Logger,
  VersionedService,
} from "#k8s/mod.ts";
import { AllocationFailures, isFailure } from "./allocation_failures.ts";
import { OtherWriters, overwrittenEvent } from "./other_writers.ts";
import type { StatusWriter } from "./status_writer.ts";

/** Writes decisions to the cluster. */
type Writer = Pick<StatusWriter, "enqueue" | "forget"> & Partial<Pick<StatusWriter, "isBehind">>;

interface Parts {
  client: Pick<KubeClient, "list">;
  caches: Pick<ControllerCaches, "services" | "namespaces">;
  loadBalancerClass: string;
  recorder: Pick<EventRecorder, "record">;
  log: Logger;
  clock: Clock;
  signal: AbortSignal;
  /** The controller's own namespace; events that concern all pools are recorded on it. */
  namespace: string;
  /** The book made a decision, given with its events. */
  decided(decision: Decision): void;
  /** A Service has stayed without an address for a moment, although one was requested. */
  failed(decision: Decision): void;
  /** A Service was added, changed or removed, with or without a decision. */
  touched(service: string): void;
  /** Measures the duration of one call to the book. */
  timed<T>(work: () => T): T;
}

/** Pools that were missing at startup have this long to be restored, counted from when the first one is back. */
const restoreMs = 60_000;
/** Services that share an address have this long to change together. GitOps tools pause between their steps. */
const sharingGraceMs = 30_000;

/** Of more decisions than this at once, the writes start first, and events, log and console follow in steps. */
const promptReportsMax = 256;
const reportsPerStep = 32;
/** Each write also reports its decision. Steps that ran ahead of the writes would leave the API server idle. */
const reportStepMs = 20;

/** The longest delay of setTimeout, 2^31 - 1 ms. For a later deadline the timer is set again. */
const timerMsMax = 2_147_483_647;

/**
 * Passes changes of the cluster to the {@link ServiceBook} and carries out its decisions. There are two phases: the
 * addresses that Services hold are registered while the lists arrive, and none is allocated before the lists are
 * complete.
 */
export class Allocation {
  readonly book: ServiceBook;
  readonly otherWriters: OtherWriters;
  readonly #parts: Parts;
  readonly #failures: AllocationFailures;
  #writer: Writer | undefined;
  /** All lists are complete, so the data can be shown. */
  #isComplete = false;
  /** The one timer, for the book's next deadline. */
  #timer: { at: number; cancel: () => void } | undefined;
  #wasHolding = false;
  /** By Service, in the order of their writes. */
  readonly #unreported = new Map<string, Decision>();

  constructor(parts: Parts) {
    this.#parts = parts;
    const { loadBalancerClass, caches, clock, signal } = parts;
    this.book = new ServiceBook({
      restoreMs,
      sharingGraceMs,
      ...(loadBalancerClass !== "" && { loadBalancerClass }),
    });
    signal.addEventListener("abort", () => this.#timer?.cancel(), { once: true });
    this.#failures = new AllocationFailures({
      ...{ clock, signal },
      report: (decision) => {
        for (const event of decision.events.filter(isFailure)) this.#record(decision.service, event);
        parts.failed(decision);
      },
    });
    this.otherWriters = new OtherWriters({
      ...parts,
      warn: (service, why) =>
        this.#record(service, { type: "Warning", reason: overwrittenEvent, message: reasonText(why) }),
      changed: parts.touched,
    });
    caches.namespaces.subscribe({
      changed: (after) => this.#run(() => this.book.setNamespace(after.name, after.labels)),
      removed: (before) => this.#run(() => this.book.setNamespace(before.name, undefined)),
    });
    caches.services.subscribe({
      changed: (after, before, key) => {
        const wasAsDecided = this.book.decision(key)?.needsWrite === false;
        this.#run(() => this.book.upsert(after, key));
        if (wasAsDecided && this.book.decision(key)?.needsWrite && before && isStatusEdit(after, before))
          this.otherWriters.overwritten(key);
        if (this.#isComplete) parts.touched(key);
      },
      removed: (before) => {
        const key = serviceKey(before);
        this.#writer?.forget(key);
        this.#unreported.delete(key);
        this.#failures.removed(key);
        this.otherWriters.forget(key);
        this.#run(() => this.book.remove(key));
        if (this.#isComplete) parts.touched(key);
      },
    });
  }

  /** `heldPools` and `lostPools` as `ServiceBook.setPools` takes them. */
  setPools(
    { pools }: Config,
    heldPools: ReadonlySet<string>,
    lostPools: ReadonlySet<string> = pools.length === 0 ? heldPools : new Set(),
  ): void {
    this.#run(() => this.book.setPools(pools, heldPools, lostPools));
  }

  /** Call this when all lists are complete: decides for every Service now, and after each change. */
  start(writer: Writer): void {
    this.#isComplete = true;
    this.#writer = writer;
    this.#run(() => this.book.startAllocating());
  }

  /**
   * Call this when all lists are complete and another replica decides: shows the addresses that Services hold, and
   * discards decisions that were not written.
   */
  follow(): void {
    this.#isComplete = true;
    this.#writer = undefined;
    this.#failures.clear();
    this.otherWriters.clear();
    this.#unreported.clear();
    this.#run(() => this.book.becomeStandby());
    for (const view of this.#parts.caches.services.values()) this.#parts.touched(serviceKey(view));
  }

  /** For the writer. The history would take an address that is written before it is reported for an old one. */
  decisionToWrite(service: string): Decision | undefined {
    this.#catchUp(service);
    return this.book.decision(service);
  }

  #catchUp(service: string): void {
    const decision = this.#unreported.get(service);
    if (decision) this.#report(decision);
  }

  #run(work: () => Decision[]): void {
    const { timed, clock } = this.#parts;
    const decisions = timed(() => [...this.book.tick(clock.steady()), ...work()]);
    // Before `start()` the book only registers. Its decisions for every Service follow there.
    if (this.#writer)
      for (const decision of decisions) this.#carryOut(decision, decisions.length > promptReportsMax);
    this.#arm();
    this.#reportHolding();
  }

  /** Sets the timer again if the next deadline has changed. */
  #arm(): void {
    const { clock, signal } = this.#parts;
    const at = this.book.nextDeadline();
    if (at === this.#timer?.at) return;
    this.#timer?.cancel();
    this.#timer = undefined;
    if (at === undefined || signal.aborted) return;
    const delayMs = Math.min(timerMsMax, Math.max(0, at - clock.steady()));
    const cancel = clock.after(delayMs, () => {
      this.#timer = undefined;
      this.#run(() => []);
    });
    this.#timer = { at, cancel };
  }

  #reportHolding(): void {
    const { isHolding } = this.book;
    if (isHolding === this.#wasHolding || !this.#writer) return;
    this.#wasHolding = isHolding;
    const { log, recorder, namespace } = this.#parts;
    const words = isHolding
      ? "All IPAddressPools are gone, with their CustomResourceDefinition or before this controller took over. Services keep the addresses they have, and none is given out, until the pools are restored"
      : "There are IPAddressPools again: Services keep what lies in them";
    log[isHolding ? "error" : "info"](words);
    const about = { apiVersion: "v1", kind: "Namespace", name: namespace };
    recorder.record(
      about,
      isHolding ? "Warning" : "Normal",
      isHolding ? "AllPoolsVanished" : "PoolsBack",
      words,
    );
  }

  #carryOut(decision: Decision, isOneOfMany: boolean): void {
    const { service, needsWrite } = decision;
    this.#catchUp(service);
    this.#failures.decided(decision);
    if (needsWrite && isOneOfMany && this.#writer?.isBehind) {
      if (this.#unreported.size === 0) this.#reportLater();
      this.#unreported.set(service, decision);
    } else this.#report(decision);
    if (needsWrite) this.#writer?.enqueue(service);
  }

  #reportLater(): void {
    const { clock, signal } = this.#parts;
    clock.after(reportStepMs, () => {
      if (signal.aborted) return;
      for (const decision of this.#unreported.values().take(reportsPerStep)) this.#report(decision);
      if (this.#unreported.size > 0) this.#reportLater();
    });
  }

  #report(decision: Decision): void {
    this.#unreported.delete(decision.service);
    for (const event of decision.events) if (!isFailure(event)) this.#record(decision.service, event);
    this.#parts.decided(decision);
  }

  #record(service: string, { type, reason, message }: ServiceEvent): void {
    const { caches, recorder, log } = this.#parts;
    const view = caches.services.get(service);
    if (!view) return;
    const { namespace, name, uid } = view;
    log[type === "Warning" ? "warn" : "info"](message, { event: reason, service });
    recorder.record({ apiVersion: "v1", kind: "Service", namespace, name, uid }, type, reason, message);
  }
}

/** When the type changes, the API server itself clears the status. */
function isStatusEdit(after: VersionedService, before: VersionedService): boolean {
  if (after.type !== before.type) return false;
  return after.hasIngressHostname === true || !Bun.deepEquals(after.ingress, before.ingress);
}
