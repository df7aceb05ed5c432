import type { Mac } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Owned } from "./owned.ts";

/** Another host that uses an address, or probes for it. */
export interface Rival {
  readonly entry: Owned;
  readonly mac: Mac;
  /** True for a unicast answer to this node. */
  readonly isAnswer?: boolean;
  readonly isProbe?: boolean;
}

/** Two speakers learn of a planned move within this time of each other, also on busy machines. */
const patienceMs = 1_000;
/** The old announcer may still answer requests for this long after a takeover. */
const takeoverMs = 2_000;

interface Dispute<Port> {
  rival: Rival;
  port: Port;
  dueAt: SteadyMs;
}

/**
 * Delays conflicts by a second: in a planned move, frames of the new announcer may arrive before this node learns that
 * the address moved.
 */
export class Disputes<Port> {
  /** Ordered by time, because all wait equally long. */
  readonly #open = new Map<Owned, Dispute<Port>>();

  add(rival: Rival, port: Port, now: SteadyMs): void {
    const { entry } = rival;
    if (rival.isAnswer && now - entry.takenAt < takeoverMs) return;
    if (!this.#open.has(entry)) this.#open.set(entry, { rival, port, dueAt: now + patienceMs });
  }

  /** True if another host has claimed the address within the last second. */
  has(entry: Owned): boolean {
    return this.#open.has(entry);
  }

  nextDeadline(): SteadyMs {
    if (this.#open.size > 0) for (const { dueAt } of this.#open.values()) return dueAt;
    return Infinity;
  }

  takeDue(now: SteadyMs): { rival: Rival; port: Port }[] {
    const due: Dispute<Port>[] = [];
    for (const dispute of this.#open.values()) {
      if (dispute.dueAt > now) break;
      due.push(dispute);
    }
    for (const { rival } of due) this.#open.delete(rival.entry);
    return due;
  }
}
