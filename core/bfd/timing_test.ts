import { expect, test } from "bun:test";
import fc from "fast-check";
import { nextPeriodicAt } from "./timing.ts";

test("a packet that is moved to a tick keeps the jitter of RFC 5880 §6.8.7", () => {
  const cases = fc.record({
    intervalMs: fc.integer({ min: 10, max: 100 }),
    detectMult: fc.constantFrom(1, 3),
    now: fc.nat(1_000),
    permille: fc.nat(999),
  });
  fc.assert(
    fc.property(cases, ({ intervalMs, detectMult, now, permille }) => {
      const at = nextPeriodicAt(intervalMs * 1_000, detectMult, {
        now,
        random: () => permille / 1_000,
        tickMs: 4,
      });
      expect(at - now).toBeGreaterThanOrEqual(0.75 * intervalMs);
      expect(at - now).toBeLessThanOrEqual((detectMult === 1 ? 0.9 : 1) * intervalMs + 1e-9);
    }),
  );
});

test("256 sessions at 50 ms need three wake-ups for their next packets", () => {
  const times = Array.from({ length: 256 }, (_, index) =>
    nextPeriodicAt(50_000, 3, { now: 0, random: () => index / 256, tickMs: 4 }),
  );
  expect([...new Set(times)]).toEqual([40, 44, 48]);
});
