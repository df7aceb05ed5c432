/*
 * A node that falls silent is mostly back within seconds, and after its return the speakers need a moment to agree. What
 * cannot be undone waits for that: a reset, the end of a UDP flow, a call from the wrong source address.
 */

import { isEqual } from "#core/equal/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { type Inputs, optionalPart, type ViewOf } from "../part.ts";
import type { ProvidedValues } from "../values.ts";

/**
 * Paths that keep changing make the cluster wait for this many reset delays at most. They count again after they have been
 * stable for as long. A node has no such ceiling: each of its short faults would cut its connections.
 */
const pathDelaysMax = 3;

const inputs = {
  needs: ["nodeFacts", "blockedPaths", "deadNodes", "isCutOff", "members"],
} as const satisfies Inputs;
type HoldDownView = ViewOf<typeof inputs>;

export const holdDownPart = optionalPart({
  inputs,
  provides: { isSettled: true, settlingUntilMs: -Infinity },
  from: "joining",
  isEnabled: ({ netAdmin }) => Boolean(netAdmin?.resetDelayMs),
  create: ({ settings }) => new Settling(settings.netAdmin?.resetDelayMs ?? 0),
});

class Settling {
  /** `--reset-delay` after a node has last gone or come, or a path between two. */
  #untilMs: SteadyMs = -Infinity;
  #isSettled = true;
  #isCutOff = false;
  #nodes: unknown;
  #paths: unknown;
  #pathsChangedAt: SteadyMs = -Infinity;
  #ceilingAt: SteadyMs = -Infinity;

  constructor(private readonly delayMs: number) {}

  results(): Pick<ProvidedValues, "isSettled" | "settlingUntilMs"> {
    return { isSettled: this.#isSettled && !this.#isCutOff, settlingUntilMs: this.#untilMs };
  }

  nextDeadline(): SteadyMs {
    return this.#isSettled ? Infinity : this.#untilMs;
  }

  decide({ nodeFacts, blockedPaths, deadNodes, isCutOff, members, now }: HoldDownView): void {
    const { delayMs } = this;
    // Such a node cannot tell whether the others are gone, so it waits until it hears them again.
    this.#isCutOff = isCutOff && members.list().length > 0;
    const living = nodeFacts.filter(({ hasSpeaker }) => hasSpeaker);
    const nodes = [living.map(({ name }) => name), deadNodes, this.#isCutOff];
    const paths = [living.map(({ facts }) => facts?.blockedPaths), blockedPaths];
    if (!isEqual(nodes, this.#nodes)) {
      this.#untilMs = now.steadyMs + delayMs;
      this.#pathsChangedAt = -Infinity;
    } else if (!isEqual(paths, this.#paths)) this.#pathChanged(delayMs, now.steadyMs);
    this.#nodes = nodes;
    this.#paths = paths;
    this.#isSettled = now.steadyMs >= this.#untilMs;
  }

  #pathChanged(delayMs: number, now: SteadyMs): void {
    const ceilingMs = pathDelaysMax * delayMs;
    if (now - this.#pathsChangedAt >= ceilingMs) this.#ceilingAt = now + ceilingMs;
    this.#pathsChangedAt = now;
    if (now < this.#ceilingAt) this.#untilMs = Math.min(now + delayMs, this.#ceilingAt);
  }
}
