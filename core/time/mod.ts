/**
 * The two clocks. A time of one is not accepted in place of the other's; a sum or a duration is a plain number.
 *
 * ```ts
 * const deadline: SteadyMs = now.steadyMs + holdTimeMs;
 * const wrong: SteadyMs = now.wallMs; // does not compile
 * ```
 */

/** Epoch ms, for times that people and other nodes read. The clock can be set, and goes on while the machine sleeps. */
export type WallMs = number & { readonly clock?: "wall" };

/** For durations and deadlines. The clock cannot be set, but may stop while the machine sleeps. */
export type SteadyMs = number & { readonly clock?: "steady" };

/** One instant by the two clocks of a machine. */
export interface Moment {
  readonly wallMs: WallMs;
  readonly steadyMs: SteadyMs;
}

/** A time that the wall clock showed just now, by both clocks. An older one may be from before the clock was set. */
export function momentAt(wallMs: WallMs, now: Moment): Moment {
  return { wallMs, steadyMs: now.steadyMs + (wallMs - now.wallMs) };
}

/** `2026-01-31T12:00:00Z`, as metav1.Time has it. */
export function isoSeconds(at: WallMs): string {
  return Temporal.Instant.fromEpochMilliseconds(Math.floor(at)).toString({ smallestUnit: "second" });
}
