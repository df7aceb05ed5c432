/**
 * Finds the settings that a Service's addresses do not follow. An address never changes by itself, and a request that cannot be met
 * takes none away, so such a Service looks healthy.
 *
 * A standby controller serves the console too, but makes no decisions. The functions here therefore ask the allocator, and change
 * nothing in it.
 */
import { noEffect, parseRequestedAddresses, poolAnnotations, serviceAnnotations } from "#core/config/mod.ts";
import { type Family, formatAddress, type IpAddress, parseAddress } from "#core/net/mod.ts";
import { type Reason, reason, withCause } from "#core/reason/mod.ts";
import type { Refusal } from "../types.ts";
import { addressesAfterMove, isUnderWay } from "./assign.ts";
import { hostNameOf } from "./dhcp_identity.ts";
import type { Draft } from "./draft.ts";
import { decideExternal, externalIpsOf } from "./external_ips.ts";
import { familiesOf, requestOf, type ServiceRequest } from "./request.ts";
import { familyCount, includes, isServed } from "./settle.ts";

const { addresses: count, addressPool, dhcpHostName, loadBalancerIps } = serviceAnnotations;

/** A setting, its value, and why the Service does not have that. */
interface Unmet {
  readonly setting: string;
  readonly wanted: string;
  readonly cause: Reason | undefined;
}

/** The reasons are findings of the problem table. The draft is only read, and is of no use afterwards. */
export function unmetSettings(draft: Draft): Reason[] {
  const isHolder = draft.view.type === "LoadBalancer" && isServed(draft) && draft.heldBefore.length > 0;
  const external = [...trespassingExternalIps(draft), ...unannouncedExternalIps(draft)];
  if (!isHolder) return external;
  return [...unmetRequest(draft), ...keptAddresses(draft), ...unusedHostName(draft), ...external];
}

function unmetRequest(draft: Draft): Reason[] {
  const held = draft.allocator.addressesOf(draft.key);
  const {
    setting = "",
    wanted = "",
    cause,
  } = ownRequest(draft, held) ?? requiredFamily(draft, held) ?? reservation(draft, held) ?? {};
  if (!cause || isUnderWay(cause)) return [];
  const params = { setting, wanted, held: held.map(formatAddress).join(", ") };
  return [withCause("service.request-unmet", params, cause)];
}

function ownRequest(draft: Draft, held: readonly IpAddress[]): Unmet | undefined {
  const { view, allocator, claimant } = draft;
  const isAsking = view.loadBalancerIP || [loadBalancerIps, addressPool, count].some((one) => one.text(view));
  const families = isAsking && familiesOf(view);
  if (!families || "code" in families) return undefined;
  const request = requestOf(draft, families);
  const setting = contradictedSetting(draft, request, held);
  if (!setting) return furtherAddresses(draft, request, held);
  if (request.wrong) return { ...setting, cause: request.wrong };
  const found =
    request.addresses.length > 0
      ? allocator.findExactly(claimant, addressesAfterMove(draft, request, held), request.pool)
      : allocator.find(claimant, families, request.pool);
  return { ...setting, cause: refusalOf(found) };
}

/** A malformed request is left out if the Service has everything that it names. */
function contradictedSetting(
  { view, heldBefore }: Draft,
  { addresses, wrong, pool, families }: ServiceRequest,
  held: readonly IpAddress[],
): Omit<Unmet, "cause"> | undefined {
  const areHeld = (all: readonly IpAddress[] | Reason): boolean =>
    !("code" in all) && all.every((address) => includes(held, address));
  const pins = [
    { setting: loadBalancerIps.name, wanted: loadBalancerIps.text(view) ?? "" },
    { setting: "spec.loadBalancerIP", wanted: view.loadBalancerIP ?? "" },
  ];
  const pin = pins.find(({ wanted }) => !areHeld(parseRequestedAddresses(wanted)));
  if (pin && (wrong || !areHeld(addresses))) return pin;
  if (pool !== undefined && pool !== heldBefore[0]?.pool) return { setting: addressPool.name, wanted: pool };
  const lacksFamily = wrong && families.secondary && familyCount(held) === 1;
  return lacksFamily ? { setting: "spec.ipFamilies", wanted: "IPv4, IPv6" } : undefined;
}

