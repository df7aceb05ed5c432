import {
  type AddressText,
  addressOfText,
  compareAddress,
  formatAddress,
  type IpAddress,
  sameAddress,
} from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { Draft } from "./draft.ts";
import { isServed } from "./settle.ts";
import type { Decision, ExternalAddresses, ServiceView } from "./types.ts";

const none: readonly IpAddress[] = [];

/** `spec.externalIPs`, each once, ascending. */
export function externalIpsOf({ externalIPs }: ServiceView): readonly IpAddress[] {
  if (!externalIPs) return none;
  const all = externalIPs.map(addressOfText);
  return all
    .filter((address, at) => all.findIndex((other) => sameAddress(other, address)) === at)
    .sort(compareAddress);
}

/**
 * Decides which addresses of `spec.externalIPs` are announced beside those that the Service holds. One that is in a
 * pool looks as if it were announced, so the trace says why it is not.
 */
export function decideExternal(draft: Draft): ExternalAddresses | undefined {
  const { view, allocator, key } = draft;
  if (!view.externalIPs || (view.type === "LoadBalancer" && !isServed(draft))) return undefined;
  const holding = allocator.holdingOf(key);
  const addresses: AddressText[] = [];
  let pool = holding[0]?.pool;
  for (const address of externalIpsOf(view)) {
    const home = allocator.poolOf(address);
    const text = formatAddress(address);
    if (holding.some((held) => held.text === text)) continue;
    if (!home) {
      // No event: the network may bring it to the nodes by other means.
      draft.note("noted", reason("external.no-pool", { address: text }), "address", text);
      continue;
    }
    const params = { address: text, pool: home.name };
    let why: Reason | undefined;
    if (!home.policy?.announcesExternalIps) why = reason("service.external-address", params);
    else if (pool !== undefined && pool !== home.name)
      why = reason("external.other-pool", { ...params, own: pool });
    else why = allocator.externalRefusal(draft.claimant, address);
    if (why) draft.warn("ExternalIPNotAnnounced", `An external IP of "${key}" is not announced`, why);
    else {
      pool = home.name;
      addresses.push(text);
    }
    draft.note(why ? "noted" : "chosen", why ?? reason("external.announced", params), "address", text);
  }
  return pool !== undefined && addresses.length > 0 ? { pool, addresses } : undefined;
}

/** The decision as it is announced and shown: with the external IPs among its addresses. */
export function withExternal(decision: Decision): Decision {
  const { addresses, external } = decision;
  if (!external) return decision;
  return { ...decision, pool: external.pool, addresses: [...addresses, ...external.addresses] };
}
