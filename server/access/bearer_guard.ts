import type { Context } from "hono";
import type { WallMs } from "#core/time/mod.ts";
import { clientOf } from "./client.ts";
import { bearerToken, type TokenCheck, type TokenResult } from "./token_check.ts";

/** Checks the request's bearer token; undefined if it has none. */
export async function checkBearer(
  c: Context,
  tokens: TokenCheck,
  now: WallMs,
): Promise<TokenResult | undefined> {
  const token = bearerToken(c.req.header("Authorization"));
  return token === undefined ? undefined : await tokens.check(token, clientOf(c), now);
}

/** The JSON answer to a request without access: 401, 403, 429 or 503, with the reason. */
export function refuseJson(c: Context, result: Exclude<TokenResult, { ok: true }> | undefined): Response {
  if (result?.why === "limited") {
    c.header("Retry-After", String(Math.ceil(result.retryAfterMs / 1_000)));
    return c.json({ error: "too many failed attempts; see the Retry-After header" }, 429);
  }
  if (result?.why === "away") {
    return c.json({ error: "the API server does not answer, so the token cannot be checked" }, 503);
  }
  if (result?.why === "forbidden") {
    const error = `${result.username} may not list Services in all namespaces, which is what is shown here`;
    return c.json({ error }, 403);
  }
  c.header("WWW-Authenticate", "Bearer");
  const error = result
    ? "the bearer token is not valid"
    : "a bearer token is required: Authorization: Bearer <token>";
  return c.json({ error }, 401);
}
