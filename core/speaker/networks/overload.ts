/*
 * The part "overload" of the speaker. When the network check finds loss on a busy card, this part finds out which addresses cause
 * the traffic. It publishes them, so that only the other addresses leave the node (core/cluster/remedy_limits.ts), and reports the
 * overload. If it cannot tell, it publishes nothing, and no address moves.
 */
import { isOverloaded, type Overload, type SpeakerState } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import {
  type AddressLoad,
  AddressRates,
  addressesWithLoad,
  type CardLoad,
  isBusyRate,
  isSimilarRate,
} from "#core/load/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { log } from "../events.ts";
import { type Handlers, type Inputs, optionalPart, type ViewOf, type Yields } from "../part.ts";
import type { LoadedNetwork, ProvidedValues } from "../values.ts";

const reportedAddressesMax = 3;

const inputs = {
  needs: ["loadedNetworks"],
  consults: ["netAdmin", "bucketAddresses", "announcements", "nodeFacts"],
} as const satisfies Inputs;
type OverloadView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "overload". core/speaker/part.ts explains parts and their inputs. */
export const overloadPart = optionalPart({
  inputs,
  provides: { isSendingOverloaded: false },
  whenStopped: { actions: () => [{ do: "set-facts", facts: { busyAddresses: undefined } }] },
  create: () => new OverloadedCards(),
});

class OverloadedCards {
  /** The rates are measured only from the first loss on a busy card, so that they say nothing about an earlier time. */
  #rates: AddressRates | undefined;
  #busyAddresses: readonly string[] | undefined;
  #overloads: readonly Overload[] = [];
  #isSendingOverloaded = false;
  #decideAt: SteadyMs = Infinity;

  readonly handles: Handlers<OverloadView> = {
    "traffic-counted": ({ traffic }, { netAdmin, now }) => {
      // An eBPF proxy takes the packets before they are counted, so every address would look quiet.
      if (!this.#rates || netAdmin?.ebpfProxy) return;
      this.#rates.update(traffic, now.steadyMs);
      this.#decideAt = now.steadyMs;
    },
  };

  /** Whether the counters of the addresses should be read often. */
  get isMeasuring(): boolean {
    return this.#rates !== undefined;
  }

  results(): Pick<ProvidedValues, "isSendingOverloaded"> {
    return { isSendingOverloaded: this.#isSendingOverloaded };
  }

  /** The controller often cannot reach the speaker of a flooded node, so the other speakers name that node too. */
  report({ nodeFacts, settings }: OverloadView): Partial<SpeakerState> {
    const others = nodeFacts.filter(
      (node) => node.hasSpeaker && node.name !== settings.nodeName && isOverloaded(node),
    );
    return {
      overloads: this.#overloads.length > 0 ? [...this.#overloads] : undefined,
      overloadedNodes: others.length > 0 ? others.map(({ name }) => name) : undefined,
    };
  }

  nextDeadline(): SteadyMs {
    return this.#decideAt;
  }

  *decide(view: OverloadView): Yields {
    const { loadedNetworks: networks } = view;
    this.#decideAt = Infinity;
    this.#rates = networks.length > 0 ? (this.#rates ?? new AddressRates()) : undefined;
    const faulty = networks.filter(({ loadFault }) => loadFault);
    // The list stays as it is while the fault lasts. The addresses that have left are no longer counted here.
    const busyAddresses =
      faulty.length > 0 ? (this.#busyAddresses ?? this.#findBusy(faulty, view)) : undefined;
    if (busyAddresses !== this.#busyAddresses) yield { do: "set-facts", facts: { busyAddresses } };
    this.#busyAddresses = busyAddresses;
    const lossy = faulty.filter(({ loadFault }) => loadFault === "packet-loss");
    this.#isSendingOverloaded = lossy.some(({ load }) => load && sendsMost(load));
    yield* this.#report(lossy.filter(({ isLosing }) => isLosing));
  }

  #findBusy(networks: readonly LoadedNetwork[], view: OverloadView): string[] | undefined {
    const { current, peaks = [] } = this.#rates ?? {};
    const loads = networks.flatMap(({ load }) => load ?? []);
    if (!current || loads.length < networks.length || !networks.some(({ hasBetterNode }) => hasBetterNode))
      return undefined;
    const rates = Array.from(peaks, ([address, bitsPerSecond]) => ({ address, bitsPerSecond }));
    const counted = loads.flatMap((load) => addressesWithLoad(rates, load)).map(({ address }) => address);
    const forwarded = loads.some((load) => mayBeForwarded(load, current))
      ? announcedBucketAddresses(view)
      : [];
    return [...new Set([...counted, ...forwarded])];
  }

  *#report(networks: readonly LoadedNetwork[]): Yields {
    const before = this.#overloads;
    this.#overloads = [...Map.groupBy(networks, (each) => each.interface)].flatMap(([card, same]) => {
      const load = same.find((each) => each.load)?.load;
      if (!load) return [];
      const rates = this.#rates?.current;
      const addresses = rates && addressesWithLoad(rates, load).slice(0, reportedAddressesMax);
      const overload = {
        interface: card,
        subnets: same.map(({ subnet }) => subnet).sort(),
        ...load,
        addresses,
      };
      return before.find((each) => isSimilar(each, overload)) ?? overload;
    });
    for (const overload of this.#overloads)
      if (!before.some((each) => each.interface === overload.interface))
        yield log("warn", "a link is full", overload);
  }
}

/** The acknowledgments of a download are also sent, but they fill no link. */
function sendsMost({ receivedBitsPerSecond, sentBitsPerSecond }: CardLoad): boolean {
  return isBusyRate(sentBitsPerSecond) && sentBitsPerSecond > receivedBitsPerSecond / 2;
}

/**
 * With `serve-from`, the announcing node forwards most packets before it counts them. They enter and leave by the same card, so
 * they cannot be the load if the card sends little, or if the counters explain what it receives.
 */
function mayBeForwarded(load: CardLoad, rates: readonly AddressLoad[]): boolean {
  const { receivedBitsPerSecond: received, sentBitsPerSecond: sent } = load;
  const uncounted = rates.reduce((rest, { bitsPerSecond }) => rest - bitsPerSecond, received);
  return Math.min(uncounted, sent) > Math.max(received, sent) / 10;
}

function announcedBucketAddresses({ bucketAddresses, announcements }: OverloadView): string[] {
  return [...bucketAddresses].filter(
    (address) => announcements.addresses.get(address)?.entry?.rank === "first",
  );
}

function isSimilar(a: Overload, b: Overload): boolean {
  const namesOf = (each: Overload): unknown => [
    each.interface,
    each.subnets,
    each.addresses?.map(({ address }) => address).sort(),
  ];
  const hasSimilarRate = ({ address, bitsPerSecond }: AddressLoad): boolean =>
    b.addresses?.some(
      (other) => other.address === address && isSimilarRate(other.bitsPerSecond, bitsPerSecond),
    ) ?? false;
  return (
    isEqual(namesOf(a), namesOf(b)) &&
    isSimilarRate(a.receivedBitsPerSecond, b.receivedBitsPerSecond) &&
    isSimilarRate(a.sentBitsPerSecond, b.sentBitsPerSecond) &&
    (a.addresses ?? []).every(hasSimilarRate)
  );
}
