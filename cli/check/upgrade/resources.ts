import { amountOf, memoryMinimumMi } from "#core/cluster/mod.ts";
import { type Finding, finding } from "./finding.ts";
import { type Installed, partsToReplace } from "./workload.ts";

/** What our manifests request. */
const requests = { cpu: "50m", memory: "128Mi" } as const;
/** The installation and the migration both end at the profile, whose speakers have NET_ADMIN. */
const leastMemory = {
  controller: `${memoryMinimumMi.controller}Mi`,
  speaker: `${memoryMinimumMi.speakerWithNetAdmin}Mi`,
} as const;

export const leastLimits: Finding = finding("memory.least", leastMemory);

/** Limits that were chosen for MetalLB and are too low for this program, or for its requests. */
export function checkLimits(installed: Installed): Finding[] {
  return partsToReplace(installed).flatMap(({ part, workload }) => {
    const limits = workload.main?.limits ?? {};
    return Object.entries(requests).flatMap(([resource, request]) => {
      const limit = limits[resource];
      if (limit === undefined) return [];
      if (resource === "memory" && amountOf(limit) < amountOf(leastMemory[part]))
        return [finding("limit.memory", { part, limit, least: leastMemory[part] })];
      return amountOf(limit) < amountOf(request)
        ? [finding("limit.request", { part, resource, limit, request })]
        : [];
    });
  });
}
