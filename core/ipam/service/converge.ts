/**
 * The decision about one Service, in two halves that write to one {@link Draft}:
 *
 * 1. settle.ts reads the request (request.ts), keeps the addresses that the Service may keep, and releases the others.
 * 2. assign.ts allocates what is missing.
 *
 * They are separate so that after a start or a change of the pools every holder is settled before any address is given
 * out. A second run on the same state changes nothing, unless the first was unfinished.
 */
import { serviceAnnotations } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { addressOfText, formatAddress, type IpAddress, sameAddress } from "#core/net/mod.ts";
import { reason, reasonText } from "#core/reason/mod.ts";
import type { Allocator } from "../allocator.ts";
import type { Claimant, Opening, WaitsFor } from "../types.ts";
import { assign } from "./assign.ts";
import { formatIdentity } from "./dhcp_identity.ts";
import { type ConvergeContext, Draft } from "./draft.ts";
import { decideExternal } from "./external_ips.ts";
import { formerAddresses } from "./renumber.ts";
import { sharingOf } from "./request.ts";
import { dhcpClientAnnotation, onRemovalAnnotation, poolAnnotation, serviceKey } from "./service_key.ts";
import { isServed, type Settled, settle } from "./settle.ts";
import { noteFormerSharing } from "./sharing_grace.ts";
import type { Decision, ServiceView } from "./types.ts";
import { rankOf, type WaitingRank } from "./waiting.ts";

/** A decision, and its effects on other Services. */
export interface Converged {
  readonly decision: Decision;
  /** Addresses that became available for waiting Services. */
  readonly openings: readonly Opening[];
  /** Set if the Service did not get everything it requested. */
  readonly waitsFor?: WaitsFor;
  /**
   * Identifies everything else that the result depends on: Services that wait for the same with equal keys get the
   * same result.
   */
  readonly waitKey: string;
  /** Set with `waitsFor`. */
  readonly rank?: WaitingRank;
  /** The Service must be decided again when the other Services have chosen. */
  readonly isUnfinished?: boolean;
  /** The Service conflicts with Services that share its address, and waits for them to change too. */
  readonly hasFormerSharing?: boolean;
}

/**
 * Decides a Service's addresses by running `begin` and `finish`. Phases other than "allocating" only register the addresses of
 * the status.
 */
export function converge(view: ServiceView, allocator: Allocator, context: ConvergeContext): Converged {
  if (context.phase !== "allocating") return adopt(view, allocator, context);
  const settled = begin(view, allocator, context);
  const converged = finish(settled);
  return {
    ...converged,
    openings: converged.openings.filter(({ address }) => wasUnavailable(settled.draft, address)),
  };
}

/**
 * The first half, for callers that settle many Services before they {@link finish} one. An address that was taken from a
 * status and released again counts as an opening then, because another Service may have been refused in between.
 */
export function begin(view: ServiceView, allocator: Allocator, context: ConvergeContext): Settled {
  return settle(new Draft(view, allocator, context, claimantOf(view, context)));
}

export function finish(settled: Settled): Converged {
  const isUnfinished = assign(settled) === "unfinished";
  const { draft } = settled;
  const holding = draft.allocator.holdingOf(draft.key);
  const addresses = holding.map(({ text }) => text).concat(formerAddresses(draft));
  const hasFormerSharing = noteFormerSharing(draft);
  const external = decideExternal(draft);
  const pool = holding[0]?.pool;
  const outlivesPool = pool !== undefined && draft.allocator.outlives(pool);
  const dhcpClient = formatIdentity(draft.key, draft.allocator.pool(pool));
  const needsWrite = differs(draft, { addresses, pool, outlivesPool, dhcpClient });
  if (needsWrite && draft.events.length > 0) warnOfDeprecated(draft);
  const isLeftAlone = !needsWrite && addresses.length === 0 && draft.view.ingress.length > 0 && draft.pending;
  if (isLeftAlone)
    draft.note("noted", reason("service.left-alone", { address: draft.view.ingress.join(", ") }));
  const events = isLeftAlone
    ? draft.events.filter((event) => event.reason !== "ClearAssignment")
    : draft.events;
  const { key: service, trace, pending } = draft;
  return {
    decision: {
      service,
      addresses,
      events,
      trace,
      needsWrite,
      pool,
      pending,
      ...(outlivesPool && { outlivesPool }),
      ...(dhcpClient && { dhcpClient }),
      external,
    },
    openings: draft.openings,
    waitsFor: draft.waitsFor,
    waitKey: draft.waitsFor ? waitKey(settled) : "",
    rank: draft.waitsFor && rankOf(settled, draft.allocator.addressesOf(draft.key)),
    isUnfinished,
    hasFormerSharing,
  };
}

/** An address that was taken from the status and released in one step was free before too, so it is no opening. */
function wasUnavailable({ heldBefore, allocator, key }: Draft, address: IpAddress): boolean {
  return [...heldBefore, ...allocator.holdingOf(key)].some((held) => sameAddress(held.address, address));
}

