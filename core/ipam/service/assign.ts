import { serviceAnnotations } from "#core/config/mod.ts";
import { familyNames, formatAddress, type IpAddress, sameAddress } from "#core/net/mod.ts";
import { type Reason, type ReasonCode, reason, reasonText } from "#core/reason/mod.ts";
import type { Allocation, FamilyDemand, HeldPart, Refusal } from "../types.ts";
import { hostNameOf } from "./dhcp_identity.ts";
import type { Draft } from "./draft.ts";
import type { ServiceRequest } from "./request.ts";
import { familyCount, giveUp, includes, type Settled } from "./settle.ts";

/**
 * The second half of a decision: allocates the addresses that a settled Service requests and does not hold yet. A Service
 * that has just got its pin is unfinished if it wants further addresses: they must not take the pin of the next Service.
 */
export function assign({ draft, request, kept, lostFamily }: Settled): "unfinished" | undefined {
  if (!request) return undefined;
  const { addresses, pool, families } = request;
  const isInPool =
    pool === undefined || draft.allocator.holdingOf(draft.key).every((held) => held.pool === pool);
  if (request.wrong) {
    rejectRequest(draft, request.wrong, kept);
  } else if (kept.length === 0 || !isInPool || !addresses.every((address) => includes(kept, address))) {
    allocateRequested(draft, request, kept);
  } else if (familyCount(kept) === 1 && families.secondary) {
    complete(draft, request, kept[0] as IpAddress, { lostFamily, isNew: false });
  } else {
    keep(draft);
  }
  if ((request.count ?? 1) === 1 || draft.pending) return undefined;
  if (kept.length === 0 && addresses.length + request.asked.length > 0) return "unfinished";
  addFurther(draft, request.count ?? 1);
  return undefined;
}

/** Replaces the addresses that the Service holds, if any, in one step. If that fails, it keeps them and waits. */
function allocateRequested(draft: Draft, request: ServiceRequest, kept: readonly IpAddress[]): void {
  const { allocator, claimant } = draft;
  const { addresses, families, pool } = request;
  const actual = allocator.holdingOf(draft.key)[0]?.pool ?? "";
  const result =
    addresses.length > 0
      ? allocator.allocateExactly(claimant, addressesAfterMove(draft, request, kept), pool)
      : (allocatePreferred(draft, request) ?? allocator.allocate(claimant, families, pool));
  if ("why" in result && kept.length > 0) {
    draft.trace.push(...result.trace);
    rejectRequest(draft, result.why, kept);
    draft.waitsFor = result.waitsFor;
    return;
  }
  const now = allocator.addressesOf(draft.key);
  const left = kept.filter((address) => !includes(now, address)).map(formatAddress);
  if (pool !== undefined && pool !== actual) {
    for (const address of left)
      giveUp(draft, address, reason("service.other-pool-asked", { wanted: pool, address, actual }));
  } else if (left.length > 0) {
    const [wanted, held] = [addresses.map(formatAddress).join(", "), left.join(", ")];
    giveUp(draft, held, reason("service.other-addresses-asked", { wanted, held }));
  }
  take(draft, result);
  if (now.length === 1 && families.secondary)
    complete(draft, request, now[0] as IpAddress, { lostFamily: false, isNew: kept.length === 0 });
}

/** A requested address replaces the first one of its family. Further addresses stay if they are in the same pool. */
export function addressesAfterMove(
  { allocator }: Draft,
  { addresses }: ServiceRequest,
  kept: readonly IpAddress[],
): IpAddress[] {
  const further = addresses.flatMap((wanted) => {
    const others = kept.filter(
      (address) => address.family === wanted.family && !sameAddress(address, wanted),
    );
    return others
      .slice(includes(kept, wanted) ? 0 : 1)
      .filter((address) => allocator.poolOf(address) === allocator.poolOf(wanted));
  });
  return [...addresses, ...further];
}

