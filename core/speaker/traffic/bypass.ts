import type { SteadyMs } from "#core/time/mod.ts";

/** How long answers must arrive uncounted before the rules count as bypassed. The rules get a new address much sooner. */
export const bypassedAfterMs = 25_000;

/**
 * Detects a service proxy that takes the Services' packets before nftables sees them, as those in eBPF or Open vSwitch
 * do. With such a proxy, the delivery check (a test SYN to a Service) gets answers through this node, while the
 * speaker's nftables rules count none of its SYNs.
 */
export class Bypass {
  isBypassed = false;
  #count: number | undefined;
  #answers = 0;
  /** The times of the first and the last reading at which the answers had increased, but the count had not. */
  #firstAt: SteadyMs = Infinity;
  #lastAt: SteadyMs = -Infinity;

  /**
   * Takes a reading: `count` is the number of SYNs that the rules have seen, and `answers` the number of answered
   * checks. The count starts at 0 again when the tables are repaired. It may be older than the answers, so the next
   * reading decides.
   */
  counted(count: number, answers: number, now: SteadyMs): void {
    if (count > (this.#count ?? 0)) this.isBypassed = false;
    if (count !== this.#count) this.#firstAt = Infinity;
    this.isBypassed ||= this.#lastAt - this.#firstAt >= bypassedAfterMs;
    if (answers > this.#answers) {
      this.#firstAt = Math.min(this.#firstAt, now);
      this.#lastAt = now;
    }
    this.#count = count;
    this.#answers = answers;
  }
}
