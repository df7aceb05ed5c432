import { inTurns, namespaceOf } from "#core/delivery/mod.ts";
import type { View } from "../part.ts";
import { whyUncheckable } from "./check_paths.ts";

export const sampleMax = 16;
/** Services that one choice looks at. */
const searchedMax = 256;

/**
 * The few Services by which a node is judged as a whole, whoever announces them. Namespaces take turns, so a tenant with
 * thousands of Services takes nothing from another.
 */
export class DeliverySample {
  /** By Service; see `WantedRow.tenant`. */
  tenants: ReadonlyMap<string, string> = new Map();
  /** Whether some Service has an address of the family, by whether it is IPv6. */
  families: ReadonlySet<boolean> = new Set();
  /** Those that could not be checked, or never answered. They come last, in this order. */
  readonly #useless = new Set<string>();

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
    // Equal for Services that take the same way through a node.
    const kindOf = (service: string): string =>
      `${source.known(service).view?.externalTrafficPolicy} ${familiesOf(service)}`;
    const isCheckable = (key: string): boolean => {
      const service = source.announced(key);
      if (service && !whyUncheckable(service, settings.nodeName) && source.isCandidate(key)) return true;
      putLast(key);
      return false;
    };
    for (const service of this.tenants.keys())
      if (isSilent(service)) putLast(service);
      else useless.delete(service);
    const all = new Set(source.services());
    for (const service of useless.difference(all)) useless.delete(service);
    const useful = [...new Set([...this.tenants.keys(), ...all])].filter(
      (each) => all.has(each) && !useless.has(each),
    );
    const searched = inTurns([...useful, ...useless], namespaceOf).slice(0, searchedMax);
    const chosen = inTurns(inTurns(searched, kindOf), namespaceOf)
      .values()
      .filter(isCheckable)
      .take(sampleMax);
    const isOneNamespace = new Set(searched.map(namespaceOf)).size === 1;
    this.tenants = new Map(
      chosen.map((service) => [service, isOneNamespace ? service : namespaceOf(service)]),
    );
    this.families = new Set([...all].flatMap(familiesOf));
  }
}
