import {
  addressCount,
  asksForEgress,
  foreignRequest,
  foreignSharingKey,
  parseRequestedAddresses,
  serviceAnnotations,
} from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import {
  addressOfText,
  type Family,
  familyNames,
  formatAddress,
  type IpAddress,
  parseAddress,
} from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { notShared } from "../sharing.ts";
import type { FamilyDemand, Sharing } from "../types.ts";
import type { Draft } from "./draft.ts";
import { dhcpClientAnnotation, onRemovalAnnotation, poolAnnotation } from "./service_key.ts";
import type { ServiceView } from "./types.ts";

const { addressPool, ignoreLoadBalancerIp, loadBalancerIps, sharingKey } = serviceAnnotations;

/** The addresses that a Service requests, from its spec and its annotations in both spellings. */
export interface ServiceRequest {
  readonly families: FamilyDemand;
  /** Addresses of each family. Undefined if the annotation is wrong: then it keeps as many as it has. */
  readonly count: number | undefined;
  /** The first address of each family; an empty list means any. */
  readonly addresses: readonly IpAddress[];
  /** `spec.externalIPs` of the wanted families, as a gateway's controller writes them; allocated if they are in a pool and free. */
  readonly preferred: readonly IpAddress[];
  /** The addresses that the Service asks another load balancer for. They may come from any pool that serves the Service. */
  readonly asked: readonly IpAddress[];
  /** The fault in the requested addresses. */
  readonly wrong?: Reason;
  /** The only pool from which the Service accepts addresses. */
  readonly pool?: string;
}

export function requestOf(draft: Draft, families: FamilyDemand): ServiceRequest {
  const { view, allocator } = draft;
  const named = addressPool.read(view);
  const { single, pool = named } = loadBalancerIpOf(draft, named);
  const requested = requestedAddresses(view, single);
  const wrong = Array.isArray(requested) ? familyMismatch(requested, families) : requested;
  const count = addressCount(view.annotations);
  const placed = (address: IpAddress) => allocator.inCurrentPrefix(address, pool ?? draft.lastPool);
  return {
    families,
    count: typeof count === "number" ? count : undefined,
    addresses: Array.isArray(requested) ? requested.map(placed) : [],
    preferred: ofFamilies(view.externalIPs?.map(addressOfText), families),
    asked: ofFamilies(foreignRequest(view)?.addresses, families),
    wrong,
    pool,
  };
}

/**
 * `spec.loadBalancerIP`, or "" if the Service or its pool says to ignore it. A Service that has no pool yet gets its
 * address from the `pool` that ignores the field, so that the result is the same afterwards.
 */
function loadBalancerIpOf(draft: Draft, named: string | undefined): { single: string; pool?: string } {
  const { view, allocator } = draft;
  const single = view.loadBalancerIP ?? "";
  if (single === "") return { single };
  const isIgnored = ignoreLoadBalancerIp.read(view);
  if (isIgnored) draft.note("noted", reason("service.ip-ignored", { address: single }));
  if (isIgnored !== undefined) return { single: isIgnored ? "" : single };
  const own = allocator.pool(named ?? draft.heldBefore[0]?.pool ?? draft.lastPool);
  const [first = ""] = (loadBalancerIps.text(view) || single).split(",");
  const address = parseAddress(first.trim());
  const home = own ?? (address && allocator.poolOf(address));
  const pool = (home ? [home] : allocator.automaticPools(draft.claimant)).find(
    ({ policy }) => policy?.ignoresLoadBalancerIp,
  );
  if (!pool) return { single };
  draft.note("noted", reason("service.ip-ignored-by-pool", { address: single, pool: pool.name }));
  return { single: "", ...(!own && named === undefined && { pool: pool.name }) };
}

const none: readonly IpAddress[] = [];

function ofFamilies(
  all: readonly IpAddress[] | undefined,
  { primary, secondary }: FamilyDemand,
): readonly IpAddress[] {
  return all?.filter(({ family }) => family === primary || family === secondary) ?? none;
}

