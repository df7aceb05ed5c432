/**
 * The two clocks. A time of one is not accepted in place of the other's; a sum or a duration is a plain number.
 *
 * ```ts
 * const deadline: SteadyMs = now.steadyMs + holdTimeMs;
 * const wrong: SteadyMs = now.wallMs; // does not compile
 * ```
 */

export { checkDampingMs, dampingAfterRelapse, relapseWithinMs } from "./damping.ts";
export * from "./failover.ts";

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

/** A smaller change of the offset between the clocks may be a pause between their two readings. */
const clockStepMs = 500;

/**
 * Converts times from the steady clock to the wall clock. The offset between the two differs a little at each reading. This class
 * keeps it until the wall clock is set, so that a time that has not changed is reported unchanged.
 */
export class WallOffset {
  #offsetMs: number | undefined;

  /** Returns by how many milliseconds the wall clock has been set ahead since the last reading, which is 0 if it has not been set. */
  follow({ wallMs, steadyMs }: Moment): number {
    const offsetMs = wallMs - steadyMs;
    this.#offsetMs ??= offsetMs;
    const stepMs = offsetMs - this.#offsetMs;
    if (Math.abs(stepMs) <= clockStepMs) return 0;
    this.#offsetMs = offsetMs;
    return Math.round(stepMs);
  }

  toWall(at: SteadyMs, now: Moment): WallMs {
    this.follow(now);
    return Math.round(at + (this.#offsetMs ?? 0));
  }
}

/** `2026-01-31T12:00:00Z`, as metav1.Time has it. */
export function isoSeconds(at: WallMs): string {
  return Temporal.Instant.fromEpochMilliseconds(Math.floor(at)).toString({ smallestUnit: "second" });
}

/** The time that an ISO text names, or undefined if it names none. */
export function parseIsoTime(text: string): WallMs | undefined {
  try {
    return Temporal.Instant.from(text).epochMilliseconds;
  } catch {
    return undefined;
  }
}
