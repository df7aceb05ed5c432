/*
 * The part "history" of the speaker. It keeps the recent changes of this node's addresses until the controllers have read them.
 */
import type { AddressChange, HistoryEntry } from "#core/cluster/mod.ts";
import { type Move, packedEntry, type ReportTables, rowKeys } from "#core/cluster/mod.ts";
import { ComputedTable, Index, type Rows } from "#core/table/mod.ts";
import { type Handlers, optionalPart } from "./part.ts";

/** An entry has one time for all its addresses. If it covered more, the changes of one address could get out of order. */
const entryMaxMs = 100;
const entryAddressesMax = 500;
/** This many of the latest changes at layer 2 are also kept one by one, and reported as `moves`. */
const movesMax = 200;
/** The oldest entries are dropped beyond either limit. */
const limits = { entries: 500, addresses: 16_384 } as const;

/** An entry that further changes may join. */
interface OpenEntry {
  readonly id: number;
  readonly changes: [AddressChange, ...AddressChange[]];
}

/** Declares the speaker's feature "history". core/speaker/part.ts explains parts and their inputs. */
export const historyPart = optionalPart({
  inputs: { needs: [] },
  // The controller cannot read a state that lacks this list.
  whenStopped: { report: () => ({ moves: [] }) },
  staysInSafeMode: true,
  // An id identifies an entry within the process, so a restarted feature must not repeat one.
  create: ({ now }, isRestart) => new History(isRestart ? Math.floor(now.steadyMs) : 1),
});

/** The history of addresses. Changes that differ only in their address share an entry. */
export class History {
  /** The entries, the oldest first. The rows of open entries are built when they are read. */
  #closed: HistoryEntry[] = [];
  readonly #open = new Map<string, OpenEntry>();
  readonly #moves: Move[] = [];
  readonly #index = new Index();
  readonly tables: ReportTables = [
    ["history", this.#tableOf(() => this.list(), rowKeys.history)],
    ["moves", this.#tableOf(() => this.#moves.toReversed(), rowKeys.moves)],
  ];

  readonly handles: Handlers = {
    "addresses-changed": ({ changes }) => {
      for (const change of changes) this.add(change);
    },
    // The controller converts all times of a report with the same offset.
    "clock-set": ({ byMs }) => {
      this.#close();
      this.#closed = this.#closed.map((entry) =>
        packedEntry({ ...entry, at: entry.at + byMs, startedAt: entry.startedAt + byMs }),
      );
      this.#index.changed();
    },
  };

  constructor(private nextId = 1) {}

  add(change: AddressChange): void {
    const { kind, protocol, services: _, ...move } = change;
    const sameness = JSON.stringify([kind, protocol, change.from, change.to, change.why]);
    const open = this.#open.get(sameness);
    if (open && mayJoin(open, change)) open.changes.push(change);
    else {
      if (open || this.#open.size >= limits.entries) this.#close();
      this.#open.set(sameness, { id: this.nextId++, changes: [change] });
    }
    if (protocol === "layer2" && kind !== "conflict" && this.#moves.push(move) > movesMax)
      this.#moves.shift();
    this.#index.changed();
  }

  /** The entries, the newest first. */
  list(): HistoryEntry[] {
    return [...this.#closed, ...this.#open.values().map(entryOf)].slice(-limits.entries).reverse();
  }

  #close(): void {
    let addresses = 0;
    this.#closed = this.list()
      .filter(({ count }) => {
        addresses += count;
        return addresses <= limits.addresses;
      })
      .reverse();
    this.#open.clear();
  }

  #tableOf<Row>(rowsOf: () => Row[], keyOf: (row: Row) => string): Rows<Row> {
    return new ComputedTable(() => new Map(this.#index.read(rowsOf()).map((row) => [keyOf(row), row])));
  }
}

function mayJoin({ changes }: OpenEntry, { at, address }: AddressChange): boolean {
  return (
    Math.abs(at - changes[0].at) <= entryMaxMs &&
    changes.length < entryAddressesMax &&
    changes.every((earlier) => earlier.address !== address)
  );
}

function entryOf({ id, changes }: OpenEntry): HistoryEntry {
  const [{ kind, protocol, from, to, why, at: startedAt }] = changes;
  const durations = changes.flatMap(({ tookMs }) => tookMs ?? []);
  return packedEntry({
    ...{ id, kind, protocol, from, to, why, startedAt },
    at: Math.max(...changes.map(({ at }) => at)),
    tookMs: durations.length > 0 ? Math.max(...durations) : undefined,
    count: changes.length,
    addresses: changes.map(({ address }) => address),
    services: changes.map(({ services }) => services.join()),
  });
}