/** `metallb.io/addresses`: adds addresses from the Service's pool, until it has `count` of each of its families. */
function addFurther(draft: Draft, count: number): void {
  const { allocator, holder, key } = draft;
  for (const [family, held] of Map.groupBy(allocator.addressesOf(key), (address) => address.family)) {
    for (let has = held.length; has < count; has++) {
      const extended = allocator.extend(holder, family);
      if ("why" in extended) {
        const why = reason("service.further-missing", { has, count, family: familyNames[family] });
        draft.warn("AdditionalAssignFailed", reasonText(why), extended.why);
        draft.trace.push(...extended.trace);
        draft.note("blocked", why);
        const { pools = [], addresses = [] } = draft.waitsFor ?? {};
        draft.waitsFor = { pools: [...new Set([...pools, ...extended.waitsFor.pools])], addresses };
        break;
      }
      const address = formatAddress(extended.addresses.at(-1) as IpAddress);
      draft.note("chosen", reason("service.assigned", { address, pool: extended.pool }), "address", address);
      draft.events.push({
        type: "Normal",
        reason: "IPAllocated",
        message: `Assigned additional IP "${address}"`,
      });
    }
  }
}

function allocatePreferred({ allocator, claimant }: Draft, request: ServiceRequest): Allocation | undefined {
  if (request.preferred.length + request.asked.length === 0) return undefined;
  const possible = [
    ...request.asked.filter((address) => allocator.poolOf(address)),
    ...allocator.among(request.preferred, request.pool),
  ];
  const isFirst = ({ family }: IpAddress, at: number) =>
    possible.findIndex((other) => other.family === family) === at;
  const addresses = possible.filter(isFirst);
  if (addresses.length === 0) return undefined;
  const result = allocator.allocateExactly(claimant, addresses, request.pool);
  return "why" in result ? undefined : result;
}

/** A request that cannot be met does not take an address away. */
function rejectRequest(draft: Draft, why: Reason, kept: readonly IpAddress[]): void {
  if (kept.length > 0) {
    if (!isUnderWay(why)) draft.warn("LoadBalancerFailed", "Invalid requested loadBalancer IPs", why);
    draft.note("blocked", why);
    keep(draft);
  } else {
    failed(draft, why);
  }
}

/**
 * Dual stack with one address: adds the other from the same pool. If that fails, a Service keeps an address that it had before. Only a new
 * one with RequireDualStack gets both or none.
 */
function complete(
  draft: Draft,
  request: ServiceRequest,
  held: IpAddress,
  { lostFamily, isNew }: { readonly lostFamily: boolean; readonly isNew: boolean },
): void {
  const { allocator, claimant } = draft;
  const { families } = request;
  const extended = allocator.extend(draft.holder, held.family === "ipv4" ? "ipv6" : "ipv4");
  if (!("why" in extended)) {
    taken(draft, extended, extended.addresses.slice(-1));
    return;
  }
  if (!families.bothRequired && !lostFamily) {
    lackSecond(draft, held, extended);
    return;
  }
  // As in MetalLB, another pool with both families is better than a single address.
  const both: FamilyDemand = { ...families, bothRequired: true };
  const moved = allocator.allocate(claimant, both, request.pool);
  if (!("why" in moved)) {
    take(draft, moved);
  } else if (!families.bothRequired) {
    lackSecond(draft, held, extended);
  } else if (isNew) {
    draft.release({ isTentative: true });
    take(draft, moved);
  } else {
    const pools = [...new Set([...extended.waitsFor.pools, ...moved.waitsFor.pools])];
    lackSecond(draft, held, { ...extended, waitsFor: { pools, addresses: [] } });
  }
}

function lackSecond(draft: Draft, held: IpAddress, { why, trace, waitsFor }: Refusal): void {
  const isRequired = draft.view.ipFamilyPolicy === "RequireDualStack";
  if (!draft.trace.some(({ stage, verdict }) => stage === "address" && verdict === "chosen")) keep(draft);
  draft.trace.push(...trace);
  const code = isRequired ? "service.required-address-missing" : "service.second-address-missing";
  const missing = reason(code, {
    address: formatAddress(held),
    details: reasonText(why),
  });
  const type = isRequired ? "Warning" : "Normal";
  draft.warn("AdditionalAssignFailed", `Cannot assign an additional IP to "${draft.key}"`, missing, type);
  draft.note("blocked", missing);
  draft.waitsFor = waitsFor;
}

