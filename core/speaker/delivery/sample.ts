import { namespaceOf, roundRobin } from "#core/delivery/mod.ts";
import type { View } from "../part.ts";
import { whyUncheckable } from "./check_paths.ts";

/** The largest number of Services in the sample. */
export const sampleMax = 16;
/** How many Services one choice looks at. */
const searchedMax = 256;

/**
 * The few Services by which the delivery check judges whether this node works as a whole, whichever node announces them.
 * Namespaces take turns, so that a tenant with thousands of Services cannot crowd out another.
 *
 * The delivery check tests whether a node delivers a Service's traffic to a Pod.
 */
export class DeliverySample {
  /**
   * The sampled Services, each with the name under which it votes: its namespace, or its own name if there is only one
   * namespace.
   */
  voters: ReadonlyMap<string, string> = new Map();
  /** The IP families in which some Service has an address: true for IPv6, and false for IPv4. */
  families: ReadonlySet<boolean> = new Set();
  /** The Services that could not be checked, or have never answered. They are chosen last, in this order. */
  readonly #useless = new Set<string>();

  /** Chooses the sample again, and prefers its present members. `isSilent` says whether a Service has never answered. */
  choose(
    { announcements: source, settings }: View<"announcements">,
    isSilent: (service: string) => boolean,
  ): void {
    const useless = this.#useless;
    const putLast = (service: string): void => {
      useless.delete(service);
      useless.add(service);
    };
    const familiesOf = (service: string): boolean[] =>
      source.addressesOf(service).map((each) => each.includes(":"));
    // The kind is equal for Services that take the same path through a node.
    const kindOf = (service: string): string =>
      `${source.known(service).view?.externalTrafficPolicy} ${familiesOf(service)}`;
    const isCheckable = (key: string): boolean => {
      const service = source.announced(key);
      if (service && !whyUncheckable(service, settings.nodeName) && source.isCandidate(key)) return true;
      putLast(key);
      return false;
    };
    for (const service of this.voters.keys())
      if (isSilent(service)) putLast(service);
      else useless.delete(service);
    const all = new Set(source.services());
    for (const service of useless.difference(all)) useless.delete(service);
    const useful = [...new Set([...this.voters.keys(), ...all])].filter(
      (each) => all.has(each) && !useless.has(each),
    );
    const searched = roundRobin([...useful, ...useless], namespaceOf).slice(0, searchedMax);
    const chosen = roundRobin(roundRobin(searched, kindOf), namespaceOf)
      .values()
      .filter(isCheckable)
      .take(sampleMax);
    const isOneNamespace = new Set(searched.map(namespaceOf)).size === 1;
    this.voters = new Map(
      chosen.map((service) => [service, isOneNamespace ? service : namespaceOf(service)]),
    );
    this.families = new Set([...all].flatMap(familiesOf));
  }
}
