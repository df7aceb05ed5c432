import { annotationsAsLabels, limits, unknownAnnotations } from "#core/config/mod.ts";
import { addressOfText, familyNames, formatAddress, type IpAddress, sameAddress } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { Draft } from "./draft.ts";
import { renumbered } from "./renumber.ts";
import { familiesOf, requestOf, type ServiceRequest, wantedFamilies } from "./request.ts";
import { poolAnnotation } from "./service_key.ts";
import { chooseSharing } from "./sharing_grace.ts";

/** The addresses that a Service still holds after all checks, and its request. */
export interface Settled {
  readonly draft: Draft;
  /** The request is undefined if the Service should have no address. The draft then has the reason. */
  readonly request?: ServiceRequest;
  readonly kept: readonly IpAddress[];
  /** Whether the Service had both families, and lost one through a change of the configuration. */
  readonly lostFamily: boolean;
}

/**
 * The first half of a decision: keeps the addresses that the Service may keep and releases the rest. It allocates
 * nothing, so that all holders can be settled before the first allocation. A Service that requests other addresses keeps
 * its own here, and gives them up only when it gets those.
 */
export function settle(draft: Draft): Settled {
  const without = { draft, kept: nothing, lostFamily: false };
  if (!mayHaveAddress(draft)) {
    draft.release();
    return without;
  }
  warnOfAnnotations(draft);
  const families = familiesOf(draft.view);
  if ("code" in families) {
    const name =
      families.code === "service.not-enough-cluster-ips" ? "not enough clusterips" : "noclusterIPsIPFamily";
    draft.warn(name, `Cannot tell which addresses ${draft.key} needs`, families);
    draft.fail(families);
    draft.release();
    return without;
  }
  const request = requestOf(draft, families);
  const had = current(draft, request);
  if (had.length === 0) return { draft, request, kept: nothing, lostFamily: false };
  const kept = keepFromPool(draft, request, keepAllowed(draft, request, had));
  return { draft, request, kept, lostFamily: familyCount(had) === 2 && familyCount(kept) === 1 };
}

/** Warns about annotations that have no effect. */
function warnOfAnnotations(draft: Draft): void {
  const { view, context } = draft;
  const issues = [
    ...unknownAnnotations("Service", view.annotations),
    ...annotationsAsLabels("Service", view),
  ];
  for (const { why } of issues) {
    // Avoids a warning for each Service when the controller starts.
    const isNew = context.previous !== undefined || view.ingress.length === 0;
    if (isNew) draft.warn("UnknownAnnotation", `Annotation of "${draft.key}" without effect`, why);
    draft.note("noted", why);
  }
}

/** Whether the Service should have an address at all; if not, the draft has the reason. */
function mayHaveAddress(draft: Draft): boolean {
  const { view, allocator, context } = draft;
  if (view.type !== "LoadBalancer") {
    draft.note("skipped", reason("service.not-load-balancer", { type: view.type }));
  } else if (!isServed(draft)) {
    const [asked, served] = [view.loadBalancerClass ?? "none", context.loadBalancerClass ?? "none"];
    draft.note("skipped", reason("service.other-class", { class: asked, served }));
  } else if (allocator.isIdle) {
    const why = reason("pool.none");
    draft.warn("AllocationFailed", `Failed to allocate IP for "${draft.key}"`, why);
    draft.fail(why);
  } else if (view.clusterIPs.length === 0) {
    draft.fail(reason("service.no-cluster-ip"));
  } else {
    return true;
  }
  return false;
}

export function isServed({ view, context }: Draft): boolean {
  return (view.loadBalancerClass ?? "") === (context.loadBalancerClass ?? "");
}

/** The addresses of the last decision. The status, which may be stale, is read only if there are none. */
function current(draft: Draft, request: ServiceRequest): readonly IpAddress[] {
  const { previous } = draft.context;
  const known = previous?.addresses.length
    ? previous.addresses.map(addressOfText)
    : draft.heldBefore.map(({ address }) => address);
  if (known.length === 0) return statusAddresses(draft, request);
  const all = renumbered(draft, known);
  const wanted = withinCount(all, request);
  for (const address of all) {
    if (!wanted.includes(address)) {
      giveUp(draft, formatAddress(address), reason("service.fewer-addresses", { count: request.count ?? 1 }));
    }
  }
  return wanted;
}

