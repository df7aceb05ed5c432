/** Chooses, for each link, the Service to which the path probes are addressed. Without such a Service, no probe is sent on the link. */
import { isServedFromAll } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { Prefix } from "#core/net/mod.ts";
import { linkOf } from "#core/traffic/mod.ts";
import { changedServices, type ViewOf } from "../part.ts";

type TargetsView = ViewOf<{ needs: ["decision", "config"]; consults: ["announcements"] }>;

interface Target {
  readonly service: string;
  readonly address: string;
  readonly port: number;
  readonly isTcp: boolean;
}

export class ProbeTargets {
  readonly #byLink = new Map<string, Target>();
  #subnets: readonly Prefix[] = [];

  get all(): Target[] {
    return [...this.#byLink.values()];
  }

  /** Follows the Services and the node's subnets, and returns whether a target has changed. */
  update(view: TargetsView, subnets: readonly Prefix[]): boolean {
    const before = this.all;
    const targeted = before.map(({ service }) => service);
    const changed = changedServices(view, targeted);
    const startsAnew = !isEqual(subnets, this.#subnets) || targeted.some((service) => changed.has(service));
    this.#subnets = subnets;
    if (startsAnew) this.#byLink.clear();
    for (const service of startsAnew ? view.announcements.services() : changed)
      if (mayBeForwarded(service, view)) this.#consider(service, view);
    return !isEqual(before, this.all);
  }

  /** The first Service of a link stays its target, unless a later one is the first with a TCP port. */
  #consider(service: string, { announcements }: TargetsView): void {
    const { ports = [] } = announcements.known(service).view ?? {};
    const { port, protocol } = ports.find((each) => each.protocol === "TCP") ?? ports[0] ?? {};
    const isTcp = protocol === "TCP";
    for (const address of announcements.addressesOf(service)) {
      const link = linkOf(this.#subnets, address);
      const known = this.#byLink.get(link);
      if (port && (!known || (isTcp && !known.isTcp)))
        this.#byLink.set(link, { service, address, port, isTcp });
    }
  }
}

function mayBeForwarded(service: string, { announcements, settings, config }: TargetsView): boolean {
  if (settings.netAdmin?.keepConnectionsMs !== 0) return true;
  const found = announcements.announced(service);
  if (!found) return false;
  return (
    Boolean(found.egressNodes) || isServedFromAll(found, config.l2Advertisements, config.bgpAdvertisements)
  );
}
