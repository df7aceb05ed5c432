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
  /** Only the controller. */
  readonly controller: AuthPort;
}

const tokenCommand = shell`kubectl create token ACCOUNT --audience=${speakerAudience}`;
const lacks = {
  readers: "may not list Services in all namespaces, which is what is shown here",
  probers: "may create neither IPAddressPools nor pods/proxy in the speaker's namespace",
  controller: `has sent a token for the API server over plain HTTP. Use kubectl port-forward, or a token from ${tokenCommand}`,
};

/** Lets a request pass only if its token belongs to one of `allowed`. */
export function allowOnly(allowed: "readers" | "probers", auth: SpeakerAuth): MiddlewareHandler {
  const [usual, ofController] = [new TokenCheck(auth[allowed]), new TokenCheck(auth.controller)];
  return async (c, next) => {
    const token = bearerToken(c.req.header("Authorization")) ?? "";
    // A controller of 0.9.0 sends its token for the API server whatever the answer is, and needs the reports during an update.
    const group = isSpeakerToken(token) || isOnThisNode(remoteAddress(c)) ? allowed : "controller";
    const result = await checkBearer(c, group === allowed ? usual : ofController, Date.now());
    if (result?.ok) return await next();
    if (result?.why !== "forbidden") return refuseJson(c, result);
    return c.json({ error: `${result.username} ${lacks[group]}` }, 403);
  };
}

/** A Unix socket has the address "local". */
function isOnThisNode(address: string): boolean {
  return address === "local" || address === "::1" || address.startsWith("127.");
}
