/*
 * The speaker's part that runs the hold-down: the time after a node has left or joined, or a path between nodes has changed,
 * in which the speaker does not yet act on the change. It lasts for `--reset-delay`.
 *
 * An unreachable node is usually back within seconds, and after its return the speakers need a moment to agree. Whatever
 * cannot be undone therefore waits for the end of the hold-down: a TCP reset, the end of a UDP flow, or an outgoing
 * connection from another source address.
 *
 * The time alone does not end a hold-down, because a speaker that is late may not know yet that the node is back. The kernel must
 * have the current rules, no speaker may have been late, and the worker thread must confirm that this part knows of every change
 * (speaker/data_plane/reset_hold.ts).
 */

import { isEqual } from "#core/equal/mod.ts";
import { holdRenewedEveryMs, resetHoldMaxMs, type SteadyMs } from "#core/time/mod.ts";
import { type Handlers, type Inputs, optionalPart, type ViewOf, type Yields } from "../part.ts";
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
  needs: ["nodeFacts", "blockedPaths", "deadNodes", "isIsolated", "members", "lateSpeakers"],
  consults: ["kernelAwaitedSince"],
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
  /** The end of the hold-down if no speaker is late. */
  #untilMs: SteadyMs = -Infinity;
  #isOver = true;
  #isIsolated = false;
  #nodes: unknown;
  #paths: unknown;
  #pathsChangedAt: SteadyMs = -Infinity;
  /** The time beyond which the current series of path changes cannot prolong the hold-down. */
  #ceilingAt: SteadyMs = -Infinity;
  #worker = { changes: 0, isHeld: false, isLate: false };
  /** When this or another speaker was last known to be late. */
  #lateAt: SteadyMs = -Infinity;
  #renewAt: SteadyMs = -Infinity;
  #decideAt: SteadyMs = Infinity;

  constructor(private readonly delayMs: number) {}

  readonly handles: Handlers = {
    "reset-hold": (hold, { now }) => {
      this.#worker = hold;
      if (hold.isLate) this.#lateAt = now.steadyMs;
      this.#decideAt = now.steadyMs;
    },
  };

  results(): Pick<ProvidedValues, "isHoldDownOver" | "holdDownUntilMs"> {
    return { isHoldDownOver: this.#isOver && !this.#isIsolated, holdDownUntilMs: this.#untilMs };
  }

  nextDeadline(): SteadyMs {
    return this.#decideAt;
  }

  *decide(view: HoldDownView): Yields {
    const now = view.now.steadyMs;
    this.#followChanges(view);
    const { isHeld } = this.#worker;
    const isTimeOver = now >= this.#untilMs;
    this.#isOver = isTimeOver && (this.#isOver || !isHeld);
    if (isTimeOver && !isHeld) {
      this.#decideAt = Infinity;
      return;
    }
    if (now >= this.#renewAt) yield* this.#renewOrRelease(view);
    this.#decideAt = this.#renewAt;
  }

  /** While the kernel is behind, the worker gets neither command, and soon tells the other speakers that this one is late. */
  *#renewOrRelease({ kernelAwaitedSince, now: { steadyMs: now } }: HoldDownView): Yields {
    const { changes, isLate } = this.#worker;
    const afterLateness = Math.min(this.#lateAt + this.delayMs, this.#untilMs + resetHoldMaxMs);
    const endsAt = Math.max(this.#untilMs, afterLateness);
    this.#renewAt = Math.min(now + holdRenewedEveryMs, now < endsAt ? endsAt : Infinity);
    if (now >= kernelAwaitedSince + holdRenewedEveryMs) return;
    yield now < endsAt || isLate ? { do: "hold-resets" } : { do: "release-resets", changes };
  }

  #followChanges(view: HoldDownView): void {
    const { nodeFacts, blockedPaths, deadNodes, isIsolated, members, lateSpeakers, now } = view;
    const { delayMs } = this;
    // An isolated node cannot tell whether the others are gone, so it waits until it hears them again.
    this.#isIsolated = isIsolated && members.list().length > 0;
    const living = nodeFacts.filter(({ hasSpeaker }) => hasSpeaker);
    // A node may fail and return between two decisions, which only the worker's count shows.
    const nodes = [living.map(({ name }) => name), deadNodes, this.#isIsolated, this.#worker.changes];
    const paths = [living.map(({ facts }) => facts?.blockedPaths), blockedPaths];
    if (!isEqual(nodes, this.#nodes)) {
      this.#untilMs = now.steadyMs + delayMs;
      this.#pathsChangedAt = -Infinity;
    } else if (!isEqual(paths, this.#paths)) this.#pathChanged(delayMs, now.steadyMs);
    this.#nodes = nodes;
    this.#paths = paths;
    if (living.some(({ name }) => lateSpeakers.includes(name))) this.#lateAt = now.steadyMs;
  }

  #pathChanged(delayMs: number, now: SteadyMs): void {
    const ceilingMs = pathDelaysMax * delayMs;
    if (now - this.#pathsChangedAt >= ceilingMs) this.#ceilingAt = now + ceilingMs;
    this.#pathsChangedAt = now;
    if (now < this.#ceilingAt) this.#untilMs = Math.min(now + delayMs, this.#ceilingAt);
  }
}
