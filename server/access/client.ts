import type { Context } from "hono";
import { getCookie, setCookie } from "hono/cookie";
import { remoteAddress } from "../serve.ts";
import type { Session } from "./sessions.ts";

/** Who sends a request, as far as that can be told. Only `peer` cannot be forged. */
export interface Client {
  /** The other end of the connection, which may be a proxy. */
  peer: string;
  /** The address that the nearest proxy saw. */
  forwardedFor?: string;
  /** Tells apart the browsers behind one address. */
  browser?: string;
}

const browserCookie = "metallb_browser";
/** Fits an IPv6 address with a port, and limits the memory that made-up values take. */
const valueLengthMax = 64;

export function clientOf(c: Context): Client {
  const forwardedFor = c.req.header("X-Forwarded-For")?.split(",").at(-1)?.trim();
  return {
    peer: remoteAddress(c),
    forwardedFor: forwardedFor?.slice(0, valueLengthMax),
    browser: getCookie(c, browserCookie)?.slice(0, valueLengthMax),
  };
}

/** Gives the browser a random name, which it sends only with requests from this site. */
export function nameBrowser(c: Context): void {
  if (clientOf(c).browser !== undefined) return;
  setCookie(c, browserCookie, crypto.randomUUID(), { path: "/", httpOnly: true, sameSite: "Strict" });
}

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
