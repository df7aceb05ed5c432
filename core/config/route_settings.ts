import { bgpAnnotations } from "./annotations/table.ts";
import type { BgpAdvertisement } from "./types.ts";

/** The usual value for iBGP peers if none is configured (RFC 4271 §5.1.5 has no default). */
const localPrefUnset = 100;
const { asPathPrepend, med, weightByEndpoints } = bgpAnnotations;

/** Settings that a route has only once, so two advertisements of one route must agree on them. */
const settings: readonly { name: string; path: string; of(ad: BgpAdvertisement): string | number }[] = [
  { name: "localPref", path: "spec.localPref", of: (ad) => ad.localPref ?? localPrefUnset },
  { name: asPathPrepend.name, path: asPathPrepend.path, of: (ad) => ad.asPathPrepend ?? 0 },
  { name: med.name, path: med.path, of: (ad) => ad.med ?? "none" },
  { name: weightByEndpoints.name, path: weightByEndpoints.path, of: (ad) => String(ad.isWeighted ?? false) },
];

export interface Disagreement {
  readonly setting: string;
  readonly path: string;
  readonly ours: string | number;
  readonly theirs: string | number;
}

/** The first such setting in which they differ. */
export function disagreement(ad: BgpAdvertisement, other: BgpAdvertisement): Disagreement | undefined {
  const found = settings.find(({ of }) => of(ad) !== of(other));
  if (!found) return undefined;
  const isField = found.name === asPathPrepend.name && (ad.asPathPrepend ? ad : other).isPrependInSpec;
  const { name, path } = isField ? { name: "asPathPrepend", path: "spec.asPathPrepend" } : found;
  return { setting: name, path, ours: found.of(ad), theirs: found.of(other) };
}
