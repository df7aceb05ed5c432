/** How long a node must pass a check before its addresses return. The delivery check and the network check both use this. */

/** A fault that returns within this time is a relapse. */
export const relapseWithinMs = 600_000;
export const checkDampingMs = { least: 5_000, most: 320_000 } as const;

/** Each relapse doubles the time. */
export function dampingAfterRelapse(lastMs: number): number {
  return Math.min(checkDampingMs.most, Math.max(checkDampingMs.least, 2 * lastMs));
}
