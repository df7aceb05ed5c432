import type { TimeSource } from "#clock/mod.ts";
import { conflictIntervalMs, type Owned, type OwnedTable } from "#core/l2/mod.ts";
import type { Family, Mac } from "#core/net/mod.ts";
import { RateLimit } from "#core/rate/mod.ts";
import type { AddressCounters, DataPlaneEvent } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";

/** The minimum time between two reports of an address's counters. */
const countersIntervalMs = 500;
/** Nobody waits for the count of gratuitous frames, so with thousands of addresses one report covers a whole burst. */
const gratuitousIntervalPerAddressMs = 4;
const gratuitousIntervalMaxMs = 10_000;
/** Counters are sent in pieces, so that requests are answered in between. */
const countersAtOnce = 32;
const pieceIntervalMs = 2;

/**
 * The limit of conflicting hosts that are reported for one address in an interval. One host can send from any number of
 * MACs.
 */
const rivalsMax = 8;
const rivalsLimit = { capacity: rivalsMax, refillMs: conflictIntervalMs / rivalsMax };

interface Place {
  readonly index: number;
  readonly name: string;
  readonly mac: Mac;
}

/**
 * Reports to the main thread what happens to the addresses that this node answers ARP and NDP for: announcements, conflicts
 * and counters. Each event is reported once, and counters at most twice a second.
 */
export class Layer2Reports {
  readonly #conflicts = new RateLimit({ capacity: 1, refillMs: conflictIntervalMs, keysMax: 1_024 });
  readonly #rivals = new WeakMap<Owned, RateLimit>();
  /** Where each address was announced. */
  readonly #announcedOn = new Map<Owned, readonly Place[]>();
  readonly #counted = new Set<Owned>();
  #hasRequests = false;
  #pending: Owned[] = [];
  #startedAt: SteadyMs = -Infinity;
  #pieceAt: SteadyMs = -Infinity;

  constructor(
    private readonly clock: TimeSource,
    private readonly report: (report: DataPlaneEvent) => void,
  ) {}

  /** Notes that a counter of the address has changed. */
  counted(entry: Owned, frames: "requests" | "gratuitous" = "requests"): void {
    this.#counted.add(entry);
    this.#hasRequests ||= frames === "requests";
  }

  /**
   * Reports the first announcement on each interface and MAC, with all interfaces so far. Returns true for the very first
   * one.
   */
  announced(entry: Owned, port: { index: number; name: string; macText: Mac }): boolean {
    const before = this.#announcedOn.get(entry) ?? [];
    for (const { index, mac } of before) if (index === port.index && mac === port.macText) return false;
    const at = before.findIndex(({ index }) => index === port.index);
    const place = { index: port.index, name: port.name, mac: port.macText };
    const places = at === -1 ? [...before, place] : before.with(at, place);
    this.#announcedOn.set(entry, places);
    this.report({
      type: "announced",
      address: entry.address,
      interfaces: places.map(({ name, mac }) => ({ name, mac })),
      at: this.clock.now(),
    });
    return before.length === 0;
  }

  /** Whether a gratuitous frame was sent since the address was taken. */
  isAnnounced(entry: Owned): boolean {
    return (this.#announcedOn.get(entry)?.length ?? 0) > 0;
  }

  isAnnouncedOn(entry: Owned, port: { index: number }): boolean {
    return this.#announcedOn.get(entry)?.some(({ index }) => index === port.index) ?? false;
  }

  /** Reports that another host uses the address. */
  conflict(
    entry: Owned,
    mac: Mac,
    on: { name: string; macText: Mac },
    phase: "probe" | "owned",
    now: SteadyMs,
  ): void {
    if (!this.#conflicts.admit(now, `${entry.address} ${mac} ${on.name}`)) return;
    const rivals = this.#rivals.getOrInsertComputed(entry, () => new RateLimit(rivalsLimit));
    if (!rivals.admit(now)) return;
    this.report({
      type: "conflict",
      address: entry.address,
      mac,
      ownMac: on.macText,
      interface: on.name,
      phase,
      at: this.clock.now(),
    });
  }

  /** Reports that the address is not answered for now. */
  silenced(entry: Owned): void {
    if (!this.#announcedOn.delete(entry)) return;
    this.report({ type: "announced", address: entry.address, interfaces: [], at: this.clock.now() });
  }

  /** The next announcement of the address is reported again. */
  forget(entry: Owned): void {
    this.#announcedOn.delete(entry);
  }

  /** The interface no longer serves the family. */
  forgetInterface(index: number, family: Family): void {
    for (const [entry, places] of this.#announcedOn)
      if (entry.family === family)
        this.#announcedOn.set(
          entry,
          places.filter((place) => place.index !== index),
        );
  }

  nextDeadline(): SteadyMs {
    if (this.#pending.length > 0) return this.#pieceAt;
    if (this.#counted.size === 0) return Infinity;
    const waitMs = this.#hasRequests ? 0 : this.#announcedOn.size * gratuitousIntervalPerAddressMs;
    return this.#startedAt + Math.max(countersIntervalMs, Math.min(gratuitousIntervalMaxMs, waitMs));
  }

  tick(owned: OwnedTable, now: SteadyMs): void {
    if (this.nextDeadline() > now) return;
    if (this.#pending.length === 0) {
      this.#pending = [...this.#counted];
      this.#counted.clear();
      this.#hasRequests = false;
      this.#startedAt = now;
    }
    // An address that was given up has no counters, and one that was taken again has new ones.
    const piece = this.#pending
      .splice(-countersAtOnce)
      .filter((entry) => owned.findBytes(entry.bytes) === entry);
    this.#pieceAt = now + pieceIntervalMs;
    if (piece.length > 0) this.report({ type: "counters", addresses: piece.map(counters) });
  }
}

function counters({ address, requests, responses, gratuitous, gratuitousAt }: Owned): AddressCounters {
  return {
    address,
    requests,
    responses,
    gratuitous,
    gratuitousAt,
  };
}
