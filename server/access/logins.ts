import type { Context } from "hono";
import { deleteCookie, getCookie, setCookie } from "hono/cookie";
import type { AuthPort, Identity } from "../ports.ts";
import { cookieLengthMax, type Session, Sessions } from "./sessions.ts";
import { withTimeout } from "./with_timeout.ts";

/** After a restart the shared key is known as soon as the API server answers. */
const keyWaitMs = 2_000;
/** A page waits at most this long for the check of its token; a later result applies to the next request. */
const recheckWaitMs = 1_000;
/** A session ends at most this long after its token was revoked or its holder lost the right. */
const recheckMs = 5 * 60_000;

/** Browsers limit a cookie to 4,096 bytes with its name and attributes, so a long one is split. */
const partLength = 3_600;
const partsMax = Math.ceil(cookieLengthMax / partLength);

export interface LoginOptions {
  auth: AuthPort;
  now(): number;
  sessionKey: Promise<Uint8Array> | undefined;
  /** The console's configured address has TLS. */
  isBehindTls: boolean;
}

/** The sessions of browsers, kept in their cookies. */
export class Logins {
  readonly #options: LoginOptions;
  readonly #sessions: Sessions;

  constructor(options: LoginOptions) {
    this.#options = options;
    this.#sessions = new Sessions(options.sessionKey);
  }

  /** Undefined if the browser has no session, or its token is no longer good. */
  async sessionOf(c: Context): Promise<Session | undefined> {
    const cookie = readCookie(c);
    if (cookie === undefined) return undefined;
    await withTimeout(this.#sessions.ready, keyWaitMs).catch(() => {});
    const now = this.#options.now();
    const session = this.#sessions.open(cookie, now);
    if (!session) return undefined;
    if (!session.isOneTime && now - session.checkedAt >= recheckMs) {
      session.checkedAt = now;
      // Users stay logged in while the API server is away, because this is when they need the console.
      const isGood = this.#recheck(session).catch(() => true);
      if (!(await withTimeout(isGood, recheckWaitMs).catch(() => true))) return undefined;
    }
    if (this.#sessions.isStale(session, now)) this.#remember(c, session);
    return session;
  }

  /** For a token that was just accepted. If it is refused the second time, it was good for one login only. */
  async start(c: Context, token: string, identity: Identity): Promise<void> {
    const now = this.#options.now();
    const again = await withTimeout(this.#options.auth.authenticate(token)).catch(() => identity);
    this.#remember(c, this.#sessions.start(identity, token, now, again === undefined));
  }

  end(session: Session | undefined): void {
    if (session) this.#sessions.end(session.id, this.#options.now());
  }

  /** Counts as a use of the session. */
  isActive(session: Session | undefined): boolean {
    return session !== undefined && this.#sessions.use(session.id, this.#options.now()) !== undefined;
  }

  async #recheck(session: Session): Promise<boolean> {
    const identity = await this.#options.auth.authenticate(session.token);
    if (identity && !identity.isForbidden) {
      session.identity = identity;
      return true;
    }
    this.end(session);
    return false;
  }

  #remember(c: Context, session: Session): void {
    const sealed = this.#sessions.seal(session, this.#options.now());
    const secure = isOverTls(c) || this.#options.isBehindTls;
    for (let index = 0; index < partsMax; index++) {
      const part = sealed.slice(index * partLength, (index + 1) * partLength);
      if (part === "") forgetPart(c, index);
      else setCookie(c, partName(c, index), part, { path: "/", httpOnly: true, sameSite: "Strict", secure });
    }
  }
}

/** TLS ends here, or at a proxy. */
function isOverTls(c: Context): boolean {
  return new URL(c.req.url).protocol === "https:" || c.req.header("X-Forwarded-Proto") === "https";
}

/** Browsers share cookies among the ports of a host, but two forwarded consoles can belong to two clusters. */
function partName(c: Context, index: number): string {
  const { port } = new URL(c.req.url);
  const name = port === "" ? "metallb_session" : `metallb_session_${port}`;
  return index === 0 ? name : `${name}.${index}`;
}

function readCookie(c: Context): string | undefined {
  let text = getCookie(c, partName(c, 0));
  for (let index = 1; text !== undefined && index < partsMax; index++) {
    const part = getCookie(c, partName(c, index));
    if (part === undefined) break;
    text += part;
  }
  return text;
}

export function forgetSession(c: Context): void {
  for (let index = 0; index < partsMax; index++) forgetPart(c, index);
}

function forgetPart(c: Context, index: number): void {
  const name = partName(c, index);
  if (getCookie(c, name) !== undefined) deleteCookie(c, name, { path: "/" });
}
