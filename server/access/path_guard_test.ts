import { describe, expect, test } from "bun:test";
import type { PathAccess } from "../ports/access.ts";
import { PathGuard } from "./path_guard.ts";

function start() {
  const calls: string[] = [];
  const answers = new Map<string, PathAccess>([["good", { code: "allowed" }]]);
  let isAway = false;
  const guard = new PathGuard({
    async review(token, path) {
      calls.push(`${token} ${path}`);
      if (isAway) throw new Error("ECONNREFUSED");
      return answers.get(token) ?? { code: "unauthenticated" };
    },
  });
  const check = (token: string, now = 0, from = "192.0.2.1") => guard.check(token, "/metrics", from, now);
  return { guard, calls, answers, check, away: (yes: boolean) => (isAway = yes) };
}

describe("PathGuard", () => {
  test("checks an allowed token once a minute, so that a revoked one is soon refused", async () => {
    const { check, calls, answers } = start();
    expect(await check("good", 0)).toEqual({ code: "allowed" });
    answers.delete("good");
    expect(await check("good", 59_999)).toEqual({ code: "allowed" });
    expect(calls).toEqual(["good /metrics"]);
    expect(await check("good", 60_000)).toEqual({ code: "unauthenticated" });
  });

  test("checks a refused token every 10 s, so that a new right soon takes effect", async () => {
    const { check, calls, answers } = start();
    answers.set("ann", { code: "forbidden", username: "ann" });
    expect(await check("ann", 0)).toEqual({ code: "forbidden", username: "ann" });
    answers.set("ann", { code: "allowed" });
    expect(await check("ann", 9_999)).toEqual({ code: "forbidden", username: "ann" });
    expect(await check("ann", 10_000)).toEqual({ code: "allowed" });
    expect(calls).toHaveLength(2);
  });

  test("an answer applies to one path only", async () => {
    const { guard, calls, check } = start();
    await check("good");
    await guard.check("good", "/debug", "192.0.2.1", 0);
    expect(calls).toEqual(["good /metrics", "good /debug"]);
  });

  test("simultaneous requests share one check", async () => {
    const { check, calls } = start();
    for (const result of await Promise.all([check("good"), check("good"), check("good")])) {
      expect(result).toEqual({ code: "allowed" });
    }
    expect(calls).toHaveLength(1);
  });

  test("failures of the API server are not cached, and limited in number", async () => {
    const { check, away, calls } = start();
    away(true);
    for (let turn = 0; turn < 10; turn++) expect(await check("good")).toEqual({ code: "away" });
    expect(await check("good")).toEqual({ code: "limited", retryAfterMs: 6_000 });
    expect(calls).toHaveLength(10);
    away(false);
    expect(await check("good", 6_000)).toEqual({ code: "allowed" });
  });

  test("ten wrong tokens make a client wait, but not others, nor one with a cached token", async () => {
    const { check, calls } = start();
    await check("good");
    for (let turn = 0; turn < 10; turn++) await check(`wrong${turn}`);
    expect(await check("wrong10")).toEqual({ code: "limited", retryAfterMs: 6_000 });
    expect(calls).toHaveLength(11);
    expect(await check("good")).toEqual({ code: "allowed" });
    expect(await check("wrong10", 0, "192.0.2.2")).toEqual({ code: "unauthenticated" });
  });

  test("does not check an empty token or one that is too long", async () => {
    const { check, calls } = start();
    for (const token of ["", "x".repeat(16_385)]) {
      expect(await check(token)).toEqual({ code: "unauthenticated" });
    }
    expect(calls).toEqual([]);
  });

  test("caches a thousand answers and drops the oldest", async () => {
    const { check, calls, answers } = start();
    for (let turn = 0; turn <= 1_000; turn++) {
      answers.set(`t${turn}`, { code: "allowed" });
      await check(`t${turn}`);
    }
    await check("t1");
    expect(calls).toHaveLength(1_001);
    await check("t0");
    expect(calls).toHaveLength(1_002);
  });
});
