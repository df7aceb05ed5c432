import { type ReasonCode, reason } from "#core/reason/mod.ts";
import { l2Annotations } from "../annotations/table.ts";
import { matchesAnySelector } from "../selector.ts";
import type { Config, L2Advertisement } from "../types.ts";
import { type ConfigFinding, finding, type LintFacts } from "./types.ts";

/** Election settings of an L2Advertisement that another one for the same Services overrides. */
export function lintPolicies({ l2Advertisements }: Config, facts: LintFacts): ConfigFinding[] {
  return l2Advertisements.flatMap((ad) => {
    const others = l2Advertisements.filter((other) => other !== ad);
    const failbackMs = (each: L2Advertisement) => each.policy?.failbackAfterMs ?? 0;
    const find = (
      name: keyof typeof l2Annotations,
      code: ReasonCode,
      isInTheWay: (other: L2Advertisement) => boolean,
    ) => {
      for (const other of others) {
        const pool = isInTheWay(other) ? sharedPool(ad, other, facts) : undefined;
        if (pool !== undefined)
          return [
            finding(
              "L2Advertisement",
              ad.name,
              l2Annotations[name].path,
              reason(code, { other: other.name, pool }),
            ),
          ];
      }
      return [];
    };
    return [
      ...find("failback", "lint.failback-differs", (other) => failbackMs(other) > failbackMs(ad)),
      ...(ad.policy?.isSpread
        ? find("spread", "lint.spread-partial", (other) => !other.policy?.isSpread)
        : []),
    ];
  });
}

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