function requiredFamily({ allocator, claimant, view }: Draft, held: readonly IpAddress[]): Unmet | undefined {
  if (view.ipFamilyPolicy !== "RequireDualStack" || familyCount(held) !== 1) return undefined;
  const cause = refusalOf(allocator.findFurther(claimant, held[0]?.family === "ipv4" ? "ipv6" : "ipv4"));
  return { setting: "spec.ipFamilyPolicy", wanted: view.ipFamilyPolicy, cause };
}

function furtherAddresses(
  { allocator, claimant }: Draft,
  { count: wanted = 1 }: ServiceRequest,
  held: readonly IpAddress[],
): Unmet | undefined {
  const countOf = (family: Family): number => held.filter((address) => address.family === family).length;
  const short = held.find(({ family }) => countOf(family) < wanted);
  if (!short) return undefined;
  const cause = refusalOf(allocator.findFurther(claimant, short.family));
  return { setting: count.name, wanted: String(wanted), cause };
}

/** A Service with reservations in several pools can follow only one of them. */
function reservation({ allocator, key }: Draft, held: readonly IpAddress[]): Unmet | undefined {
  const reserved = allocator.reservations.of(key).filter((address) => {
    const written = allocator.poolOf(address)?.policy?.reservations;
    return written?.some(({ service, addresses }) => service === key && includes(addresses, address));
  });
  if (reserved.some((address) => includes(held, address))) return undefined;
  const address = reserved.find(({ family }) => held.some((each) => each.family === family));
  if (!address) return undefined;
  const cause = reason("ignored.reservation", { pool: allocator.poolOf(address)?.name ?? "" });
  return { setting: poolAnnotations.reservations.name, wanted: formatAddress(address), cause };
}

function refusalOf(found: Refusal | object): Reason | undefined {
  return "why" in found ? found.why : undefined;
}

/** Addresses that the pool has since excluded, or reserved for another Service. */
function keptAddresses({ allocator, heldBefore, key }: Draft): Reason[] {
  return heldBefore.flatMap((part) => {
    const code = allocator.grace(part, key);
    if (code !== "address.kept-excluded" && code !== "address.kept-reserved") return [];
    const { text: address, pool } = part;
    const service = allocator.reservedFor(part.address).join(", ");
    const cause =
      code === "address.kept-excluded"
        ? reason("address.excluded", { address, pool })
        : reason("address.reserved", { address, pool, service });
    return withCause("service.address-kept", { address }, cause);
  });
}

function unusedHostName({ allocator, heldBefore, key, view }: Draft): Reason[] {
  const hostName = dhcpHostName.read(view);
  const pool = allocator.pool(heldBefore[0]?.pool);
  if (hostName === undefined || !pool) return [];
  if (!pool.dhcp) return [noEffect(dhcpHostName.name, reason("ignored.no-dhcp", { pool: pool.name }))];
  const [holder = key] =
    Object.entries(pool.dhcp.clients ?? {}).find((client) => hostNameOf(...client) === hostName) ?? [];
  if (holder === key) return [];
  return [noEffect(dhcpHostName.name, reason("dhcp.host-name-taken", { hostName, holder }))];
}

/** The service proxy knows nothing of pools, so it may give the Service the traffic of the one that has the address. */
function trespassingExternalIps({ allocator, claimant, key, view }: Draft): Reason[] {
  return externalIpsOf(view).flatMap((address) => {
    const [holder] = allocator.holdersOf(address)?.services ?? [];
    const cause = holder !== undefined && holder !== key && allocator.poolRefusal(claimant, address);
    if (!cause) return [];
    const params = { setting: "spec.externalIPs", address: formatAddress(address), holder };
    return withCause("service.external-ip-of-other", params, cause);
  });
}

/** An external IP in no pool may reach the nodes by other means, and one that a Service holds is announced for that Service. */
function unannouncedExternalIps(draft: Draft): Reason[] {
  const { allocator, view, trace } = draft;
  if (!view.externalIPs || (view.type === "LoadBalancer" && draft.heldBefore.length === 0)) return [];
  decideExternal(draft);
  return trace
    .filter(({ stage, verdict }) => stage === "address" && verdict === "noted")
    .filter(({ subject }) => {
      const address = parseAddress(subject);
      return address && allocator.poolOf(address) && !allocator.holdersOf(address);
    })
    .map(({ why }) => noEffect("spec.externalIPs", why));
}
