/*
 * Knows what the kernel has in each area, and changes an area into a desired state.
 *
 * An area is one nftables table, the routes, or the links. It is read when it is first needed, when the kernel reports
 * a change, and after a failure. In between, it is known from the speaker's own transactions. A failure never stops
 * the speaker: it is reported, and the change is tried again.
 */
import { type Clock, Deadline } from "#clock/mod.ts";
import {
  difference,
  type KernelState,
  type NftTable,
  noTable,
  type TableName,
  withoutCounts,
  withoutFeatures,
} from "#core/kernel/mod.ts";
import type { FoundAreas, KernelArea, KernelResult } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Logger } from "#io/mod.ts";
import type { Kernel } from "./linux.ts";

const retryMs = 5_000;
/** Change notifications lead to a reading at most this often, because another program may cause them continuously. */
const readEveryMs = 1_000;
const unusable: NftTable = { ...noTable, isUnusable: true };

export interface AreaOptions {
  /** Called when another program has changed the speaker's rules or routes in that area. */
  repairing(area: KernelArea): void;
  readonly log: Logger;
  readonly clock: Clock;
}

/** The caller must not read or change one area twice at the same time. */
export class Areas {
  /** The optional nftables features that the kernel does not support. */
  readonly lacking: string[] = [];
  readonly #tables = new Map<TableName, NftTable>();
  #routing: KernelState = {};
  /** The areas that need no reading now. */
  readonly #known = new Set<KernelArea>();
  /** The areas for which the kernel has reported a change. */
  readonly #noticed = new Set<KernelArea>();
  /** The areas whose reading or change has failed. */
  readonly #failed = new Set<KernelArea>();
  #noticedAt: SteadyMs = -Infinity;
  readonly #next: Deadline;

  /** `forgotten` is called with the areas that must be read again. */
  constructor(
    private readonly kernel: Kernel,
    private readonly options: AreaOptions,
    stopped: AbortSignal,
    forgotten: (areas: ReadonlySet<KernelArea>) => void,
  ) {
    this.#next = new Deadline(options.clock, stopped, () => {
      const areas = this.#noticed.union(this.#failed);
      for (const area of areas) this.forget(area);
      this.#noticedAt = options.clock.steady();
      forgotten(areas);
    });
  }

  isKnown(area: KernelArea): boolean {
    return this.#known.has(area);
  }

  forget(area: KernelArea): void {
    this.#known.delete(area);
  }

  /** Takes the kernel's report that the area has changed. */
  notice(area: KernelArea): void {
    this.#noticed.add(area);
    this.#next.within(Math.max(0, this.#noticedAt + readEveryMs - this.options.clock.steady()));
  }

  async read(area: KernelArea): Promise<FoundAreas[KernelArea]> {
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

  /** Brings the areas of one state into that state. They must be known. */
  async install(wanted: KernelState): Promise<KernelResult> {
    const { tables = new Map(), main = this.#routing.main, policy = this.#routing.policy } = wanted;
    const areRoutesInstalled = main === this.#routing.main && policy === this.#routing.policy;
    if (areRoutesInstalled && [...tables].every(([name, table]) => table === this.#tables.get(name)))
      return "done";
    const remedies = [
      (area: KernelArea) => this.read(area),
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
      state.tables?.entries().map(([name, table]) => [name, withoutFeatures(table, this.lacking)]),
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
    const { length } = this.lacking;
    for (const feature of all)
      if (!this.lacking.includes(feature) && !(await works(feature))) this.lacking.push(feature);
    if (this.lacking.length === length) return false;
    this.options.log.warn("the kernel lacks a part of nftables; going on without it", {
      features: this.lacking,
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

export function areasOf({ tables, main, policy }: KernelState): KernelArea[] {
  return [...(tables?.keys() ?? []), ...((main ?? policy) ? (["routes"] as const) : [])];
}
