/*
 * A node that falls silent is mostly back within seconds, and after its return the speakers need a moment to agree. What
 * cannot be undone waits for that: a reset, the end of a UDP flow, a call from the wrong source address.
 */
import { isEqual, type NodeFacts } from "#core/cluster/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";

export class Settling {
  /** `--reset-delay` after the last change. */
  untilMs: SteadyMs = -Infinity;
  #isCutOff = false;
  #known: unknown;

  constructor(private readonly delayMs: number) {}

  /** A node that is cut off cannot tell whether the others are gone, so it waits until it hears them again. */
  isSettled(now: SteadyMs): boolean {
    return this.delayMs === 0 || (!this.#isCutOff && now >= this.untilMs);
  }

  /** The time begins again if a node has gone or come, or a path between two. */
  update(nodes: readonly NodeFacts[], dead: ReadonlySet<string>, isCutOff: boolean, now: SteadyMs): void {
    const living = nodes.flatMap(({ name, hasSpeaker, facts }) =>
      hasSpeaker ? [name, facts?.blockedPaths] : [],
    );
    const known = [living, [...dead], isCutOff];
    if (isEqual(known, this.#known)) return;
    this.#known = known;
    this.#isCutOff = isCutOff;
    this.untilMs = now + this.delayMs;
  }
}
