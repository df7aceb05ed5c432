import { type Annotated, hasAny } from "./annotations/annotation.ts";
import { bgpAnnotations, l2Annotations } from "./annotations/table.ts";
import { parseCommunity } from "./community.ts";
import type { FieldReader, Report } from "./field_reader.ts";
import { origins } from "./origins.ts";
import { parseSelector, parseSelectors } from "./parse_selector.ts";
import { matchesAnySelector } from "./selector.ts";
import type { BgpAdvertisement, CommunityText, L2Advertisement, Pool, Resource } from "./types.ts";

/** The CRD's field is an int32, as in MetalLB. */
const localPrefMax = 0x7fff_ffff;

/** `pools` is empty until {@link withPools}. */
export function parseL2Advertisement(spec: FieldReader, { metadata }: Resource): L2Advertisement {
  const policy = parseL2Policy(metadata, spec.report);
  const interfacePatterns = l2Annotations.interfaces.check(metadata, "advertisement", spec.report);
  return {
    name: metadata.name,
    ...parseSelection(spec),
    interfaces: spec.texts("interfaces"),
    interfacePatterns,
    preferredNodeSelectors: spec.objects("preferredNodeSelectors").map((entry) => {
      const weight = entry.integer("weight", 1, 100);
      for (const field of ["weight", "preference"]) {
        if (!entry.has(field)) entry.reject(field, "rule.field-missing");
      }
      return { weight: weight ?? 1, preference: parseSelector(entry.object("preference")) };
    }),
    policy,
    serveFrom: l2Annotations.serveFrom.check(metadata, "advertisement", spec.report),
  };
}

/** `pools` is empty until {@link withPools}. */
export function parseBgpAdvertisement(
  spec: FieldReader,
  { metadata }: Resource,
  aliases: ReadonlyMap<string, CommunityText>,
): BgpAdvertisement {
  const selection = parseSelection(spec);
  const aggregationLength = spec.integer("aggregationLength", 1, 32) ?? 32;
  const aggregationLengthV6 = spec.integer("aggregationLengthV6", 0, 128) ?? 128;
  if (selection.serviceSelectors.length > 0) {
    for (const [name, length, full] of [
      ["aggregationLength", aggregationLength, 32],
      ["aggregationLengthV6", aggregationLengthV6, 128],
    ] as const) {
      if (length === full) continue;
      spec.reject(name, "rule.advertisement-selectors-with-aggregation", { length, full });
    }
  }
  const localPref = spec.integer("localPref", 0, localPrefMax);
  return {
    name: metadata.name,
    ...selection,
    aggregationLength,
    aggregationLengthV6,
    ...(localPref !== undefined && { localPref }),
    communities: parseCommunities(spec, aliases),
    peers: spec.uniqueTexts("peers"),
    ...parsePrepend(spec, metadata),
    med: bgpAnnotations.med.check(metadata, "advertisement", spec.report),
    isWeighted: bgpAnnotations.weightByEndpoints.check(metadata, "advertisement", spec.report) || undefined,
    serveFrom: bgpAnnotations.serveFrom.check(metadata, "advertisement", spec.report),
  };
}

function parsePrepend(
  spec: FieldReader,
  metadata: Resource["metadata"],
): Pick<BgpAdvertisement, "asPathPrepend" | "isPrependInSpec"> {
  const annotated = bgpAnnotations.asPathPrepend.check(metadata, "advertisement", spec.report) || undefined;
  const count = spec.integer("asPathPrepend", 1, 10);
  if (count === undefined) return { asPathPrepend: annotated };
  if (annotated !== undefined && annotated !== count)
    spec.reject("asPathPrepend", "rule.advertisement-prepend-twice", { count, annotated });
  return { asPathPrepend: count, isPrependInSpec: true };
}

