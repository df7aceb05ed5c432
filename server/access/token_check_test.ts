import { describe, expect, test } from "bun:test";
import { FixtureAuth, goodToken, identity } from "#tests/console/fixture_port.ts";
import { bearerToken, TokenCheck } from "./token_check.ts";

describe("TokenCheck", () => {
  test("checks once and caches a good answer for some seconds", async () => {
    const auth = new FixtureAuth();
    const tokens = new TokenCheck(auth);
    for (const now of [0, 5_000, 9_999])
      expect(await tokens.check(goodToken, "a", now)).toEqual({ ok: true, identity });
    expect(auth.calls).toBe(1);
    auth.valid.clear();
    expect(await tokens.check(goodToken, "a", 10_000)).toEqual({ ok: false, why: "refused" });
  });

  test("simultaneous requests with the same token share one check", async () => {
    const auth = new FixtureAuth();
    const tokens = new TokenCheck(auth);
    const results = await Promise.all(Array.from({ length: 50 }, () => tokens.check(goodToken, "a", 0)));
    expect(results.every((result) => result.ok)).toBe(true);
    expect(auth.calls).toBe(1);
  });

  test("refuses impossible tokens without a check", async () => {
    const auth = new FixtureAuth();
    const tokens = new TokenCheck(auth);
    for (const token of ["", "x".repeat(20_000)]) {
      expect(await tokens.check(token, "a", 0)).toEqual({ ok: false, why: "refused" });
    }
    expect(auth.calls).toBe(0);
  });

  test("slows down only the client that keeps failing", async () => {
    const tokens = new TokenCheck(new FixtureAuth());
    for (let attempt = 0; attempt < 10; attempt++) {
      expect(await tokens.check(`wrong${attempt}`, "a", 0)).toEqual({ ok: false, why: "refused" });
    }
    expect(await tokens.check("wrong", "a", 0)).toEqual({ ok: false, why: "limited", retryAfterMs: 6_000 });
    expect(await tokens.check(goodToken, "a", 0)).toMatchObject({ ok: false, why: "limited" });
    expect(await tokens.check(goodToken, "b", 0)).toMatchObject({ ok: true });
    expect(await tokens.check(goodToken, "a", 6_000)).toMatchObject({ ok: true });
  });

  test("distinguishes an invalid token from a missing right", async () => {
    const auth = new FixtureAuth();
    auth.forbidden.add("pod");
    const result = { ok: false, why: "forbidden", username: identity.username } as const;
    expect(await new TokenCheck(auth).check("pod", "a", 0)).toEqual(result);
    expect(await new TokenCheck(auth).checkOnce("pod", "a", 0)).toEqual(result);
  });

  test("reports that the API server is away", async () => {
    const auth = new FixtureAuth();
    auth.isAway = true;
    expect(await new TokenCheck(auth).check(goodToken, "a", 0)).toEqual({ ok: false, why: "away" });
  });
});

describe("bearerToken()", () => {
  test.each([
    ["Bearer abc.def-_~+/=", "abc.def-_~+/="],
    ["bearer  abc", "abc"],
    ["Basic abc", undefined],
    ["Bearer", undefined],
    ["Bearer a b", undefined],
    [undefined, undefined],
  ])("%p: %p", (header, token) => {
    expect(bearerToken(header)).toBe(token);
  });
});
