import { type ReasonCode, reason } from "#core/reason/mod.ts";
import type { Annotation } from "../annotations/annotation.ts";
import { l2Annotations } from "../annotations/table.ts";
import type { L2Policy } from "../parse_advertisement.ts";
import { matchesAnySelector } from "../selector.ts";
import type { Config, L2Advertisement } from "../types.ts";
import { type ConfigFinding, finding, type LintFacts } from "./types.ts";

/** Election settings of an L2Advertisement that another one for the same Services overrides. */
export function* lintPolicies({ l2Advertisements }: Config, facts: LintFacts): Generator<ConfigFinding> {
  for (const ad of l2Advertisements) {
    for (const [{ path }, code, overrides] of settings) {
      const other = l2Advertisements.find(
        (each) => overrides(each.policy, ad.policy) && sharedPool(ad, each, facts),
      );
      const pool = other && sharedPool(ad, other, facts);
      if (pool) yield finding("L2Advertisement", ad.name, path, reason(code, { other: other.name, pool }));
    }
  }
}

const { failback, spread } = l2Annotations;
const settings: [Annotation, ReasonCode, overrides: (other?: L2Policy, own?: L2Policy) => unknown][] = [
  [
    failback,
    "lint.failback-differs",
    (other, own) => (other?.failbackAfterMs ?? 0) > (own?.failbackAfterMs ?? 0),
  ],
  [spread, "lint.spread-partial", (other, own) => own?.isSpread && !other?.isSpread],
];

/** A pool for which both select a Service: any pool if both select by labels, else an existing one. */
function sharedPool(
  a: L2Advertisement,
  b: L2Advertisement,
  { services = [] }: LintFacts,
): string | undefined {
  const shared = [...a.pools].filter((pool) => b.pools.has(pool)).sort();
  if (a.serviceSelectors.length === 0 && b.serviceSelectors.length === 0) return shared[0];
  return shared.find((each) =>
    services.some(
      ({ pool, labels, addresses }) =>
        pool === each &&
        addresses.length > 0 &&
        matchesAnySelector(a.serviceSelectors, labels) &&
        matchesAnySelector(b.serviceSelectors, labels),
    ),
  );
}
