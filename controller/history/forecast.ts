/** Predicts from a pool's past use when it will run out of addresses. */
import type { WallMs } from "#core/time/mod.ts";

/** How many addresses of a pool were held at that time. */
export interface UseSample {
  at: WallMs;
  used: number;
}

const hourMs = 3_600_000;
/** A trend over less time than this is meaningless. */
const spanMinMs = 12 * hourMs;
/** A forecast uses the samples of this period. */
const recentMs = 14 * 24 * hourMs;
/** A linear forecast is useless beyond this time. */
const aheadMaxMs = 365 * 24 * hourMs;

/**
 * When a pool of this size will be full if its use continues as in the samples (a straight line by least squares). The result is
 * undefined if the use does not grow, or if there is too little data.
 */
export function fullAt(all: readonly UseSample[], total: number, now: WallMs): WallMs | undefined {
  const samples = all.filter(({ at }) => now - recentMs <= at && at <= now);
  const [first] = samples;
  const last = samples.at(-1);
  if (!first || !last || last.at - first.at < spanMinMs || last.used >= total) return undefined;
  const count = samples.length;
  const meanAt = samples.reduce((sum, { at }) => sum + (at - now) / count, 0);
  const meanUsed = samples.reduce((sum, { used }) => sum + used / count, 0);
  let [along, across] = [0, 0];
  for (const { at, used } of samples) {
    along += (at - now - meanAt) ** 2;
    across += (at - now - meanAt) * (used - meanUsed);
  }
  const perMs = across / along;
  // The forecast starts at the current value, because the line may be above or below it.
  const leftMs = (total - last.used) / perMs;
  return perMs > 0 && leftMs <= aheadMaxMs ? Math.round(now + leftMs) : undefined;
}
