/*
 * Brings the kernel's nftables tables and routes into the state that the speaker's core wants, one transaction at a
 * time. Changes that arrive meanwhile go into the next pass.
 *
 * An area is one nftables table, the routes, or the links. It is read when it is first needed, when the kernel reports
 * a change, and after a failure. In between, the reconciler knows it from its own transactions. A failure never stops
 * the speaker: it is reported, and the change is tried again.
 */
import { type Clock, Deadline, escalateRejection, sleep } from "#clock/mod.ts";
import {
  difference,
  type KernelState,
  type NftTable,
  noTable,
  type TableName,
  withoutCounts,
  withoutFeatures,
} from "#core/kernel/mod.ts";
import type { FoundAreas, KernelArea, KernelOrder, KernelResult, SpeakerEvent } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Logger } from "#io/mod.ts";
import type { Kernel } from "./linux.ts";

const retryMs = 5_000;
/** Change notifications lead to a reading at most this often, because another program may cause them continuously. */
const readEveryMs = 1_000;
const unusable: NftTable = { ...noTable, isUnusable: true };

interface Options {
  send(event: SpeakerEvent): void;
  /** Called when another program has changed the speaker's rules or routes in that area. */
  repairing(area: KernelArea): void;
  readonly log: Logger;
  readonly clock: Clock;
  /** Resolves when an earlier reconciler has ended. Its last transactions would make what this one reads out of date. */
  readonly after?: Promise<unknown>;
}

export class Reconciler {
  #order: KernelOrder = { wanted: {}, reads: [], revision: 0 };
  readonly #tables = new Map<TableName, NftTable>();
  #routing: KernelState = {};
  /** The areas that need no reading now. */
  readonly #known = new Set<KernelArea>();
  /** The areas for which the kernel has reported a change. */
  readonly #noticed = new Set<KernelArea>();
  /** The areas whose reading or change has failed. */
  readonly #failed = new Set<KernelArea>();
  #noticedAt: SteadyMs = -Infinity;
  /** The optional nftables features that the kernel does not support. */
  readonly #lacking: string[] = [];
  readonly #stopped = new AbortController();
  readonly #next: Deadline;
  #running: Promise<void> | undefined;
  #isOutdated = false;

  constructor(
    private readonly kernel: Kernel,
    private readonly options: Options,
  ) {
    const { clock } = options;
    this.#next = new Deadline(clock, this.#stopped.signal, () => {
      for (const area of this.#noticed.union(this.#failed)) this.#known.delete(area);
      this.#noticedAt = clock.steady();
      this.#run();
    });
    kernel.changed = (area) => {
      if (!this.#areas().has(area)) return;
      this.#noticed.add(area);
      this.#next.within(Math.max(0, this.#noticedAt + readEveryMs - clock.steady()));
    };
  }

