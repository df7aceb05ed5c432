import type { SteadyMs } from "#core/time/mod.ts";

/** How long answers must arrive uncounted before the rules count as bypassed. The rules get a new address much sooner. */
export const bypassedAfterMs = 25_000;

interface Reading {
  /** The number of SYNs that the rules have seen. It starts at 0 again when the tables are repaired or removed. */
  readonly count: number;
  /** The number of answered checks. */
  readonly answers: number;
  /** How often the speaker has removed a table that holds the counter. */
  readonly removedTables: number;
}

/**
 * Detects a service proxy that takes the Services' packets before nftables sees them, as those in eBPF or Open vSwitch
 * do. With such a proxy, the delivery check (a test SYN to a Service) gets answers through this node, while the
 * speaker's nftables rules count none of its SYNs.
 */
export class Bypass {
  isBypassed = false;
  #previous: Reading = { count: 0, answers: 0, removedTables: 0 };
  /** The times of the first and the last reading at which the answers had increased, but the count had not. */
  #firstAt: SteadyMs = Infinity;
  #lastAt: SteadyMs = -Infinity;

  /** Takes a reading. Its count may be older than its answers, so the next reading decides. */
  counted(reading: Reading, now: SteadyMs): void {
    const previous = this.#previous;
    this.#previous = reading;
    // A removed table may have counted the SYNs of the new answers, so this reading is no evidence.
    const hasLostCounter = reading.removedTables !== previous.removedTables;
    if (reading.count > previous.count) this.isBypassed = false;
    if (reading.count !== previous.count || hasLostCounter) this.#firstAt = Infinity;
    this.isBypassed ||= this.#lastAt - this.#firstAt >= bypassedAfterMs;
    if (reading.answers > previous.answers && !hasLostCounter) {
      this.#firstAt = Math.min(this.#firstAt, now);
      this.#lastAt = now;
    }
  }
}
