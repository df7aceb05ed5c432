/**
 * The smallest memory limit of each container, in MiB, for up to 100 dual-stack Services: its peak during faults, and a
 * reserve. `tests/cluster/limits_test.ts` measures the peaks, and docs/benchmarks.md has them.
 */
export const memoryMinimumMi = { controller: 64, speaker: 80, speakerWithNetAdmin: 100 } as const;

/** Of a Kubernetes quantity, such as 100Mi or 50m. */
export function amountOf(quantity: string): number {
  const [, digits, prefix = "", binary] = quantity.match(/^(.*?)(?:([mkKMGTPE])(i)?)?$/) ?? [];
  const power = prefix === "m" ? -1 : " KMGTPE".indexOf(prefix.toUpperCase());
  return Number(digits) * (binary ? 1024 : 1000) ** power;
}