  set(order: KernelOrder): void {
    for (const area of order.reads) if (!this.#order.reads.includes(area)) this.#known.delete(area);
    this.#order = order;
    this.#run();
  }

  /**
   * Cancels the retries, waits until the latest desired state has been tried, and closes the connection to the kernel.
   * A change that has failed is not repeated.
   */
  async stop(): Promise<void> {
    this.#stopped.abort();
    try {
      await this.#running;
    } finally {
      this.kernel.close();
    }
  }

  #run(): void {
    this.#isOutdated = true;
    if (this.#running) return;
    this.#running = this.#reconcile();
    escalateRejection(this.options.clock, this.#running);
  }

  async #reconcile(): Promise<void> {
    const { send, clock, after } = this.options;
    if (after) await after;
    while (this.#isOutdated) {
      const found = await this.#readUnknown();
      if (Object.keys(found).length > 0) {
        send({ type: "kernel-found", found });
        // Core may want something else now.
        await sleep(clock, 0, this.#stopped.signal);
      }
      if (this.#areas().difference(this.#known).size > 0) continue;
      this.#isOutdated = false;
      const { wanted, revision } = this.#order;
      const parts: Record<string, KernelResult> = {};
      for (const [part, state] of Object.entries(wanted)) parts[part] = await this.#install(state);
      send({ type: "kernel", revision, parts, lacking: [...this.#lacking] });
    }
    this.#running = undefined;
  }

  #areas(): Set<KernelArea> {
    const states = Object.values(this.#order.wanted);
    const tables = states.flatMap(({ tables }) => [...(tables?.keys() ?? [])]);
    const wantsRoutes = states.some(({ main, policy }) => main ?? policy);
    return new Set([...this.#order.reads, ...tables, ...(wantsRoutes ? (["routes"] as const) : [])]);
  }

  /** Reads the areas whose content is unknown, and returns those that core has asked for. */
  async #readUnknown(): Promise<FoundAreas> {
    const found: [KernelArea, FoundAreas[KernelArea]][] = [];
    for (const area of this.#areas().difference(this.#known)) {
      const content = await this.#read(area);
      if (this.#order.reads.includes(area)) found.push([area, content]);
    }
    return Object.fromEntries(found) as FoundAreas;
  }

  async #read(area: KernelArea): Promise<FoundAreas[KernelArea]> {
    // After a failure, a difference is no sign of another program.
    const [isNoticed, hasFailed] = [this.#noticed.delete(area), this.#failed.delete(area)];
    const wasNoticed = isNoticed && !hasFailed;
    this.#known.add(area);
    try {
      if (area === "links") return await this.kernel.readLinks();
      if (area === "routes") {
        const { main, policy, foreign } = await this.kernel.readRoutes();
        if (wasNoticed) this.#reportIfChanged(area, { main, policy }, this.#routing);
        this.#routing = { main, policy };
        return { main, policy, foreign };
      }
      const [table, before] = [await this.kernel.readTable(area), this.#tables.get(area)];
      const only = (each: NftTable): KernelState => ({ tables: new Map([[area, each]]) });
      if (!before) this.#tables.set(area, withoutCounts(table));
      else if (!wasNoticed || this.#reportIfChanged(area, only(table), only(before)))
        this.#tables.set(area, table);
      return table;
    } catch (error) {
      if (!hasFailed) this.options.log.warn("cannot read the kernel", { area, error: messageOf(error) });
      this.#retry(area);
      if (area === "links") return undefined;
      if (area === "routes") return { error: messageOf(error) };
      this.#tables.set(area, this.#tables.get(area) ?? unusable);
      return noTable;
    }
  }

  /** Returns whether the area differs from its last known state. If so, it logs a warning and calls `repairing`. */
  #reportIfChanged(area: KernelArea, found: KernelState, before: KernelState): boolean {
    if (difference(found, before, this.options.clock.steady()).length === 0) return false;
    this.options.log.warn("something has changed our rules or routes; repairing them", { area });
    this.options.repairing(area);
    return true;
  }

  async #install(wanted: KernelState): Promise<KernelResult> {
    const { tables = new Map(), main = this.#routing.main, policy = this.#routing.policy } = wanted;
    const areRoutesInstalled = main === this.#routing.main && policy === this.#routing.policy;
    if (areRoutesInstalled && [...tables].every(([name, table]) => table === this.#tables.get(name)))
      return "done";
    const remedies = [
      (area: KernelArea) => this.#read(area),
      // Another release may have made the table.
      (area: KernelArea) => isTable(area) && this.#tables.set(area, unusable),
      (area: KernelArea) => isTable(area) && this.#findLacking(area, wanted.tables?.get(area) ?? noTable),
    ];
    let errors = await this.#apply(wanted);
    for (const remedy of remedies) {
      let mayHelp = false;
      for (const area of errors.keys()) mayHelp = Boolean(await remedy(area)) || mayHelp;
      if (mayHelp) errors = await this.#apply(wanted);
    }
    for (const area of errors.keys()) this.#retry(area);
    const [error] = errors.values();
    return error === undefined ? "done" : { error };
  }

  /** Returns the first error of each area. */
  async #apply(state: KernelState): Promise<Map<KernelArea, string>> {
    const tables = new Map(
      state.tables?.entries().map(([name, table]) => [name, withoutFeatures(table, this.#lacking)]),
    );
    const errors = new Map<KernelArea, string>();
    for (const transaction of difference({ ...this.#routing, tables: this.#tables }, { ...state, tables })) {
      const area = "table" in transaction ? transaction.table : "routes";
      // A table's steps build on each other, but one gateway must not stop the others.
      if (errors.has(area) && isTable(area)) continue;
      await this.kernel
        .apply(transaction)
        .catch((error) => errors.set(area, errors.get(area) ?? messageOf(error)));
    }
    for (const [name, table] of tables) if (!errors.has(name)) this.#tables.set(name, table);
    const { main = this.#routing.main, policy = this.#routing.policy } = state;
    if (!errors.has("routes")) this.#routing = { main, policy };
    return errors;
  }

  /** Finds the table's optional features that the kernel lacks, by dry runs. Returns whether it has found a new one. */
  async #findLacking(name: TableName, table: NftTable): Promise<boolean> {
    const all = [...new Set(table.chains.values().flatMap(({ feature }) => (feature ? [feature] : [])))];
    const works = async (feature?: string): Promise<boolean> => {
      const tried = withoutFeatures(
        table,
        all.filter((each) => each !== feature),
      );
      const [dryRun] = difference({ tables: this.#tables }, { tables: new Map([[name, tried]]) });
      return (
        dryRun !== undefined &&
        this.kernel.apply(dryRun, true).then(
          () => true,
          () => false,
        )
      );
    };
    if (all.length === 0 || !(await works())) return false;
    const { length } = this.#lacking;
    for (const feature of all)
      if (!this.#lacking.includes(feature) && !(await works(feature))) this.#lacking.push(feature);
    if (this.#lacking.length === length) return false;
    this.options.log.warn("the kernel lacks a part of nftables; going on without it", {
      features: this.#lacking,
    });
    return true;
  }

  #retry(area: KernelArea): void {
    this.#failed.add(area);
    this.#next.within(retryMs);
  }
}

function isTable(area: KernelArea): area is TableName {
  return area !== "links" && area !== "routes";
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : `${error}`;
}
