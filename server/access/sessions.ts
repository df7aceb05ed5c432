import { randomBytes } from "node:crypto";
import * as v from "valibot";
import { type Logout, Logouts, loginLifetimeMs } from "#core/logouts/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { Identity } from "../ports.ts";
import { seal, sealingKeyBytes, unseal } from "./sealed.ts";
import { tokenDigest } from "./token_check.ts";

/** A logged-in user with the token of the login, which all reads and writes use. */
export interface Session {
  readonly id: string;
  identity: Identity;
  readonly token: string;
  readonly createdAt: WallMs;
  usedAt: WallMs;
  /** The token was valid once only (the sandbox's link), so it cannot be checked again. */
  readonly isOneTime: boolean;
  /** The page that the login came from, as the browser names it. */
  readonly origin?: string;
  /** A proxy sends the token with every request, and there is no cookie. */
  readonly isProxied?: true;
  /** When the token was last found valid. */
  checkedAt: WallMs;
  /** When the browser last got a cookie with this state. */
  sealedAt: WallMs;
}

const defaultLimits = {
  /** A session that is unused for this long ends. */
  idleMs: 8 * 3_600_000,
  /** Every session ends after this long. */
  lifetimeMs: loginLifetimeMs,
  /** Sessions in memory; beyond this the least recently used one is removed, and restored from its cookie. */
  sessionsMax: 1_000,
};

/** An older cookie is renewed, so that it holds the time when the session was last used. */
const resealMs = 10 * 60_000;
/**
 * By default nginx allows 4 KiB for all headers of an answer, and 8 KiB for the cookies of a request. So a long token
 * goes into cookies of its own, one with each answer.
 */
export const cookieLengthMax = 2_800;
const tokenPartLength = 2_300;
export const tokenPartsMax = 3;

/** Empty if the token fits into the session's cookie, or is too long for any. */
function partsOf(token: string): string[] {
  const count = Math.ceil(token.length / tokenPartLength);
  if (count < 2 || count > tokenPartsMax) return [];
  return Array.from({ length: count }, (_, at) =>
    token.slice(at * tokenPartLength, (at + 1) * tokenPartLength),
  );
}

function logoutOf({ id, identity, createdAt }: Session): Logout {
  return { user: tokenDigest(identity.username).slice(0, 12), id, createdAt };
}

const carried = v.object({
  id: v.string(),
  createdAt: v.number(),
  usedAt: v.number(),
  token: v.exactOptional(v.string()),
  // The digest stands in for a token that is too long for this cookie. Without the cookies that hold the token's parts, the
  // session exists only in memory.
  digest: v.exactOptional(v.string()),
  origin: v.exactOptional(v.string()),
  isOneTime: v.exactOptional(v.boolean()),
  checkedAt: v.exactOptional(v.number()),
  username: v.exactOptional(v.string()),
  namespaces: v.exactOptional(v.array(v.string())),
});

/**
 * Sessions travel in the cookie, sealed with a key that all replicas of the controller share, so they survive a restart
 * and a change of the leader. Memory adds the later uses, and the record of logouts says which cookies are no longer good.
 */
export class Sessions {
  /** The first key seals. A random key of this process is used until the shared one is known. */
  readonly #keys: Uint8Array[] = [randomBytes(sealingKeyBytes)];
  readonly #limits: typeof defaultLimits;
  /** Least recently used first. */
  readonly #byId = new Map<string, Session>();
  readonly #logouts: Logouts;

  /** Settles when the shared key is known. */
  readonly ready: Promise<void>;

  constructor(
    key: Promise<Uint8Array | undefined> | undefined,
    logouts = new Logouts(),
    limits = defaultLimits,
  ) {
    this.#logouts = logouts;
    this.#limits = limits;
    this.ready = Promise.resolve(key).then(
      (shared) => {
        if (shared) this.#keys.unshift(shared);
      },
      () => {},
    );
  }

