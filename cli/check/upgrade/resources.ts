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
export function* checkLimits(installed: Installed): Generator<Finding> {
  for (const { part, workload } of partsToReplace(installed)) {
    for (const [resource, request] of Object.entries(requests)) {
      const limit = workload.main?.limits[resource];
      if (limit === undefined) continue;
      if (resource === "memory" && amountOf(limit) < amountOf(leastMemory[part]))
        yield finding("limit.memory", { part, limit, least: leastMemory[part] });
      else if (amountOf(limit) < amountOf(request))
        yield finding("limit.request", { part, resource, limit, request });
    }
  }
}