function waitKey({ draft, request }: Settled): string {
  const { sharing } = draft.claimant;
  const held = draft.allocator.addressesOf(draft.key).map(({ family }) => family);
  const own = draft.allocator.claimantKey(draft.claimant);
  return JSON.stringify([
    request?.families,
    request?.count,
    draft.view.externalIPs,
    request?.asked.map(formatAddress),
    held,
    sharing.key === "" ? "" : sharing,
    own,
  ]);
}

function adopt(view: ServiceView, allocator: Allocator, context: ConvergeContext): Converged {
  const draft = new Draft(view, allocator, context, claimantOf(view, context));
  const pool = view.annotations[poolAnnotation];
  const isOurs = view.type === "LoadBalancer" && isServed(draft);
  if (context.phase === "standby" && (!isOurs || view.ingress.length === 0)) {
    allocator.adopt(draft.claimant, []);
    if (isOurs) return predict(view, allocator, context);
  }
  if (isOurs) {
    const status = view.ingress.map(addressOfText);
    const { kept } = allocator.adopt(draft.claimant, status, pool);
    // Another program wrote these addresses, so the Service waits for one of ours.
    if (context.phase === "standby" && pool === undefined && kept.length === 0)
      return predict(view, allocator, context);
    draft.note("noted", reason(context.phase === "standby" ? "service.following" : "service.adopting"));
  }
  const external = decideExternal(draft);
  return observed({ service: draft.key, addresses: view.ingress, external, pool, trace: draft.trace });
}

/** A decision without effects. */
function observed(decision: Omit<Decision, "events" | "needsWrite">): Converged {
  return { decision: { ...decision, events: [], needsWrite: false }, openings: [], waitKey: "" };
}

/** Predicts why the deciding process would allocate nothing to the Service; allocates nothing itself. */
function predict(view: ServiceView, allocator: Allocator, context: ConvergeContext): Converged {
  const settled = begin(view, allocator, { ...context, phase: "allocating", previous: undefined });
  const { service, pending, trace } = finish(settled).decision;
  allocator.release(service, { isTentative: true });
  const why = reason("service.following");
  const step = { stage: "service", subject: service, verdict: "noted", why } as const;
  return observed({
    service,
    addresses: [],
    trace: [step, ...(pending ? trace : [])],
    pending: pending ?? why,
  });
}

export function claimantOf(view: ServiceView, context: ConvergeContext): Claimant {
  return {
    service: context.key ?? serviceKey(view),
    namespace: view.namespace,
    namespaceLabels: context.namespaceLabels(view.namespace),
    labels: view.labels,
    sharing: sharingOf(view),
    ingress: view.ingress,
  };
}

/**
 * Whether the object must be written. A status that is not ours is left alone; only our annotation marks it as ours.
 */
export function differs(
  { view, allocator, context }: Pick<Draft, "view" | "allocator" | "context">,
  {
    addresses,
    pool,
    outlivesPool,
    dhcpClient,
  }: Pick<Decision, "addresses" | "pool" | "dhcpClient"> & { outlivesPool?: boolean },
): boolean {
  const annotated = view.annotations[poolAnnotation];
  const isSame =
    annotated === pool &&
    view.annotations[onRemovalAnnotation] === (outlivesPool ? "keep" : undefined) &&
    (dhcpClient === undefined || view.annotations[dhcpClientAnnotation] === dhcpClient) &&
    !view.hasIrregularIngress &&
    isEqual(view.ingress, addresses);
  if (isSame) return false;
  if (view.type !== "LoadBalancer") {
    const gaveUp = (context.previous?.addresses.length ?? 0) > 0 && view.ingress.length > 0;
    return annotated !== undefined || gaveUp;
  }
  if ((view.loadBalancerClass ?? "") !== (context.loadBalancerClass ?? "")) return false;
  if (annotated !== undefined || addresses.length > 0) return true;
  // Another program's addresses stay until we have one to give. One of our pools belongs to another Service.
  const wasOurs =
    view.statusWriter === "controller" || context.previous?.needsWrite || context.previous?.addresses.length;
  const isInPool = view.ingress.map(addressOfText).some((address) => allocator.poolOf(address));
  return isInPool || (allocator.hasPools && Boolean(wasOurs));
}

function warnOfDeprecated({ view, events }: Draft): void {
  const used = Object.values(serviceAnnotations).filter(
    ({ formerName }) => formerName && formerName in view.annotations,
  );
  for (const { name, formerName } of used.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const message = `Annotation "${formerName}" is deprecated; write it as "${name}"`;
    events.push({ type: "Warning", reason: "deprecatedAnnotation", message });
  }
}

/**
 * Returns whether both decisions have the same effect. The traces count only for a pending Service, because its reason names
 * only the first few pools, and reports read the others from the trace.
 */
export function sameDecision(a: Decision | undefined, b: Decision): boolean {
  return (
    a !== undefined &&
    b.events.length === 0 &&
    a.needsWrite === b.needsWrite &&
    a.pool === b.pool &&
    isEqual(a.external, b.external) &&
    a.outlivesPool === b.outlivesPool &&
    isEqual(a.addresses, b.addresses) &&
    (a.pending && reasonText(a.pending)) === (b.pending && reasonText(b.pending)) &&
    (!b.pending || isEqual(a.trace, b.trace))
  );
}
