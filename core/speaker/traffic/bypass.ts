import type { SteadyMs } from "#core/time/mod.ts";

/** The rules get a new address long before. */
export const bypassedAfterMs = 25_000;

/**
 * Whether a proxy takes the Services' packets before nftables does, as those in eBPF or Open vSwitch do: then the
 * delivery check gets answers through this node, while the rules count none of its SYNs.
 */
export class Bypass {
  isBypassed = false;
  #count: number | undefined;
  #answers = 0;
  /** The first and the last reading with more answers, and the same count. */
  #firstAt: SteadyMs = Infinity;
  #lastAt: SteadyMs = -Infinity;

  /** The count starts at 0 again when the tables are repaired. It may be older than the answers, so the next reading decides. */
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
