import { assert } from "#core/bytes/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";

/** The limit of the awareness level, which equals memberlist's AwarenessMaxMultiplier. */
const levelMax = 8;
const recoveryMs = 1_000;

/**
 * This node's local health, as in memberlist's Lifeguard extension, where 0 is healthy. The level rises when the node's
 * timers run late, and when a veto shows that it has missed heartbeats for more than two intervals. It falls by one for each
 * second without either. The higher the level, the longer this node waits before it suspects others.
 */
export class Awareness {
  level = 0;
  #betterAt: SteadyMs = Infinity;

  worse(now: SteadyMs): void {
    this.level = Math.min(this.level + 1, levelMax);
    this.#betterAt = now + recoveryMs;
  }

  tick(now: SteadyMs): void {
    if (now < this.#betterAt) return;
    assert(this.level > 0, "only a node that is unhealthy gets better");
    this.level--;
    this.#betterAt = this.level > 0 ? now + recoveryMs : Infinity;
  }

  /** Returns the extra time before a member is suspected, which is two intervals at most. */
  extraTimeoutMs(intervalMs: number): number {
    return (this.level * intervalMs) / 4;
  }
}
