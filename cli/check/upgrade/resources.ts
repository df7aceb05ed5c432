import { type Finding, finding } from "./finding.ts";
import { type Installed, partsToReplace } from "./workload.ts";

/** What our manifests request. */
const requests = { cpu: "50m", memory: "128Mi" } as const;
/** For a few Services; docs/migration.md has the advice for more. */
const leastMemory = "64Mi";

export const leastLimits: Finding = finding("memory.least", { least: leastMemory });

/** Limits that were chosen for MetalLB and are too low for this program, or for its requests. */
export function checkLimits(installed: Installed): Finding[] {
  return partsToReplace(installed).flatMap(({ part, workload }) => {
    const limits = workload.main?.limits ?? {};
    return Object.entries(requests).flatMap(([resource, request]) => {
      const limit = limits[resource];
      if (limit === undefined) return [];
      if (resource === "memory" && amountOf(limit) < amountOf(leastMemory))
        return [finding("limit.memory", { part, limit, least: leastMemory })];
      return amountOf(limit) < amountOf(request)
        ? [finding("limit.request", { part, resource, limit, request })]
        : [];
    });
  });
}

/** Of a Kubernetes quantity, such as 100Mi or 50m. */
function amountOf(quantity: string): number {
  const [, digits, prefix = "", binary] = quantity.match(/^(.*?)(?:([mkKMGTPE])(i)?)?$/) ?? [];
  const power = prefix === "m" ? -1 : " KMGTPE".indexOf(prefix.toUpperCase());
  return Number(digits) * (binary ? 1024 : 1000) ** power;
}
