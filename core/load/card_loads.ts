/* Tells from a card's counters how much traffic it carries, and whether it has errors. */
import type { SteadyMs } from "#core/time/mod.ts";

/** Traffic up to this rate fills no link on which a node can work, because the speaker and the kubelet need a part of it themselves. */
export const quietBitsPerSecond = 500_000;
/** A card stays busy for this long, so that the pauses of TCP and of bursts do not count. */
const staysBusyMs = 3_000;
/** An error counts for this long. */
const errorLastsMs = 30_000;
/** Rates count as equal unless one is this much higher, because each reported change costs a write to the API server. */
const largeChange = 1.25;

export interface CardCounters {
  readonly receivedBytes: number;
  readonly sentBytes: number;
  /** The frames that were damaged, or that the card failed to send. */
  readonly errors: number;
}

/** The traffic of a card that is not quiet. */
export interface CardLoad {
  readonly receivedBitsPerSecond: number;
  readonly sentBitsPerSecond: number;
}

/** The traffic in the busier direction. */
export function rateOf(load: CardLoad | undefined): number {
  return load ? Math.max(load.receivedBitsPerSecond, load.sentBitsPerSecond) : 0;
}

export function isMuchHigher(rate: number, than: number): boolean {
  return rate > Math.max(largeChange * than, quietBitsPerSecond);
}

export function isSimilarRate(a: number, b: number): boolean {
  return !isMuchHigher(a, b) && !isMuchHigher(b, a);
}

export function isSimilarLoad(a: CardLoad, b: CardLoad): boolean {
  return (
    isSimilarRate(a.receivedBitsPerSecond, b.receivedBitsPerSecond) &&
    isSimilarRate(a.sentBitsPerSecond, b.sentBitsPerSecond)
  );
}

/** The loads of a node's cards, from successive readings of their counters. */
export class CardLoads {
  readAt: SteadyMs = -Infinity;
  #counters: ReadonlyMap<string, CardCounters> = new Map();
  readonly #busy = new Map<string, { load: CardLoad; at: SteadyMs }>();
  readonly #errorAt = new Map<string, SteadyMs>();

  /** Takes the counters of all cards. */
  update(counters: ReadonlyMap<string, CardCounters>, now: SteadyMs): void {
    const elapsedMs = now - this.readAt;
    if (elapsedMs <= 0) return;
    for (const [card, current] of counters) {
      const before = this.#counters.get(card) ?? current;
      // The counters begin again if the card is replaced.
      const perSecond = (bytes: number): number => Math.round((Math.max(0, bytes) * 8_000) / elapsedMs);
      const load = {
        receivedBitsPerSecond: perSecond(current.receivedBytes - before.receivedBytes),
        sentBitsPerSecond: perSecond(current.sentBytes - before.sentBytes),
      };
      if (rateOf(load) > quietBitsPerSecond) this.#busy.set(card, { load, at: now });
      if (current.errors > before.errors) this.#errorAt.set(card, now);
    }
    for (const [card, { at }] of this.#busy) if (now - at > staysBusyMs) this.#busy.delete(card);
    for (const [card, at] of this.#errorAt) if (now - at > errorLastsMs) this.#errorAt.delete(card);
    this.#counters = counters;
    this.readAt = now;
  }

  /** Returns the card's last load, unless the card has been quiet for a few seconds. */
  of(card: string): CardLoad | undefined {
    return this.#busy.get(card)?.load;
  }

  hasErrors(card: string): boolean {
    return this.#errorAt.has(card);
  }

  /** Whether the card has received more than a quiet one between the last two readings. */
  isReceiving(card: string): boolean {
    const busy = this.#busy.get(card);
    return busy?.at === this.readAt && busy.load.receivedBitsPerSecond > quietBitsPerSecond;
  }
}