function parseSelection(spec: FieldReader) {
  const named = spec.uniqueTexts("ipAddressPools");
  const selectors = parseSelectors(spec, "ipAddressPoolSelectors");
  return {
    pools: new Set<string>(),
    ...(named.length > 0 && { ipAddressPools: named }),
    ...(selectors.length > 0 && { ipAddressPoolSelectors: selectors }),
    nodeSelectors: parseSelectors(spec, "nodeSelectors"),
    serviceSelectors: parseSelectors(spec, "serviceSelectors"),
  };
}

type PoolSelection = Pick<BgpAdvertisement, "ipAddressPools" | "ipAddressPoolSelectors">;

/** By name or by label; an advertisement without names and selectors selects every pool. */
export function selectsPool(
  { ipAddressPools, ipAddressPoolSelectors }: PoolSelection,
  { name, labels }: Pool,
): boolean {
  if (!ipAddressPools && !ipAddressPoolSelectors) return true;
  if (ipAddressPools?.includes(name)) return true;
  return ipAddressPoolSelectors !== undefined && matchesAnySelector(ipAddressPoolSelectors, labels);
}

/** Fills in the names of the pools that the advertisements select. */
export function withPools<T extends L2Advertisement | BgpAdvertisement>(
  ads: readonly T[],
  pools: readonly Pool[],
): T[] {
  // Shared by all that select every pool: a thousand sets of a thousand names would be a million entries.
  const every = new Set(pools.map(({ name }) => name));
  return ads.map((ad) => {
    const complete = { ...ad, pools: namesOf(ad, pools, every) };
    const origin = origins.get(ad);
    if (origin) origins.set(complete, origin);
    return complete;
  });
}

function namesOf(ad: PoolSelection, pools: readonly Pool[], every: ReadonlySet<string>): ReadonlySet<string> {
  const { ipAddressPools: named = [], ipAddressPoolSelectors: selectors } = ad;
  if (!selectors) return named.length === 0 ? every : new Set(named.filter((name) => every.has(name)));
  return new Set(pools.filter((pool) => selectsPool(ad, pool)).map(({ name }) => name));
}

function parseCommunities(spec: FieldReader, aliases: ReadonlyMap<string, CommunityText>): CommunityText[] {
  const values = spec.uniqueTexts("communities").flatMap((text, index) => {
    const alias = aliases.get(text);
    if (alias !== undefined) return [alias];
    const parsed = parseCommunity(text);
    if ("value" in parsed) return [parsed.value];
    const field = `communities[${index}]`;
    const known = [...aliases.keys()].sort().join(", ") || "none";
    if (text.includes(":")) spec.report(spec.at(field), "advertisement.community-malformed", parsed.wrong);
    else spec.reject(field, "rule.advertisement-community-unknown", { text, known });
    return [];
  });
  return [...new Set(values)];
}

/**
 * Annotations of an L2Advertisement that extend MetalLB's election. They apply only while every live speaker reports its
 * facts to the others. MetalLB's speakers ignore them, so in a mixed ring all speakers still elect the same winner.
 */
export interface L2Policy {
  /** How long a node must have been stable before it takes an address from another: 0 means at once, Infinity never. */
  readonly failbackAfterMs: number;
  readonly isSpread: boolean;
  readonly requiresConnectedRoute: boolean;
  /** How long a node must have had an endpoint before it counts like the others; 0 means at once. */
  readonly endpointDelayMs: number;
}

const { failback, spread, requireConnectedRoute, endpointDelay } = l2Annotations;

/** Undefined without such annotations. */
export function parseL2Policy(metadata: Annotated, report: Report): L2Policy | undefined {
  if (!hasAny(metadata, [failback, spread, requireConnectedRoute, endpointDelay])) return undefined;
  return {
    failbackAfterMs: failback.check(metadata, "advertisement", report),
    isSpread: spread.check(metadata, "advertisement", report) === "bounded",
    requiresConnectedRoute: requireConnectedRoute.check(metadata, "advertisement", report),
    endpointDelayMs: endpointDelay.check(metadata, "advertisement", report),
  };
}
