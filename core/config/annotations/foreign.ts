/** What a Service asks of another load balancer. The names are in the table of annotations, and ours win. */
import { type AddressRange, type IpAddress, parseAddress } from "#core/net/mod.ts";
import type { Annotated, Annotation } from "./annotation.ts";
import { serviceAnnotations } from "./table.ts";

const { addresses, egress, egressTo, loadBalancerIps, sharingKey } = serviceAnnotations;

/** Undefined without such an annotation. Calico writes a JSON list, the others use commas. */
export function foreignRequest(
  service: Annotated,
): { name: string; program: string; addresses: IpAddress[] } | undefined {
  const found = loadBalancerIps.foreignOf(service);
  return (
    found && {
      ...found,
      addresses: found.text.split(/[\s,"[\]]+/).flatMap((text) => parseAddress(text) ?? []),
    }
  );
}

/**
 * Cilium's keys hold within a namespace, unless the Service opens its key to others. kube-vip has none: Services share
 * by asking for the same address, which we allow within a namespace too.
 */
export function foreignSharingKey(service: Annotated & { readonly namespace: string }): string | undefined {
  const { annotations = {}, namespace } = service;
  const [key, request] = [sharingKey.foreignOf(service), loadBalancerIps.foreignOf(service)];
  const isOwnChoice = sharingKey.text(service) !== undefined || addresses.text(service) !== undefined;
  if (isOwnChoice || (!key?.text && request?.program !== "kube-vip")) return undefined;
  if (!key?.text) return `${namespace}/${request?.text}`;
  const isOpen = key.program === "PureLB" || key.name.replace(/key$/, "cross-namespace") in annotations;
  return isOpen ? key.text : `${namespace}/${key.text}`;
}

export function asksForEgress(service: Annotated): boolean {
  return egress.read(withForeign(service, egress));
}

/** The destinations that egress applies to, or undefined for all. A list whose entries are all invalid allows none. */
export function egressDestinations(service: Annotated): AddressRange[] | undefined {
  const written = withForeign(service, egressTo);
  return egressTo.text(written)?.trim() ? egressTo.read(written) : undefined;
}

/** For a foreign annotation whose values are written as ours. */
function withForeign(service: Annotated, annotation: Annotation): Annotated {
  const found = annotation.foreignOf(service);
  return found ? { annotations: { [annotation.name]: found.text } } : service;
}