function take(draft: Draft, result: Allocation | Refusal): void {
  if ("why" in result) {
    draft.trace.push(...result.trace);
    failed(draft, result.why, result.waitsFor);
  } else {
    taken(draft, result, result.addresses);
  }
}

function taken(draft: Draft, allocation: Allocation, added: readonly IpAddress[]): void {
  draft.openings.push(...allocation.openings);
  if (added.length === allocation.addresses.length) draft.holder = draft.claimant;
  draft.trace.push(...allocation.trace);
  const texts: string[] = [];
  for (const { text, address, pool } of draft.allocator.holdingOf(draft.key)) {
    const isNew = added.some((each) => sameAddress(each, address));
    if (isNew) texts.push(text);
    const why = reason(isNew ? "service.assigned" : "service.kept", { address: text, pool });
    draft.note("chosen", why, "address", text);
    noteLease(draft, pool);
  }
  const quoted = texts.map((text) => `"${text}"`).join(" ");
  // Formatted like Go's %q for a list and for a single address, as in MetalLB's events.
  const isAdditional = added.length < allocation.addresses.length;
  const message = isAdditional ? `Assigned additional IP ${quoted}` : `Assigned IP [${quoted}]`;
  draft.events.push({ type: "Normal", reason: "IPAllocated", message });
}

/** Notes all addresses that it holds now. */
function keep(draft: Draft): void {
  for (const part of draft.allocator.holdingOf(draft.key)) {
    const { text, pool } = part;
    draft.note("chosen", reason("service.kept", { address: text, pool }), "address", text);
    noteLease(draft, pool);
    const grace = draft.allocator.grace(part, draft.key);
    if (grace) keptBy(draft, part, grace);
  }
}

/**
 * The Service would not get this address now. The trace has the reason, and an event if the Service's owner should act.
 */
function keptBy(draft: Draft, { text, pool, address }: HeldPart, grace: ReasonCode): void {
  const service = draft.allocator.reservedFor(address).join(", ");
  const why = reason(grace, { address: text, pool, ...(service !== "" && { service }) });
  // A rejected pool concerns all its Services at once, so the console and the log report it instead.
  if (draft.context.previous && grace !== "address.kept-pool-held") {
    draft.warn("AddressKept", `Address ${text} of "${draft.key}" is kept`, why);
  }
  draft.note("noted", why, "address", text);
}

function failed(draft: Draft, why: Reason, waitsFor?: Refusal["waitsFor"]): void {
  if (!isUnderWay(why)) draft.warn("AllocationFailed", `Failed to allocate IP for "${draft.key}"`, why);
  draft.fail(why, waitsFor);
}

/** Waiting for the first answer of a DHCP server is no failure. */
export function isUnderWay({ code }: Reason): boolean {
  return code === "dhcp.waiting";
}

function noteLease(draft: Draft, pool: string): void {
  const clients = draft.allocator.pool(pool)?.dhcp?.clients;
  const record = clients?.[draft.key];
  if (!record?.lease) return;
  const { address, server } = record.lease;
  const note = (why: Reason) => draft.note("noted", why, "address", address);
  note(reason("service.leased", { address, server, mac: record.mac }));
  const hostName = hostNameOf(draft.key, record);
  note(reason("dhcp.host-name", { hostName }));
  const chosen = serviceAnnotations.dhcpHostName.read(draft.view);
  if (chosen === undefined || chosen === hostName) return;
  const [holder] = Object.entries(clients ?? {}).find((entry) => hostNameOf(...entry) === chosen) ?? [];
  if (holder === undefined) return;
  const why = reason("dhcp.host-name-taken", { hostName: chosen, holder });
  if (draft.context.previous)
    draft.warn("DHCPHostNameTaken", `Annotation of "${draft.key}" without effect`, why);
  note(why);
}
