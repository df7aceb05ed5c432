import { RateLimit, setNewest } from "#core/rate/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { AuthPort, Identity } from "../ports.ts";
import type { Client } from "./client.ts";
import { withTimeout } from "./with_timeout.ts";

export type TokenResult =
  | { ok: true; identity: Identity }
  /** The token is not valid. */
  | { ok: false; why: "refused" }
  /** The token is valid, but its holder has no right to see the console. */
  | { ok: false; why: "forbidden"; username: string }
  /** Too many failures from this client; it can try again after `retryAfterMs`. */
  | { ok: false; why: "limited"; retryAfterMs: number }
  /** The API server did not answer. */
  | { ok: false; why: "away" };

/** A script that polls must not cause one TokenReview per request. */
const cacheMs = 10_000;
const cacheMax = 1_000;
const keysMax = 10_000;
/** Longer than any service account token in use; refused without a TokenReview. */
const tokenLengthMax = 16_384;

/** Asks the AuthPort, caches good answers for some seconds, and slows down clients that keep failing. */
export class TokenCheck {
  /**
   * Users behind one proxy have a limit each. A client can make up the names that tell them apart, so wider limits hold
   * for each forwarded address and for the peer.
   */
  readonly #failures: readonly [RateLimit<WallMs>, (client: Client) => string][] = [
    [
      new RateLimit({ capacity: 10, refillMs: 6_000, keysMax }),
      (one) => `${one.peer} ${one.forwardedFor} ${one.browser}`,
    ],
    [new RateLimit({ capacity: 100, refillMs: 600, keysMax }), (one) => `${one.peer} ${one.forwardedFor}`],
    [new RateLimit({ capacity: 200, refillMs: 300, keysMax }), (one) => one.peer],
  ];
  readonly #accepted = new Map<string, { identity: Identity; at: WallMs }>();
  /** Requests under way: simultaneous requests with the same token share one. */
  readonly #asking = new Map<string, Promise<TokenResult>>();

  constructor(private readonly auth: AuthPort) {}

  /** For a request to the API, which can come many times a second. */
  async check(token: string, from: Client, now: WallMs): Promise<TokenResult> {
    const digest = tokenDigest(token);
    const known = this.#accepted.get(digest);
    if (known && now - known.at < cacheMs) return { ok: true, identity: known.identity };
    const asking = this.#asking.get(digest) ?? this.checkOnce(token, from, now);
    this.#asking.set(digest, asking);
    const result = await asking.finally(() => this.#asking.delete(digest));
    this.#accepted.delete(digest);
    if (result.ok) setNewest(this.#accepted, digest, { identity: result.identity, at: now }, cacheMax);
    return result;
  }

  /** For a login: always asks and caches nothing, because a one-time token is valid only once. */
  async checkOnce(token: string, from: Client, now: WallMs): Promise<TokenResult> {
    if (!isPlausible(token)) return { ok: false, why: "refused" };
    for (const [limit, keyOf] of this.#failures) {
      const retryAfterMs = limit.take(keyOf(from), now);
      if (retryAfterMs > 0) return { ok: false, why: "limited", retryAfterMs };
    }
    const identity = await withTimeout(this.auth.authenticate(token)).catch(() => "away" as const);
    if (identity === "away") return { ok: false, why: "away" };
    if (!identity) return { ok: false, why: "refused" };
    if (identity.isForbidden) return { ok: false, why: "forbidden", username: identity.username };
    for (const [limit, keyOf] of this.#failures) limit.refund(keyOf(from));
    return { ok: true, identity };
  }
}

export function isPlausible(token: string): boolean {
  return token !== "" && token.length <= tokenLengthMax;
}

/** The cache key of a token, so that the token itself is not kept. */
export function tokenDigest(token: string): string {
  return new Bun.CryptoHasher("sha256").update(token).digest("base64");
}

/** The token of `Authorization: Bearer …` (RFC 6750 §2.1). */
export function bearerToken(header: string | undefined): string | undefined {
  return header?.match(/^Bearer +([\w~+/.=-]+)$/i)?.[1];
}
