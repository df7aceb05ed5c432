import { type Reason, reason } from "#core/reason/mod.ts";
import type { AddressUse } from "./address_block.ts";
import type { Claimant, Sharing } from "./types.ts";

export const notShared: Sharing = { key: "", backend: "", ports: [] };

/** Identifies Services that share without asking for the address: key and backend, with a separator that neither can contain. */
export function sharingId({ key, backend }: Sharing): string {
  return `${key.length}:${key}${backend}`;
}

/**
 * Why the claimant may not take an address that others hold; undefined if it may. As in MetalLB, both sharing keys must
 * be set and equal, the backends must be equal or both passed on, and no port may be used twice. A Service that is alone on an address
 * may change all three.
 */
export function sharingRefusal(
  held: AddressUse,
  { service, namespace, sharing, ingress }: Claimant,
): Reason | undefined {
  const other = held.holdings.find((holding) => holding.service !== service);
  if (!other) return undefined;
  const params = { address: held.text, holder: other.service };
  if (other.sharing.key === "") return reason("address.taken", params);
  if (other.sharing.key !== sharing.key) {
    return reason("address.sharing-key", { ...params, theirs: other.sharing.key, ours: sharing.key });
  }
  const rival = held.holdings.find((each) => each.service !== service && !fitsBackend(each.sharing, sharing));
  if (rival) return reason("address.sharing-policy", { ...params, holder: rival.service });
  // Only a newcomer is refused: another tenant's annotation must not take an address away.
  const caller = held.holdings.find(
    (each) => each.sharing.hasEgress && !each.service.startsWith(`${namespace}/`),
  );
  if (caller && !ingress?.includes(held.text) && !held.holdings.some((each) => each.service === service))
    return reason("address.egress", { ...params, holder: caller.service });
  for (const port of sharing.ports) {
    const holder = held.ports?.get(port);
    if (holder && holder.service !== service) {
      return reason("address.port-taken", { address: held.text, port, holder: holder.service });
    }
  }
  return undefined;
}

/** Whether all holders of an address may share it with each other. */
export function mayAllShare(sharings: readonly Sharing[]): boolean {
  if (sharings.length < 2) return true;
  const ports = sharings.flatMap((each) => [...new Set(each.ports)]);
  const isOneGroup = sharings.every((a) => sharings.every((b) => a.key === b.key && fitsBackend(a, b)));
  return sharings[0]?.key !== "" && isOneGroup && new Set(ports).size === ports.length;
}

function fitsBackend(a: Sharing, b: Sharing): boolean {
  return a.backend === b.backend || Boolean(a.isPassedOn && b.isPassedOn);
}
