/*
 * A node that falls silent is mostly back within seconds, and after its return the speakers need a moment to agree. What
 * cannot be undone waits for that: a reset, the end of a UDP flow, a call from the wrong source address.
 */

import { isEqual } from "#core/equal/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Part, Results, View } from "../part.ts";

export class Settling implements Part {
  readonly from = "joining";
  /** `--reset-delay` after a node has last gone or come, or a path between two. */
  #untilMs: SteadyMs = -Infinity;
  #isSettled = true;
  #isCutOff = false;
  #known: unknown;

  results(): Partial<Results> {
    return { isSettled: this.#isSettled && !this.#isCutOff, settlingUntilMs: this.#untilMs };
  }

  nextDeadline(): SteadyMs {
    return this.#isSettled ? Infinity : this.#untilMs;
  }

  decide({ nodeFacts, blockedPaths, deadNodes, isCutOff, members, settings, now }: View): void {
    const delayMs = settings.netAdmin?.resetDelayMs;
    if (!delayMs) return;
    // Such a node cannot tell whether the others are gone, so it waits until it hears them again.
    this.#isCutOff = isCutOff && members.list().length > 0;
    const living = nodeFacts.flatMap(({ name, hasSpeaker, facts }) =>
      hasSpeaker ? [name, facts?.blockedPaths] : [],
    );
    const known = [living, blockedPaths, deadNodes, this.#isCutOff];
    if (!isEqual(known, this.#known)) this.#untilMs = now.steadyMs + delayMs;
    this.#known = known;
    this.#isSettled = now.steadyMs >= this.#untilMs;
  }
}
