/* Keeps the list of all Services' ports, by which the part "forwarding" tells them from the closed ports that it rejects. */
import { isEqual } from "#core/equal/mod.ts";
import type { ServiceView } from "#core/ipam/mod.ts";
import { portKey, type TrafficRules } from "#core/traffic/mod.ts";
import { changedOrLimitedServices, type View } from "../part.ts";

type Lists = Pick<TrafficRules, "open" | "allOpen">;

interface ServicePorts {
  readonly addresses: readonly string[];
  /** The Service's ports, unless it has too many to list. */
  readonly ports: ServiceView["ports"] | undefined;
  readonly keys: readonly string[];
}

export class OpenPorts {
  readonly #services = new Map<string, ServicePorts>();
  #beyondPortLimit: ReadonlySet<string> = new Set();
  #lists: Lists = { open: [] };

  /** Returns the same arrays as before, unless a port or an address has changed. */
  update(view: View<"announcements" | "beyondPortLimit", "decision" | "config">): Lists {
    const { announcements, beyondPortLimit } = view;
    let isChanged = false;
    for (const service of changedOrLimitedServices(view, this.#services.keys(), this.#beyondPortLimit)) {
      const addresses = announcements.addressesOf(service);
      if (addresses.length === 0) {
        if (this.#services.delete(service)) isChanged = true;
        continue;
      }
      const ports = beyondPortLimit.has(service) ? undefined : announcements.known(service).view?.ports;
      const known = this.#services.get(service);
      if (isEqual([addresses, ports], [known?.addresses, known?.ports])) continue;
      const keys = addresses.flatMap(
        (address) => ports?.map((port) => `${address} . ${portKey(port)}`) ?? [],
      );
      this.#services.set(service, { addresses, ports, keys });
      isChanged = true;
    }
    this.#beyondPortLimit = beyondPortLimit;
    if (isChanged)
      this.#lists = {
        open: [...this.#services.values()].flatMap(({ keys }) => keys),
        allOpen: [...beyondPortLimit].flatMap((service) => announcements.addressesOf(service)),
      };
    return this.#lists;
  }
}
