/*
 * The part "history" of the speaker. It keeps the recent changes of this node's addresses for the console and the API.
 */
import type { AddressChange, HistoryEntry } from "#core/cluster/mod.ts";
import { type Move, packedEntry, type ReportTables, rowKeys } from "#core/cluster/mod.ts";
import { ComputedTable, Index, type Rows } from "#core/table/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { type Handlers, optionalPart } from "./part.ts";

/** Changes within this time after the last one join its entry. */
const togetherMs = 2_000;
/** Maximum duration of one entry. */
const entryMaxMs = 30_000;
/**
 * This many of the latest changes are kept one by one, whatever their protocol. Those at layer 2, except conflicts, are
 * reported as `moves`.
 */
const movesMax = 200;
const entriesMax = 500;
/**
 * The limit of addresses in all entries together. Beyond it, the oldest entries lose their oldest addresses. Each entry
 * keeps its count and its newest address.
 */
const addressesMax = 16_384;

interface Entry {
  readonly id: number;
  readonly startedAt: WallMs;
  last: AddressChange;
  /** The addresses, the newest last. While the entry does not change, only `listed` has them. */
  addresses: Set<string> | undefined;
  addressCount: number;
  count: number;
  tookMs: number | undefined;
  /** The row of this entry, with its addresses packed, which is undefined after a change. */
  listed?: HistoryEntry | undefined;
}

/** Declares the speaker's feature "history". core/speaker/part.ts explains parts and their inputs. */
export const historyPart = optionalPart({
  inputs: { needs: [] },
  // The controller cannot read a state that lacks this list.
  whenStopped: { report: () => ({ moves: [] }) },
  staysInSafeMode: true,
  create: () => new History(),
});

/** The history of addresses, newest first: bounded, with related changes as one entry. */
export class History {
  readonly #entries: Entry[] = [];
  readonly #latest: AddressChange[] = [];
  #nextId = 1;
  #addressCount = 0;
  readonly #index = new Index();
  readonly tables: ReportTables = [
    ["history", this.#tableOf(() => this.list(), rowKeys.history)],
    ["moves", this.#tableOf(() => this.#moves(), rowKeys.moves)],
  ];

  readonly handles: Handlers = {
    "addresses-changed": ({ changes }) => {
      for (const change of changes) this.add(change);
    },
  };

  add(change: AddressChange): void {
    let entry = this.#entries.find((each) => belongsTo(each, change));
    if (!entry) {
      for (const each of this.#entries) if (Math.abs(change.at - each.last.at) > togetherMs) pack(each);
      entry = {
        id: this.#nextId++,
        startedAt: change.at,
        last: change,
        addresses: new Set(),
        addressCount: 0,
        count: 0,
        tookMs: undefined,
      };
      this.#entries.unshift(entry);
    }
    const { tookMs = change.tookMs } = entry;
    entry.last = change;
    unpacked(entry).add(change.address);
    entry.listed = undefined;
    entry.addressCount++;
    entry.count++;
    entry.tookMs = tookMs === undefined ? undefined : Math.max(tookMs, change.tookMs ?? 0);
    this.#addressCount++;
    if (this.#latest.push(change) > movesMax) this.#latest.shift();
    this.#trim();
    this.#index.changed();
  }

  #moves(): Move[] {
    return this.changes(movesMax).flatMap(({ kind, protocol, ...move }) =>
      protocol === "layer2" && kind !== "conflict" ? move : [],
    );
  }

  #tableOf<Row>(rowsOf: () => Row[], keyOf: (row: Row) => string): Rows<Row> {
    return new ComputedTable(() => new Map(this.#index.read(rowsOf()).map((row) => [keyOf(row), row])));
  }

  list(): HistoryEntry[] {
    return this.#entries.map((entry) => (entry.listed ??= listed(entry)));
  }

  /** The latest changes one by one, newest first. */
  changes(max: number): AddressChange[] {
    return this.#latest
      .slice(-max)
      .reverse()
      .sort((a, b) => b.at - a.at);
  }

  #trim(): void {
    while (this.#entries.length > entriesMax) this.#addressCount -= this.#entries.pop()?.addressCount ?? 0;
    for (let index = this.#entries.length - 1; this.#addressCount > addressesMax && index >= 0; index--) {
      const entry = this.#entries[index] as Entry;
      if (entry.addressCount === 1) continue;
      const addresses = unpacked(entry);
      for (const oldest of addresses) {
        if (this.#addressCount <= addressesMax || addresses.size === 1) break;
        addresses.delete(oldest);
        entry.listed = undefined;
        entry.addressCount--;
        this.#addressCount--;
      }
    }
  }
}

function pack(entry: Entry): void {
  entry.listed ??= listed(entry);
  entry.addresses = undefined;
}

function unpacked(entry: Entry): Set<string> {
  entry.addresses ??= new Set(entry.listed?.addresses);
  return entry.addresses;
}

function listed({ id, startedAt, last, addresses, count, tookMs }: Entry): HistoryEntry {
  const { address: _, tookMs: __, ...shared } = last;
  return packedEntry({ ...shared, id, startedAt, count, addresses: [...(addresses ?? [])], tookMs });
}

function belongsTo(entry: Entry, change: AddressChange): boolean {
  const { startedAt, last } = entry;
  return (
    Math.abs(change.at - last.at) <= togetherMs &&
    change.at - startedAt <= entryMaxMs &&
    last.kind === change.kind &&
    last.protocol === change.protocol &&
    last.from === change.from &&
    last.to === change.to &&
    last.why.code === change.why.code &&
    // A second change of the same address starts a new entry.
    !unpacked(entry).has(change.address)
  );
}
