/* Sums up one reading of a node's traffic counters, so that a page need not look at each of the node's addresses. */
import type { Instant } from "./shapes/mod.ts";

const busiestKept = 3;

export interface Rates {
  readonly receivedBitsPerSecond: number;
  readonly sentBitsPerSecond: number;
}

export interface NodeRates extends Rates {
  /** The addresses with the highest rates, the busiest first. */
  readonly busiest: readonly (Rates & { readonly address: string })[];
}

/** The bytes of one address between two readings. */
export interface CountedBytes {
  readonly address: string;
  readonly received: number;
  readonly sent: number;
  /** Whether the bytes may be those of a Service that has given the address up. They then count only for the node. */
  readonly isReleased: boolean;
}

/** A link carries both directions independently, so the busier one decides how full it is. */
export function busierRate({ receivedBitsPerSecond, sentBitsPerSecond }: Rates): number {
  return Math.max(receivedBitsPerSecond, sentBitsPerSecond);
}

export function nodeRates(counted: readonly CountedBytes[], from: Instant, to: Instant): NodeRates {
  const ratesOf = (received: number, sent: number): Rates => ({
    receivedBitsPerSecond: Math.round((received * 8_000) / (to - from)),
    sentBitsPerSecond: Math.round((sent * 8_000) / (to - from)),
  });
  const allReceived = counted.reduce((sum, { received }) => sum + received, 0);
  const allSent = counted.reduce((sum, { sent }) => sum + sent, 0);
  const busiest = counted
    .filter(({ isReleased }) => !isReleased)
    .map(({ address, received, sent }) => ({ address, ...ratesOf(received, sent) }))
    .sort((a, b) => busierRate(b) - busierRate(a))
    .slice(0, busiestKept);
  return { ...ratesOf(allReceived, allSent), busiest };
}

/** Removes an address from the busiest ones. The node's own rates stay as they are. */
export function withoutAddress(rates: NodeRates, released: string): NodeRates {
  return { ...rates, busiest: rates.busiest.filter(({ address }) => address !== released) };
}
