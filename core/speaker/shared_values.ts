import { isEqual } from "#core/equal/mod.ts";
import type { KernelState } from "#core/kernel/mod.ts";
import { neverSame, Table } from "#core/table/mod.ts";
import type { KernelArea } from "./events.ts";
import { type KernelRequest, type ValueName, type Values, valuesComparedByIdentity } from "./values.ts";

/**
 * Holds the current values that the speaker's parts provide to each other (values.ts), and tracks which have changed. A
 * value is either replaced when it changes, or is backed by a table and exposes that table's `revision`.
 */
export class SharedValues {
  /** The current values. The parts fill them in while they are created. */
  readonly current = {} as Values;
  /** What the parts request, in tables with one row for each part. */
  readonly requests = {
    kernel: new Table<KernelRequest>((a, b) => a.state === b.state),
    kernelReads: new Table<readonly KernelArea[]>(),
    usedGateways: new Table<ReadonlySet<string>>(),
    startDelayMs: new Table<number>(),
  };
  /** Each value as it was last set, or its revision at that time. */
  readonly #versions = new Table<unknown>(neverSame);
  #takenRevision = 0;

  constructor() {
    Object.assign(this.current, this.requests);
  }

  set<Name extends ValueName>(name: Name, value: Values[Name]): void {
    const version = (value as { revision?: number } | undefined)?.revision ?? value;
    const before = this.#versions.get(name);
    if (version === before || (!valuesComparedByIdentity.has(name) && isEqual(version, before))) return;
    (this.current as Record<ValueName, unknown>)[name] = value;
    this.#versions.put(name, version);
  }

  /** Sets one part's row in a table of requests. Undefined withdraws the request. */
  request(name: keyof SharedValues["requests"], part: string, row: unknown): void {
    const table = this.requests[name] as Table<unknown>;
    if (table.put(part, row)) this.#versions.touch(name);
  }

  kernelStateOf(part: string): KernelState | undefined {
    return this.requests.kernel.get(part)?.state;
  }

  /** Returns the names of the values that have changed since the last call. */
  takeChanged(): Iterable<ValueName> {
    const { revision } = this.#versions;
    if (revision === this.#takenRevision) return [];
    const changed = this.#versions.changedSince(this.#takenRevision) ?? Object.keys(this.current);
    this.#takenRevision = revision;
    return changed as Iterable<ValueName>;
  }
}
