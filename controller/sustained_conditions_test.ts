import { describe, expect, test } from "bun:test";
import { SustainedConditions } from "./sustained_conditions.ts";

/** The wall clock is an hour ahead. */
const at = (steadyMs: number) => ({ steadyMs, wallMs: steadyMs + 3_600_000 });
const values = (...names: string[]) => names.map((name) => ({ name }));

describe("SustainedConditions", () => {
  test("reports a value once after it has lasted, and once when it ends", () => {
    const lasting = new SustainedConditions<{ name: string }>(
      ({ name }) => name,
      () => 100,
    );
    expect(lasting.set(values("a"), at(0))).toEqual({
      lasting: [],
      started: [],
      ended: [],
      nextAt: 100,
    });
    expect(lasting.set(values("a"), at(99)).started).toEqual([]);
    expect(lasting.set(values("a", "b"), at(100))).toEqual({
      lasting: [{ name: "a", since: 3_600_000 }],
      started: values("a"),
      ended: [],
      nextAt: 200,
    });
    expect(lasting.set(values("a"), at(150)).started).toEqual([]);
    expect(lasting.set([], at(160))).toEqual({
      lasting: [],
      started: [],
      ended: values("a"),
      nextAt: undefined,
    });
    expect(lasting.set(values("a"), at(170)).lasting).toEqual([]);
  });

  test("does not report values that end early", () => {
    const lasting = new SustainedConditions<{ name: string }>(
      ({ name }) => name,
      () => 100,
    );
    lasting.set(values("a"), at(0));
    expect(lasting.set([], at(99))).toEqual({ lasting: [], started: [], ended: [], nextAt: undefined });
  });
});
