import { HelperFailed, unlessHelperFails } from "./helper_failure.ts";

type NotYet = undefined | null | false;

/**
 * Calls `probe` until it returns something other than undefined, null or false, and returns that. A probe that throws is called
 * again. The wait fails at the time limit with the last answer or error, and at once if a helper program fails.
 */
export async function eventually<T>(
  what: string,
  probe: () => T | NotYet | Promise<T | NotYet>,
  timeoutMs = 30_000,
  pauseMs?: number,
): Promise<T> {
  const deadline = performance.now() + timeoutMs;
  let last: unknown;
  for (;;) {
    const askedAt = performance.now();
    try {
      const answer = await unlessHelperFails(probe);
      if (answer !== undefined && answer !== null && answer !== false) return answer;
      last = answer;
    } catch (error) {
      if (error instanceof HelperFailed) throw error;
      last = error;
    }
    if (performance.now() > deadline) {
      throw new Error(
        `Waited ${timeoutMs} ms in vain: ${what}. Last: ${last instanceof Error ? last.message : last}`,
      );
    }
    await unlessHelperFails(() => Bun.sleep(pauseMs ?? pauseAfter(performance.now() - askedAt)));
  }
}

/** A cheap probe is repeated after 10 ms. One that starts a program gets up to 100 ms, which leaves the CPU to the product. */
function pauseAfter(probeMs: number): number {
  return Math.min(100, Math.max(10, 5 * probeMs));
}
