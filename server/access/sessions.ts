import { randomBytes } from "node:crypto";
import * as v from "valibot";
import type { Identity } from "../ports.ts";
import { seal, sealingKeyBytes, unseal } from "./sealed.ts";

/** A logged-in user with the token of the login, which all reads and writes use. */
export interface Session {
  readonly id: string;
  identity: Identity;
  readonly token: string;
  readonly createdAt: number;
  usedAt: number;
  /** The token was valid once only (the sandbox's link), so it cannot be checked again. */
  readonly isOneTime: boolean;
  /** When the token was last found valid. */
  checkedAt: number;
  /** When the browser last got a cookie with this state. */
  sealedAt: number;
}

export interface SessionLimits {
  /** A session that is unused for this long ends. */
  idleMs: number;
  /** Every session ends after this long. */
  lifetimeMs: number;
  /** Sessions in memory; beyond this the least recently used one is removed, and restored from its cookie. */
  sessionsMax: number;
}

const defaultLimits: SessionLimits = {
  idleMs: 8 * 3_600_000,
  lifetimeMs: 24 * 3_600_000,
  sessionsMax: 1_000,
};

/** An older cookie is renewed, so that it holds the time when the session was last used. */
const resealMs = 10 * 60_000;
/** Browsers and servers accept this much for all cookies of a request, with room for others. */
export const cookieLengthMax = 10_000;

const carried = v.object({
  id: v.string(),
  createdAt: v.number(),
  usedAt: v.number(),
  // The fields below are missing if the token is too long for a cookie: such a session is in memory only.
  token: v.exactOptional(v.string()),
  isOneTime: v.exactOptional(v.boolean()),
  checkedAt: v.exactOptional(v.number()),
  username: v.exactOptional(v.string()),
  namespaces: v.exactOptional(v.array(v.string())),
});

/**
 * Sessions travel in the cookie, sealed with a key that all replicas of the controller share, so they survive a restart
 * and a change of the leader. Memory adds what a cookie cannot hold: later uses and logouts.
 */
export class Sessions {
  /** The first key seals. A random key of this process is used until the shared one is known. */
  readonly #keys: Uint8Array[] = [randomBytes(sealingKeyBytes)];
  readonly #limits: SessionLimits;
  /** Least recently used first. */
  readonly #byId = new Map<string, Session>();
  /** Sessions that ended early, each with the time after which its cookie is expired anyway. */
  readonly #ended = new Map<string, number>();

  /** Settles when the shared key is known. */
  readonly ready: Promise<void>;

  constructor(key: Promise<Uint8Array> | undefined, limits: SessionLimits = defaultLimits) {
    this.#limits = limits;
    this.ready = Promise.resolve(key).then(
      (shared) => {
        if (shared) this.#keys.unshift(shared);
      },
      () => {},
    );
  }

  start(identity: Identity, token: string, now: number, isOneTime = false): Session {
    const id = Buffer.from(crypto.getRandomValues(new Uint8Array(16))).toString("base64url");
    const times = { createdAt: now, usedAt: now, checkedAt: now, sealedAt: now };
    const session = { id, identity, token, isOneTime, ...times };
    this.#remember(session, now);
    return session;
  }

  /** The value of the session's cookie. */
  seal(session: Session, now: number): string {
    session.sealedAt = now;
    const { id, createdAt, usedAt, token, isOneTime, checkedAt, identity } = session;
    const { username, namespaces } = identity;
    const place = { id, createdAt, usedAt };
    const all = { ...place, token, isOneTime, checkedAt, username, namespaces };
    const [key = new Uint8Array()] = this.#keys;
    const sealed = seal(all, key);
    return sealed.length <= cookieLengthMax ? sealed : seal(place, key);
  }

  /** The session of a cookie, marked as used; undefined if there is none or it has ended. */
  open(sealed: string, now: number): Session | undefined {
    const read = this.#keys
      .map((key) => v.safeParse(carried, unseal(sealed, key)))
      .find((one) => one.success);
    if (!read) return undefined;
    const { id, token, isOneTime = false, username = "", namespaces, checkedAt = 0, ...times } = read.output;
    if (this.#ended.has(id)) return undefined;
    const known = this.#byId.get(id);
    // Another replica may have used it meanwhile.
    if (known) known.usedAt = Math.max(known.usedAt, times.usedAt);
    if (known || token === undefined) return this.use(id, now);
    const identity = { username, groups: [], namespaces };
    const session = { id, identity, token, isOneTime, checkedAt, ...times, sealedAt: times.usedAt };
    if (this.#isExpired(session, now)) return undefined;
    session.usedAt = now;
    this.#remember(session, now);
    return session;
  }

  /** The same by the session's id, for a stream that stays open. */
  use(id: string, now: number): Session | undefined {
    const session = this.#byId.get(id);
    if (!session) return undefined;
    this.#byId.delete(id);
    if (this.#isExpired(session, now)) return undefined;
    session.usedAt = now;
    this.#byId.set(id, session);
    return session;
  }

  /** The cookie is too old to show when the session was last used. */
  isStale(session: Session, now: number): boolean {
    return now - session.sealedAt > resealMs;
  }

  end(id: string, now: number): void {
    this.#byId.delete(id);
    for (const [ended, until] of this.#ended) if (until < now) this.#ended.delete(ended);
    this.#ended.set(id, now + this.#limits.lifetimeMs);
  }

  #remember(session: Session, now: number): void {
    this.#byId.set(session.id, session);
    for (const [id, oldest] of this.#byId) {
      if (this.#byId.size <= this.#limits.sessionsMax && !this.#isExpired(oldest, now)) break;
      this.#byId.delete(id);
    }
  }

  #isExpired(session: Session, now: number): boolean {
    return now - session.usedAt > this.#limits.idleMs || now - session.createdAt > this.#limits.lifetimeMs;
  }
}
