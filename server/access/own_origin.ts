import type { Context } from "hono";
import { clientOf } from "./client.ts";
import type { Session } from "./sessions.ts";

/**
 * Whether a form that names this origin comes from one of the console's own pages. Hosts are compared, not schemes,
 * because a proxy may end TLS.
 */
export function isOwnOrigin(origin: string, c: Context, baseUrl: URL | undefined): boolean {
  const host = URL.parse(origin)?.host;
  if (host === undefined) return false;
  // A page of another site cannot set X-Forwarded-Host.
  if ([new URL(c.req.url).host, baseUrl?.host, c.req.header("X-Forwarded-Host")].includes(host)) return true;
  // Over HTTPS the browser tells where a form comes from, and Hono has accepted "same-origin" already.
  if (c.req.header("Sec-Fetch-Site") !== undefined) return false;
  // Plain HTTP, and a proxy that replaces Host. Before the login a cookie proves the site, afterwards the login's origin counts.
  const session: Session | undefined = c.get("session");
  return session ? session.origin === origin : clientOf(c).browser !== undefined;
}
