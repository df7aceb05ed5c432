import { unlessHelperFails } from "../../e2e/support/helper_failure.ts";

/** Calls a function until it returns something true; throws at the time limit, and at once if a helper program fails. */
export async function eventually<Value>(
  what: string,
  look: () => Value | Promise<Value>,
  timeoutMs = 30_000,
  pauseMs = 10,
): Promise<NonNullable<Value>> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const value = await unlessHelperFails(look);
    if (value) return value;
    if (performance.now() > deadline) throw new Error(`${what}: not within ${timeoutMs} ms`);
    await unlessHelperFails(() => Bun.sleep(pauseMs));
  }
}
