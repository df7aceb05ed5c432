import { RateLimit, setNewest } from "#core/rate/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { PathAccess, PathAccessPort } from "../ports/access.ts";
import { isPlausible, tokenDigest } from "./token_check.ts";

export type GuardResult =
  | PathAccess
  /** Too many failures from this client; it can try again after `retryAfterMs`. */
  | { code: "limited"; retryAfterMs: number }
  /** The API server did not answer. */
  | { code: "away" };

/**
 * A revoked token stays valid for at most this long; with a scrape every 30 s, every second one asks the API server.
 */
const allowedMs = 60_000;
/** Short, so that a newly granted right takes effect soon. */
const refusedMs = 10_000;
const rememberedMax = 1_000;

/** Asks the API server who may read a path, and caches the answers because scrapers come every few seconds. */
export class PathGuard {
  readonly #failures = new RateLimit({ capacity: 10, refillMs: 6_000, keysMax: 10_000 });
  /** By path and digest of the token, oldest first. */
  readonly #remembered = new Map<string, { result: PathAccess; until: SteadyMs }>();
  /** Requests under way: simultaneous requests with the same token share one. */
  readonly #asking = new Map<string, Promise<GuardResult>>();

  constructor(private readonly access: PathAccessPort) {}

  /** `from` is the client, for the limit on failures. */
  async check(token: string, path: string, from: string, now: SteadyMs): Promise<GuardResult> {
    if (!isPlausible(token)) return { code: "unauthenticated" };
    const key = `${path} ${tokenDigest(token)}`;
    const known = this.#remembered.get(key);
    if (known && now < known.until) return known.result;
    const asking = this.#asking.get(key) ?? this.#ask(token, path, from, now);
    this.#asking.set(key, asking);
    const result = await asking.finally(() => this.#asking.delete(key));
    if (result.code === "limited" || result.code === "away") return result;
    const until = now + (result.code === "allowed" ? allowedMs : refusedMs);
    setNewest(this.#remembered, key, { result, until }, rememberedMax);
    return result;
  }

  async #ask(token: string, path: string, from: string, now: SteadyMs): Promise<GuardResult> {
    const retryAfterMs = this.#failures.take(from, now);
    if (retryAfterMs > 0) return { code: "limited", retryAfterMs };
    const result = await this.access.review(token, path).catch(() => ({ code: "away" }) as const);
    // An API server that is away counts as a failure too, so that a client cannot make us ask it without limit.
    if (result.code === "allowed" || result.code === "forbidden") this.#failures.refund(from);
    return result;
  }
}