/** The conditions for sharing an address (MetalLB's allow-shared-ip). */
export function sharingOf(view: ServiceView): Sharing {
  const key = sharingKey.read(view) || foreignSharingKey(view);
  if (!key) return notShared;
  // Under Local a node without a backend drops the traffic, so only Services with the same backends may share.
  const backend =
    view.externalTrafficPolicy === "Local"
      ? Object.entries(view.selector)
          .map(([label, value]) => `${label}=${value}`)
          .sort()
          .join()
      : "";
  const isPassedOn = (backend !== "" && serviceAnnotations.serveFrom.read(view) === "all-nodes") || undefined;
  return {
    key,
    backend,
    isPassedOn,
    hasEgress: asksForEgress(view) || undefined,
    ports: view.ports.map(({ port, protocol }) => `${port}/${protocol}`),
  };
}

/** The families of the clusterIPs that the policy wants, or why they are not known. */
export function familiesOf(view: ServiceView): FamilyDemand | Reason {
  const families = view.clusterIPs.map((each) => addressOfText(each).family);
  const [first, second, ...more] = families;
  if (!first || first === second || more.length > 0) {
    return reason("service.cluster-ips-malformed", { text: JSON.stringify(view.clusterIPs) });
  }
  if (view.ipFamilyPolicy === "SingleStack") return { primary: first, bothRequired: false };
  const bothRequired = view.ipFamilyPolicy === "RequireDualStack";
  if (!second) {
    if (bothRequired)
      return reason("service.not-enough-cluster-ips", { text: JSON.stringify(view.clusterIPs) });
    return { primary: first, bothRequired: false };
  }
  const primary: Family = view.ipFamilies[0] === "IPv6" ? "ipv6" : "ipv4";
  return { primary, secondary: primary === "ipv4" ? "ipv6" : "ipv4", bothRequired };
}

function requestedAddresses(view: ServiceView, single: string): IpAddress[] | Reason {
  const listed = loadBalancerIps.text(view);
  if (listed && single) return reason("address.two-requests");
  return listed || single ? parseRequestedAddresses(listed || single) : [];
}

/** A single-stack Service requests one address of its family, a dual-stack Service one of each. */
function familyMismatch(requested: readonly IpAddress[], families: FamilyDemand): Reason | undefined {
  if (requested.length === 0) return undefined;
  const wanted = families.secondary ? 2 : 1;
  if (requested.length === wanted && (wanted === 2 || requested[0]?.family === families.primary))
    return undefined;
  return reason("address.family", {
    wanted: wantedFamilies(families),
    address: requested.map(formatAddress).join(", "),
    actual: requested.map(({ family }) => familyNames[family]).join(" and "),
  });
}

export function wantedFamilies({ primary, secondary }: FamilyDemand): string {
  return secondary ? "one IPv4 and one IPv6 address" : `one ${familyNames[primary]} address`;
}

/** Whether two versions of a Service must lead to the same decision: only their status may differ. */
export function sameRequest(a: ServiceView, b: ServiceView): boolean {
  return (
    a.type === b.type &&
    a.loadBalancerClass === b.loadBalancerClass &&
    a.loadBalancerIP === b.loadBalancerIP &&
    a.ipFamilyPolicy === b.ipFamilyPolicy &&
    a.externalTrafficPolicy === b.externalTrafficPolicy &&
    a.creationTimestampMs === b.creationTimestampMs &&
    isEqual(a.externalIPs ?? [], b.externalIPs ?? []) &&
    isEqual(a.clusterIPs, b.clusterIPs) &&
    isEqual(a.ipFamilies, b.ipFamilies) &&
    a.ports.length === b.ports.length &&
    a.ports.every(
      ({ port, protocol }, at) => b.ports[at]?.port === port && b.ports[at]?.protocol === protocol,
    ) &&
    isEqual(a.labels, b.labels) &&
    isEqual(a.selector, b.selector) &&
    hasAll(a.annotations, b.annotations) &&
    hasAll(b.annotations, a.annotations)
  );
}

/** Our own annotations contain results, not requests. */
function isResult(name: string): boolean {
  return name === poolAnnotation || name === onRemovalAnnotation || name === dhcpClientAnnotation;
}

type Texts = Readonly<Record<string, string>>;

function hasAll(map: Texts, of: Texts): boolean {
  if (map === of) return true;
  for (const name in of) if (map[name] !== of[name] && !isResult(name)) return false;
  return true;
}
