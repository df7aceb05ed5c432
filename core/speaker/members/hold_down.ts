/*
 * The speaker's part that runs the hold-down: the time after a node has left or joined, or a path between nodes has changed,
 * in which the speaker does not yet act on the change. It lasts for `--reset-delay`.
 *
 * An unreachable node is usually back within seconds, and after its return the speakers need a moment to agree. Whatever
 * cannot be undone therefore waits for the end of the hold-down: a TCP reset, the end of a UDP flow, or an outgoing
 * connection from another source address.
 */

import { isEqual } from "#core/equal/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { type Inputs, optionalPart, type ViewOf } from "../part.ts";
import type { ProvidedValues } from "../values.ts";

/**
 * Each change restarts the hold-down. So that a flapping path cannot prolong it forever, a series of path changes does
 * so for at most this many reset delays. A new series begins when the paths have been stable for as long, or after a
 * node has left or joined.
 *
 * Changes of nodes have no such limit. Otherwise every short outage of a flapping node would break its connections.
 */
const pathDelaysMax = 3;

const inputs = {
  needs: ["nodeFacts", "blockedPaths", "deadNodes", "isIsolated", "members"],
} as const satisfies Inputs;
type HoldDownView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "hold-down". core/speaker/part.ts explains parts and their inputs. */
export const holdDownPart = optionalPart({
  inputs,
  provides: { isHoldDownOver: true, holdDownUntilMs: -Infinity },
  from: "joining",
  isEnabled: ({ netAdmin }) => Boolean(netAdmin?.resetDelayMs),
  create: ({ settings }) => new HoldDown(settings.netAdmin?.resetDelayMs ?? 0),
});

class HoldDown {
  /** The end of the hold-down. */
  #untilMs: SteadyMs = -Infinity;
  #isOver = true;
  #isIsolated = false;
  #nodes: unknown;
  #paths: unknown;
  #pathsChangedAt: SteadyMs = -Infinity;
  /** The time beyond which the current series of path changes cannot prolong the hold-down. */
  #ceilingAt: SteadyMs = -Infinity;

  constructor(private readonly delayMs: number) {}

  results(): Pick<ProvidedValues, "isHoldDownOver" | "holdDownUntilMs"> {
    return { isHoldDownOver: this.#isOver && !this.#isIsolated, holdDownUntilMs: this.#untilMs };
  }

  nextDeadline(): SteadyMs {
    return this.#isOver ? Infinity : this.#untilMs;
  }

  decide({ nodeFacts, blockedPaths, deadNodes, isIsolated, members, now }: HoldDownView): void {
    const { delayMs } = this;
    // An isolated node cannot tell whether the others are gone, so it waits until it hears them again.
    this.#isIsolated = isIsolated && members.list().length > 0;
    const living = nodeFacts.filter(({ hasSpeaker }) => hasSpeaker);
    const nodes = [living.map(({ name }) => name), deadNodes, this.#isIsolated];
    const paths = [living.map(({ facts }) => facts?.blockedPaths), blockedPaths];
    if (!isEqual(nodes, this.#nodes)) {
      this.#untilMs = now.steadyMs + delayMs;
      this.#pathsChangedAt = -Infinity;
    } else if (!isEqual(paths, this.#paths)) this.#pathChanged(delayMs, now.steadyMs);
    this.#nodes = nodes;
    this.#paths = paths;
    this.#isOver = now.steadyMs >= this.#untilMs;
  }

  #pathChanged(delayMs: number, now: SteadyMs): void {
    const ceilingMs = pathDelaysMax * delayMs;
    if (now - this.#pathsChangedAt >= ceilingMs) this.#ceilingAt = now + ceilingMs;
    this.#pathsChangedAt = now;
    if (now < this.#ceilingAt) this.#untilMs = Math.min(now + delayMs, this.#ceilingAt);
  }
}
