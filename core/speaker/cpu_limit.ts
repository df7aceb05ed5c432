import type { View } from "./part.ts";

/**
 * Whether the container has a CPU limit below one core. The kernel then pauses a busy speaker for a part of every 100
 * ms.
 */
export function isThrottled({ cpuLimitMillicores = Infinity }: View<"cpuLimitMillicores">): boolean {
  return cpuLimitMillicores < 1_000;
}
