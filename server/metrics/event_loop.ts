import type { SteadyMs } from "#core/time/mod.ts";

/** The longest delay within this time is reported. */
const windowMs = 10_000;
/**
 * Each probe wakes the process, so they are frequent only while one in the window was late. At rest, they run at multiples of
 * this time, and share their wake-ups with io/jit.ts.
 */
const restProbeMs = 2_000;
const busyProbeMs = 500;
const lateMs = 100;

/** Measures how late a timer fires, which is how long other code blocked the event loop. Returns a stop function. */
export function watchEventLoop(report: (longestSeconds: number) => void): () => void {
  let lags: { at: SteadyMs; ms: number }[] = [];
  let timer = probeAfter(busyProbeMs);
  return () => clearTimeout(timer);

  function probeAfter(delayMs: number): Timer {
    const expectedAt = performance.now() + delayMs;
    return setTimeout(() => {
      const now = performance.now();
      lags = [...lags.filter(({ at }) => now - at < windowMs), { at: now, ms: now - expectedAt }];
      const longestMs = Math.max(0, ...lags.map(({ ms }) => ms));
      report(longestMs / 1000);
      timer = probeAfter(longestMs >= lateMs ? busyProbeMs : Math.ceil(restProbeMs - (now % restProbeMs)));
    }, delayMs);
  }
}
