/*
 * Decides who may read a speaker's state and who may make it probe the network. The speaker serves plain HTTP, so a client on the
 * network must show a token that only speakers accept. A token for the API server works only on the node itself, which includes
 * `kubectl port-forward`.
 */
import type { MiddlewareHandler } from "hono";
import { isSpeakerToken, speakerAudience } from "#core/cluster/mod.ts";
import { shell } from "#core/shell/mod.ts";
import { checkBearer, refuseJson } from "../access/bearer_guard.ts";
import { bearerToken, TokenCheck } from "../access/token_check.ts";
import type { AuthPort } from "../ports.ts";
import { remoteAddress } from "../serve.ts";

/** Each port allows the holders of a different set of permissions. */
export interface SpeakerAuth {
  /** Accounts that may list Services in all namespaces. */
  readonly readers: AuthPort;
  /** The controller, and those who may start a probe in the console. */
  readonly probers: AuthPort;
}

const tokenCommand = shell`kubectl create token ACCOUNT --audience=${speakerAudience}`;
const wrongToken = `has sent a token for the API server over plain HTTP. Use kubectl port-forward, or a token from ${tokenCommand}`;
const lacks = {
  readers: "may not list Services in all namespaces, which is what is shown here",
  probers: "may create neither IPAddressPools nor pods/proxy in the speaker's namespace",
};

/** Lets a request pass only if its token belongs to one of `allowed`. */
export function allowOnly(allowed: keyof SpeakerAuth, auth: SpeakerAuth): MiddlewareHandler {
  const tokens = new TokenCheck(auth[allowed]);
  return async (c, next) => {
    const result = await checkBearer(c, tokens, Date.now());
    if (!result || !(result.ok || result.why === "forbidden")) return refuseJson(c, result);
    const token = bearerToken(c.req.header("Authorization")) ?? "";
    const { username } = result.ok ? result.identity : result;
    if (!isSpeakerToken(token) && !isOnThisNode(remoteAddress(c)))
      return c.json({ error: `${username} ${wrongToken}` }, 403);
    if (!result.ok) return c.json({ error: `${username} ${lacks[allowed]}` }, 403);
    return await next();
  };
}

/** A Unix socket has the address "local". */
function isOnThisNode(address: string): boolean {
  return address === "local" || address === "::1" || address.startsWith("127.");
}
