import type { Moment, SteadyMs } from "../mod.ts";

/** The clocks are far apart, so that a time of one fails a test in place of the other's. */
export const testEpochMs = 1_800_000_000_000;

/** `setByMs`: how far the wall clock was set meanwhile. */
export function momentOf(steadyMs: SteadyMs, setByMs = 0): Moment {
  return { wallMs: testEpochMs + steadyMs + setByMs, steadyMs };
}
