import type { Context } from "hono";
import { deleteCookie, getCookie, setCookie } from "hono/cookie";
import type { WallMs } from "#core/time/mod.ts";
import type { AuthPort, Identity, LogoutPort } from "../ports.ts";
import { clientOf } from "./client.ts";
import { type Session, Sessions, tokenPartsMax } from "./sessions.ts";
import { bearerToken, type TokenCheck, type TokenResult, tokenDigest } from "./token_check.ts";
import { withTimeout } from "./with_timeout.ts";

/** After a restart the shared key is known as soon as the API server answers. */
const keyWaitMs = 2_000;
/** A page waits at most this long for the check of its token; a later result applies to the next request. */
const recheckWaitMs = 1_000;
/** A session ends at most this long after its token was revoked or its holder lost the right. */
const recheckMs = 5 * 60_000;

export interface LoginOptions {
  auth: AuthPort;
  tokens: TokenCheck;
  now(): WallMs;
  sessionKey?: Promise<Uint8Array | undefined>;
  logouts?: LogoutPort;
  /** The host of the console's configured address, if that has TLS. */
  tlsHost?: string;
}

/** The sessions of browsers: kept in their cookies, or by a proxy that sends a token with each request. */
export class Logins {
  readonly #sessions: Sessions;

  constructor(private readonly options: LoginOptions) {
    this.#sessions = new Sessions(options.sessionKey, options.logouts?.known);
  }

  /** Undefined if the browser has no session, or its token is no longer good. */
  async sessionOf(c: Context): Promise<Session | undefined> {
    const [cookie, ...tokenParts] = readCookies(c);
    if (cookie === undefined) return undefined;
    await this.#untilKeyIsKnown();
    const now = this.options.now();
    const session = this.#sessions.open(cookie, now, tokenParts);
    if (!session || !(await this.#isStillGood(session, now))) return undefined;
    if (this.#sessions.isStale(session, now)) this.#setCookie(c, 0, this.#sessions.seal(session, now));
    return session;
  }

  /** The session of the request's bearer token; undefined if it has none, or none that is good. */
  async proxiedSessionOf(c: Context): Promise<Session | undefined> {
    const token = bearerToken(c.req.header("Authorization"));
    if (token === undefined) return undefined;
    const now = this.options.now();
    const id = tokenDigest(token);
    const known = this.#sessions.use(id, now);
    if (known) return (await this.#isStillGood(known, now)) ? known : undefined;
    const result = await this.checkProxied(c);
    return result?.ok
      ? this.#sessions.start(result.identity, token, now, { id, isProxied: true })
      : undefined;
  }

  /** A bad token that comes with every request has a limit of its own, so that its user can still log in by the form. */
  async checkProxied(c: Context): Promise<TokenResult | undefined> {
    const token = bearerToken(c.req.header("Authorization"));
    if (token === undefined) return undefined;
    const client = { ...clientOf(c), browser: tokenDigest(token) };
    return await this.options.tokens.check(token, client, this.options.now());
  }

  /** Sets one of the cookies that hold a long token; false if the token has no such part. */
  async sendTokenPart(c: Context, token: string, index: number): Promise<boolean> {
    await this.#untilKeyIsKnown();
    const part = this.#sessions.sealToken(token)[index];
    if (part !== undefined) this.#setCookie(c, index + 1, part);
    return part !== undefined;
  }

  /** For a token that was just accepted. If it is refused the second time, it was good for one login only. */
  async start(c: Context, token: string, identity: Identity): Promise<void> {
    const now = this.options.now();
    const again = await withTimeout(this.options.auth.authenticate(token)).catch(() => identity);
    const more = { isOneTime: again === undefined, origin: c.req.header("Origin") };
    this.#setCookie(c, 0, this.#sessions.seal(this.#sessions.start(identity, token, now, more), now));
    forgetSession(c, 1 + this.#sessions.sealToken(token).length);
  }

  /** Ends the session here at once. Resolves with false if the other controllers cannot be told in time. */
  async end(session: Session | undefined): Promise<boolean> {
    if (session) this.#sessions.end(session, this.options.now());
    // Until the key is known, the request may have had a cookie that could not be opened.
    const stored = session && !session.isProxied ? this.options.logouts?.store() : this.#sessions.ready;
    return await withTimeout(Promise.resolve(stored)).then(
      () => true,
      () => false,
    );
  }

  /**
   * Counts as a use of the session. A page refreshes at least once a minute, which checks its token again. If that
   * stops, a proxy has replaced the token or logged the user out.
   */
  isActive(session: Session | undefined): boolean {
    const now = this.options.now();
    const used = session && this.#sessions.use(session.id, now);
    return used !== undefined && !(used.isProxied && now - used.checkedAt > 2 * recheckMs);
  }

  async #untilKeyIsKnown(): Promise<void> {
    await withTimeout(this.#sessions.ready, keyWaitMs).catch(() => {});
  }

  async #isStillGood(session: Session, now: WallMs): Promise<boolean> {
    if (session.isOneTime || now - session.checkedAt < recheckMs) return true;
    session.checkedAt = now;
    // Users stay logged in while the API server is away, because this is when they need the console.
    return await withTimeout(this.#recheck(session), recheckWaitMs).catch(() => true);
  }

  async #recheck(session: Session): Promise<boolean> {
    const identity = await this.options.auth.authenticate(session.token);
    if (identity && !identity.isForbidden) {
      session.identity = identity;
      return true;
    }
    void this.end(session);
    return false;
  }

  #setCookie(c: Context, index: number, value: string): void {
    const secure = isOverTls(c, this.options.tlsHost);
    setCookie(c, cookieNames(c)[index] ?? "", value, {
      path: "/",
      httpOnly: true,
      sameSite: "Strict",
      secure,
    });
  }
}

/** TLS ends here, or at a proxy. A port-forward has none, and Safari would drop a Secure cookie there. */
function isOverTls(c: Context, tlsHost: string | undefined): boolean {
  const { protocol, host } = new URL(c.req.url);
  const { origin = "", "x-forwarded-proto": forwarded } = c.req.header();
  return protocol === "https:" || forwarded === "https" || origin.startsWith("https:") || host === tlsHost;
}

/** Whether the browser has sent the cookie of a session, even of one that has ended. */
export function hasSessionCookie(c: Context): boolean {
  return readCookies(c).length > 0;
}

/**
 * The session's cookie, then those of a long token. Browsers share cookies among the ports of a host, but two forwarded
 * consoles can belong to two clusters.
 */
function cookieNames(c: Context): string[] {
  const { port } = new URL(c.req.url);
  const name = port === "" ? "metallb_session" : `metallb_session_${port}`;
  return [name, ...Array.from({ length: tokenPartsMax }, (_, index) => `${name}.${index + 1}`)];
}

function readCookies(c: Context): string[] {
  return cookieNames(c).flatMap((name) => getCookie(c, name) ?? []);
}

/** Deletes the session's cookies, except the first `kept`. */
export function forgetSession(c: Context, kept = 0): void {
  for (const name of cookieNames(c).slice(kept)) {
    if (getCookie(c, name) !== undefined) deleteCookie(c, name, { path: "/" });
  }
}
