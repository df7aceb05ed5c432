/**
 * The recommended memory limit of each container, in MiB, for up to 100 dual-stack Services. It covers the container's
 * peak use after its histories have filled up and its functions have been compiled, about 50 MiB of program code that the
 * container is charged for after a reboot, and a reserve. `bun run bench churn` measures that peak, and docs/benchmarks.md
 * has the figures.
 */
export const memoryRecommendedMi = { controller: 192, speaker: 256 } as const;

/**
 * The smallest memory limits, in MiB, with which the containers work. They hold a container's data, but the kernel may
 * evict its code again and again. The controller's data includes a full record of former addresses. The check before an
 * upgrade compares a cluster's limits with them.
 */
export const memoryMinimumMi = { controller: 128, speaker: 80, speakerWithNetAdmin: 100 } as const;

/** Converts a Kubernetes quantity, such as 100Mi or 50m, to a plain number. */
export function amountOf(quantity: string): number {
  const [, digits, prefix = "", binary] = quantity.match(/^(.*?)(?:([mkKMGTPE])(i)?)?$/) ?? [];
  const power = prefix === "m" ? -1 : " KMGTPE".indexOf(prefix.toUpperCase());
  return Number(digits) * (binary ? 1024 : 1000) ** power;
}
