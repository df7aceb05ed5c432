import { HelperFailed, unlessHelperFails } from "./helper_failure.ts";

export { HelperFailed };

/**
 * Calls `probe` until it returns something other than undefined or false, and returns that; throws with the
 * last answer or error at the time limit, and at once if a helper program fails.
 * Only for external systems, never for our own state.
 */
export async function eventually<T>(
  what: string,
  probe: () => T | undefined | false | Promise<T | undefined | false>,
  timeoutMs = 30_000,
  everyMs = 100,
): Promise<T> {
  const deadline = performance.now() + timeoutMs;
  let last: unknown;
  for (;;) {
    try {
      const answer = await unlessHelperFails(probe);
      if (answer !== undefined && answer !== false) return answer;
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
    await unlessHelperFails(() => Bun.sleep(everyMs));
  }
}
