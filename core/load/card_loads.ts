/*
 * Tells from a card's byte counters whether it is busy. The card's speed is no help, because a virtual machine reports none, and the
 * narrow link may be further away. A card is therefore busy as soon as its traffic could fill the slowest link in use today.
 */
import type { SteadyMs } from "#core/time/mod.ts";

/** This is half of the rate of the slowest Ethernet, and far more than the traffic of an idle node. */
const busyBitsPerSecond = 5_000_000;
/** A card stays busy for this long, so that the pauses of TCP and of bursts do not count. */
const staysBusyMs = 3_000;
/** Rates count as equal unless one is this much higher, because each reported change costs a write to the API server. */
const largeChange = 1.25;

export interface CardBytes {
  readonly received: number;
  readonly sent: number;
}

/** The traffic of a busy card. */
export interface CardLoad {
  readonly receivedBitsPerSecond: number;
  readonly sentBitsPerSecond: number;
}

export function isBusyRate(bitsPerSecond: number): boolean {
  return bitsPerSecond >= busyBitsPerSecond;
}

/** A rate that is far from busy is similar to any other such rate. */
export function isSimilarRate(a: number, b: number): boolean {
  return Math.max(a, b) <= Math.max(largeChange * Math.min(a, b), busyBitsPerSecond / 10);
}

/** The loads of a node's cards, from successive readings of their counters. */
export class CardLoads {
  readAt: SteadyMs = -Infinity;
  #bytes: ReadonlyMap<string, CardBytes> = new Map();
  readonly #busy = new Map<string, { load: CardLoad; at: SteadyMs }>();

  /** Takes the counters of all cards. */
  update(bytes: ReadonlyMap<string, CardBytes>, now: SteadyMs): void {
    const elapsedMs = now - this.readAt;
    if (elapsedMs <= 0) return;
    for (const [card, { received, sent }] of bytes) {
      const before = this.#bytes.get(card) ?? { received, sent };
      // The counters begin again if the card is replaced.
      const rateOf = (count: number): number => Math.round((Math.max(0, count) * 8_000) / elapsedMs);
      const load = {
        receivedBitsPerSecond: rateOf(received - before.received),
        sentBitsPerSecond: rateOf(sent - before.sent),
      };
      if (isBusyRate(Math.max(load.receivedBitsPerSecond, load.sentBitsPerSecond)))
        this.#busy.set(card, { load, at: now });
    }
    for (const [card, { at }] of this.#busy) if (now - at > staysBusyMs) this.#busy.delete(card);
    this.#bytes = bytes;
    this.readAt = now;
  }

  /** Returns the card's last load, unless the card has been quiet for a few seconds. */
  of(card: string): CardLoad | undefined {
    return this.#busy.get(card)?.load;
  }

  /** Whether the card has received much traffic between the last two readings. */
  isReceiving(card: string): boolean {
    const busy = this.#busy.get(card);
    return busy?.at === this.readAt && isBusyRate(busy.load.receivedBitsPerSecond);
  }
}
