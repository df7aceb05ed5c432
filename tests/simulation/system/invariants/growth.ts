import type { World } from "../world/world.ts";
import type { Addresses } from "./addresses.ts";
import type { Metrics } from "./reports.ts";

/** At rest, what a process holds depends on the cluster's size, not on its past. */
export function checkGrowth(
  { nodes, scheduler }: World,
  addresses: Addresses,
  { pod, samples }: Metrics,
): void {
  // Up to two for each watch and each session; the controller also polls every speaker.
  const limit = 52 + (pod.component === "controller" ? nodes.length : 0);
  const held = { timers: pod.process?.timers ?? 0, descriptors: pod.process?.descriptors.size ?? 0 };
  for (const [what, count] of Object.entries(held))
    if (count > limit) scheduler.fail("bounded", `${pod.name} has ${count} ${what}; the limit is ${limit}`);
  const existing = new Set([...addresses.all(), ...addresses.held.keys()]);
  for (const sample of samples) {
    const [, subject] = /[{,](?:ip|service)="(?:[a-z]+\/)?([^"]+)"/.exec(sample) ?? [];
    if (subject && !existing.has(subject)) scheduler.fail("bounded", `${pod.name} still reports ${sample}`);
  }
}
