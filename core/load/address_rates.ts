/* Finds the addresses that cause a card's load, from the counters that a speaker with NET_ADMIN keeps for each address. */
import type { AddressTraffic } from "#core/cluster/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { CardLoad } from "./card_loads.ts";

/**
 * The quiet addresses together have at most this share of the card's traffic. The counters see only the packets that get through.
 * If ten times the link's rate is offered, the quiet addresses therefore still fill only half of the next link.
 */
const quietShare = 0.05;

export interface AddressLoad {
  readonly address: string;
  /** The traffic in the busier direction. */
  readonly bitsPerSecond: number;
}

/** The rate of each address, from successive readings of the counters. */
export class AddressRates {
  /** The addresses that have had traffic between the last two readings, the busiest first. It is undefined before the second. */
  current: readonly AddressLoad[] | undefined;
  /** The highest rate of each address so far, so that an address whose load pauses does not count as quiet. */
  readonly peaks = new Map<string, number>();
  #last: { counters: ReadonlyMap<string, AddressTraffic>; at: SteadyMs } | undefined;

  update(traffic: readonly AddressTraffic[], now: SteadyMs): void {
    const last = this.#last;
    if (last && now <= last.at) return;
    this.#last = { counters: new Map(traffic.map((each) => [each.address, each])), at: now };
    if (!last) return;
    this.current = traffic
      .map((each) => {
        const bytes = bytesSince(last.counters.get(each.address), each);
        return { address: each.address, bitsPerSecond: Math.round((bytes * 8_000) / (now - last.at)) };
      })
      .filter(({ bitsPerSecond }) => bitsPerSecond > 0)
      .sort((a, b) => b.bitsPerSecond - a.bitsPerSecond);
    for (const { address, bitsPerSecond } of this.current)
      this.peaks.set(address, Math.max(bitsPerSecond, this.peaks.get(address) ?? 0));
  }
}

/** Counters begin again when their table is replaced. */
function bytesSince(
  before: AddressTraffic | undefined,
  { bytesReceived, bytesSent }: AddressTraffic,
): number {
  if (!before || before.bytesReceived > bytesReceived || before.bytesSent > bytesSent)
    return Math.max(bytesReceived, bytesSent);
  return Math.max(bytesReceived - before.bytesReceived, bytesSent - before.bytesSent);
}

/** Returns the fewest addresses without which the others are quiet, the busiest first. It is empty if other traffic fills the link. */
export function addressesWithLoad(rates: Iterable<AddressLoad>, load: CardLoad): AddressLoad[] {
  let quietLeft = quietShare * Math.max(load.receivedBitsPerSecond, load.sentBitsPerSecond);
  const busy: AddressLoad[] = [];
  for (const each of [...rates].sort((a, b) => a.bitsPerSecond - b.bitsPerSecond)) {
    quietLeft -= each.bitsPerSecond;
    if (quietLeft < 0) busy.push(each);
  }
  return busy.reverse();
}
