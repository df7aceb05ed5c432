import type { View } from "./part.ts";

/** With a limit below a whole core, the kernel pauses a busy speaker for a part of every 100 ms. */
export function isThrottled({ cpuLimitMillicores = Infinity }: View<"cpuLimitMillicores">): boolean {
  return cpuLimitMillicores < 1_000;
}
