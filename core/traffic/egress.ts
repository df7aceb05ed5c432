/*
 * Decides whether a Service may use `metallb.io/egress`, which gives the outgoing connections of its Pods the Service's
 * address as their source. The speakers and the status report both use these functions, so they agree.
 */
import type { AnnouncedService } from "#core/cluster/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { families, familyOf } from "./forwarding.ts";

/** Returns why a Service that asks for egress cannot have it, if so. `holders` are all Services on its addresses. */
export function whyNoEgress(
  { view, pool, egressNodes, ownAddresses }: AnnouncedService,
  holders: readonly AnnouncedService[],
): Reason | undefined {
  const service = `${view.namespace}/${view.name}`;
  if (!egressNodes) return reason("egress.not-allowed", { service, pool });
  // Kubernetes leaves the EndpointSlices of such a Service as they are, with addresses that other Pods get later.
  if (Object.keys(view.selector).length === 0) return reason("egress.no-selector", { service });
  if (ownAddresses) return reason("egress.own-address", { service });
  const other = holders.find((each) => each.view.namespace !== view.namespace);
  return other && reason("egress.shared", { service });
}

/** Returns the source addresses for egress: the Service's first address of each IP family. */
export function sourceAddresses({ view }: AnnouncedService): string[] {
  return families.flatMap((family) => view.ingress.find((each) => familyOf(each) === family) ?? []);
}
