/* Finds the addresses that cause a card's load, from the counters that a speaker with NET_ADMIN keeps for each address. */
import type { AddressTraffic } from "#core/cluster/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { type CardLoad, quietBitsPerSecond, rateOf } from "./card_loads.ts";

/**
 * The quiet addresses together have at most this share of the card's traffic. The counters see only the packets that get through.
 * If ten times the link's rate is offered, the quiet addresses therefore still fill only half of the next link.
 */
const quietShare = 0.05;
/** An address whose load pauses for less than this time does not count as quiet. */
const rememberedMs = 60_000;

export interface AddressLoad {
  readonly address: string;
  /** The traffic in the busier direction. */
  readonly bitsPerSecond: number;
}

/** The rate of each address, from successive readings of the counters. */
export class AddressRates {
  /** The rates between each two recent readings, the oldest first. */
  #recent: { rates: readonly AddressLoad[]; from: SteadyMs; at: SteadyMs }[] = [];
  #last: { counters: ReadonlyMap<string, AddressTraffic>; at: SteadyMs } | undefined;

  /** The addresses that have had traffic between the last two readings, unless the first of them is older than `since`. */
  current(since: SteadyMs): readonly AddressLoad[] | undefined {
    const last = this.#recent.at(-1);
    return last && last.from >= since ? last.rates : undefined;
  }

  /** The highest recent rate of each address. */
  peaks(): AddressLoad[] {
    const peaks = new Map<string, number>();
    for (const { address, bitsPerSecond } of this.#recent.flatMap(({ rates }) => rates))
      peaks.set(address, Math.max(bitsPerSecond, peaks.get(address) ?? 0));
    return Array.from(peaks, ([address, bitsPerSecond]) => ({ address, bitsPerSecond }));
  }

  update(traffic: readonly AddressTraffic[], now: SteadyMs): void {
    const last = this.#last;
    if (last && now <= last.at) return;
    this.#last = { counters: new Map(traffic.map((each) => [each.address, each])), at: now };
    if (!last) return;
    const rates = traffic
      .map((each) => {
        const bytes = bytesSince(last.counters.get(each.address), each);
        return { address: each.address, bitsPerSecond: Math.round((bytes * 8_000) / (now - last.at)) };
      })
      .filter(({ bitsPerSecond }) => bitsPerSecond > 0);
    this.#recent = [
      ...this.#recent.filter(({ at }) => at > now - rememberedMs),
      { rates, from: last.at, at: now },
    ];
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

/** Returns the fewest addresses without which the others are quiet, the busiest first. It is empty if the card has only other traffic. */
export function addressesWithLoad(rates: Iterable<AddressLoad>, load: CardLoad | undefined): AddressLoad[] {
  let quietLeft = Math.max(quietShare * rateOf(load), quietBitsPerSecond);
  const busy: AddressLoad[] = [];
  for (const each of [...rates].sort((a, b) => a.bitsPerSecond - b.bitsPerSecond)) {
    quietLeft -= each.bitsPerSecond;
    if (quietLeft < 0) busy.push(each);
  }
  return busy.reverse();
}