function statusAddresses(draft: Draft, request: ServiceRequest): readonly IpAddress[] {
  const { ingress, unreadableIngress } = draft.view;
  if (ingress.length === 0 && !unreadableIngress) return nothing;
  const all = renumbered(draft, ingress.map(addressOfText));
  const wanted = withinCount(all, request);
  if ((unreadableIngress || wanted.length < all.length) && !draft.context.previous) {
    const why = reason("service.status-malformed", {
      text: JSON.stringify([...ingress, ...(unreadableIngress ?? [])]),
    });
    draft.warn("nolbIPsIPFamily", `Failed to read the addresses of ${draft.key}`, why);
    draft.note("noted", why);
  }
  return wanted;
}

/** As many different addresses of each family as the Service may have: the requested ones, then the first ones. */
function withinCount(all: readonly IpAddress[], { count, addresses }: ServiceRequest): readonly IpAddress[] {
  if (all.length < 2) return all;
  const taken: IpAddress[] = [];
  for (const address of [...all.filter((each) => includes(addresses, each)), ...all]) {
    const sameFamily = taken.filter(({ family }) => family === address.family);
    if (sameFamily.length < (count ?? limits.addressesPerFamilyMax) && !includes(taken, address))
      taken.push(address);
  }
  return all.filter((address) => taken.includes(address));
}

/** Checks the families first, then pools and other Services. */
function keepAllowed(draft: Draft, { families }: ServiceRequest, had: readonly IpAddress[]): IpAddress[] {
  const isWanted = ({ family }: IpAddress) => family === families.primary || family === families.secondary;
  for (const address of had) {
    if (isWanted(address)) continue;
    const text = formatAddress(address);
    const params = { wanted: wantedFamilies(families), address: text, actual: familyNames[address.family] };
    giveUp(draft, text, reason("address.family", params));
  }
  // The annotation lets an address outlive its pool, but not one that another program wrote before the controller started.
  const isForeign =
    draft.view.statusWriter === "other" && !draft.context.previous && draft.heldBefore.length === 0;
  const pool = isForeign ? "" : (draft.view.annotations[poolAnnotation] ?? "");
  const wanted = had.filter(isWanted);
  chooseSharing(draft, wanted);
  const { kept, refused, openings } = draft.allocator.adopt(draft.holder, wanted, pool);
  draft.openings.push(...openings);
  for (const { address, why } of refused) giveUp(draft, formatAddress(address), why);
  return [...kept];
}

/** A Service with addresses of the requested pool and of another gives up the latter. */
function keepFromPool(
  draft: Draft,
  { pool, wrong }: ServiceRequest,
  kept: readonly IpAddress[],
): readonly IpAddress[] {
  const holding = [...draft.allocator.holdingOf(draft.key)];
  const inPool = holding.filter((held) => held.pool === pool).map(({ address }) => address);
  if (pool === undefined || wrong || inPool.length === 0 || inPool.length === holding.length) return kept;
  for (const { text, pool: actual } of holding) {
    if (actual === pool) continue;
    giveUp(draft, text, reason("service.other-pool-asked", { wanted: pool, address: text, actual }));
  }
  const adoption = draft.allocator.adopt(draft.holder, inPool);
  draft.openings.push(...adoption.openings);
  return adoption.kept;
}

/** If the Service is known to have no address, its status was just not written yet, so there is no event. */
export function giveUp(draft: Draft, address: string, why: Reason): void {
  const { previous } = draft.context;
  if (previous && previous.addresses.length === 0) return;
  draft.note("blocked", why, "address", address);
  if (why.code.startsWith("dhcp."))
    draft.warn("DHCPLeaseLost", `"${draft.key}" lost its lease of ${address}`, why);
  draft.warn("ClearAssignment", `Address ${address} of "${draft.key}" is given up`, why, "Normal");
}

export function includes(all: readonly IpAddress[], address: IpAddress): boolean {
  return all.some((other) => sameAddress(address, other));
}

export function familyCount(addresses: readonly IpAddress[]): number {
  return addresses.length < 2 ? addresses.length : new Set(addresses.map(({ family }) => family)).size;
}

const nothing: readonly IpAddress[] = [];
