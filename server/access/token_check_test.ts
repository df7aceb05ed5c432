import { describe, expect, test } from "bun:test";
import { FixtureAuth, goodToken, identity } from "#tests/console/fixture_port.ts";
import { bearerToken, TokenCheck } from "./token_check.ts";

describe("TokenCheck", () => {
  test("checks once and caches a good answer for some seconds", async () => {
    const auth = new FixtureAuth();
    const tokens = new TokenCheck(auth);
    for (const now of [0, 5_000, 9_999])
      expect(await tokens.check(goodToken, { peer: "a" }, now)).toEqual({ ok: true, identity });
    expect(auth.calls).toBe(1);
    auth.valid.clear();
    expect(await tokens.check(goodToken, { peer: "a" }, 10_000)).toEqual({ ok: false, why: "refused" });
  });

  test("simultaneous requests with the same token share one check", async () => {
    const auth = new FixtureAuth();
    const tokens = new TokenCheck(auth);
    const results = await Promise.all(
      Array.from({ length: 50 }, () => tokens.check(goodToken, { peer: "a" }, 0)),
    );
    expect(results.every((result) => result.ok)).toBe(true);
    expect(auth.calls).toBe(1);
  });

  test("refuses impossible tokens without a check", async () => {
    const auth = new FixtureAuth();
    const tokens = new TokenCheck(auth);
    for (const token of ["", "x".repeat(20_000)]) {
      expect(await tokens.check(token, { peer: "a" }, 0)).toEqual({ ok: false, why: "refused" });
    }
    expect(auth.calls).toBe(0);
  });

  test("slows down only the client that keeps failing", async () => {
    const tokens = new TokenCheck(new FixtureAuth());
    for (let attempt = 0; attempt < 10; attempt++) {
      expect(await tokens.check(`wrong${attempt}`, { peer: "a" }, 0)).toEqual({ ok: false, why: "refused" });
    }
    expect(await tokens.check("wrong", { peer: "a" }, 0)).toEqual({
      ok: false,
      why: "limited",
      retryAfterMs: 6_000,
    });
    expect(await tokens.check(goodToken, { peer: "a" }, 0)).toMatchObject({ ok: false, why: "limited" });
    expect(await tokens.check(goodToken, { peer: "b" }, 0)).toMatchObject({ ok: true });
    expect(await tokens.check(goodToken, { peer: "a" }, 6_000)).toMatchObject({ ok: true });
  });

  test.each([
    ["browser", 100],
    ["forwardedFor", 200],
  ])("a client that makes up a new %s each time gets %d attempts", async (field, attempts) => {
    const auth = new FixtureAuth();
    const tokens = new TokenCheck(auth);
    for (let attempt = 0; attempt < 300; attempt++) {
      await tokens.checkOnce("wrong", { peer: "a", [field]: String(attempt) }, 0);
    }
    expect(auth.calls).toBe(attempts);
  });

  test("a client that a proxy names cannot lock out the proxy's other users", async () => {
    const tokens = new TokenCheck(new FixtureAuth());
    for (let attempt = 0; attempt < 300; attempt++) {
      await tokens.checkOnce("wrong", { peer: "proxy", forwardedFor: "a", browser: String(attempt) }, 0);
    }
    expect(await tokens.checkOnce(goodToken, { peer: "proxy", forwardedFor: "b" }, 0)).toMatchObject({
      ok: true,
    });
  });

  test("distinguishes an invalid token from a missing right", async () => {
    const auth = new FixtureAuth();
    auth.forbidden.add("pod");
    const result = { ok: false, why: "forbidden", username: identity.username } as const;
    expect(await new TokenCheck(auth).check("pod", { peer: "a" }, 0)).toEqual(result);
    expect(await new TokenCheck(auth).checkOnce("pod", { peer: "a" }, 0)).toEqual(result);
  });

  test("reports that the API server is away", async () => {
    const auth = new FixtureAuth();
    auth.isAway = true;
    expect(await new TokenCheck(auth).check(goodToken, { peer: "a" }, 0)).toEqual({ ok: false, why: "away" });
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