  start(identity: Identity, token: string, now: WallMs, more: Partial<Session> = {}): Session {
    const id = randomBytes(16).toString("base64url");
    const times = { createdAt: now, usedAt: now, checkedAt: now, sealedAt: now };
    const session = { id, identity, token, isOneTime: false, ...times, ...more };
    this.#remember(session, now);
    return session;
  }

  /** The value of the session's cookie. */
  seal(session: Session, now: WallMs): string {
    session.sealedAt = now;
    const { id, createdAt, usedAt, token, isOneTime, checkedAt, origin, identity } = session;
    const { username, namespaces } = identity;
    const held = token.length <= tokenPartLength ? { token } : { digest: tokenDigest(token) };
    const all = { id, createdAt, usedAt, ...held, isOneTime, checkedAt, origin, username, namespaces };
    const sealed = this.#seal(all);
    if (sealed.length <= cookieLengthMax || !namespaces) return sealed;
    // Too many namespaces: a replica that does not know the session asks for them again.
    return this.#seal({ ...all, namespaces: [], checkedAt: 0 });
  }

  /** The values of the cookies that hold a long token. */
  sealToken(token: string): string[] {
    return partsOf(token).map((part) => this.#seal(part));
  }

  /** The session of a cookie, marked as used; undefined if there is none or it has ended. */
  open(sealed: string, now: WallMs, tokenParts: readonly string[] = []): Session | undefined {
    const read = v.safeParse(carried, this.#unseal(sealed));
    if (!read.success) return undefined;
    const { id, digest, isOneTime = false, username = "", namespaces, checkedAt = 0, ...rest } = read.output;
    const known = this.#byId.get(id);
    if (known) {
      // Another replica may have used it meanwhile.
      known.usedAt = Math.max(known.usedAt, rest.usedAt);
      return this.use(id, now);
    }
    const token = rest.token ?? tokenParts.map((part) => this.#unseal(part)).join("");
    if (rest.token === undefined && tokenDigest(token) !== digest) return undefined;
    const identity = { username, groups: [], namespaces };
    const session = { ...rest, id, identity, token, isOneTime, checkedAt, sealedAt: rest.usedAt };
    if (this.#hasEnded(session, now)) return undefined;
    session.usedAt = now;
    this.#remember(session, now);
    return session;
  }

  /** The same by the session's id, for a stream that stays open. */
  use(id: string, now: WallMs): Session | undefined {
    const session = this.#byId.get(id);
    if (!session) return undefined;
    this.#byId.delete(id);
    if (this.#hasEnded(session, now)) return undefined;
    session.usedAt = now;
    this.#byId.set(id, session);
    return session;
  }

  /** The cookie is too old to show when the session was last used. */
  isStale(session: Session, now: WallMs): boolean {
    return now - session.sealedAt > resealMs;
  }

  end(session: Session, now: WallMs): void {
    this.#byId.delete(session.id);
    // A proxied session has no cookie, and its token is checked again with the next request.
    if (!session.isProxied) this.#logouts.add([logoutOf(session)], now);
  }

  #seal(value: unknown): string {
    const [key = new Uint8Array()] = this.#keys;
    return seal(value, key);
  }

  #unseal(sealed: string): unknown {
    return this.#keys.map((key) => unseal(sealed, key)).find((value) => value !== undefined);
  }

  #remember(session: Session, now: WallMs): void {
    this.#byId.set(session.id, session);
    for (const [id, oldest] of this.#byId) {
      if (this.#byId.size <= this.#limits.sessionsMax && !this.#isExpired(oldest, now)) break;
      this.#byId.delete(id);
    }
  }

  #hasEnded(session: Session, now: WallMs): boolean {
    return this.#isExpired(session, now) || this.#logouts.covers(logoutOf(session));
  }

  #isExpired(session: Session, now: WallMs): boolean {
    return now - session.usedAt > this.#limits.idleMs || now - session.createdAt > this.#limits.lifetimeMs;
  }
}
