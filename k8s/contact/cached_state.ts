import type { Clock } from "#clock/mod.ts";
import { Deadline, sleep } from "#clock/mod.ts";
import type { SteadyMs, WallMs } from "#core/time/mod.ts";
import type { Informer } from "../informer.ts";
import { errorMessage } from "../types.ts";

export type WatchedCopy = Pick<Informer<unknown>, "connected" | "isRefused" | "lastError" | "onConnection">;

interface Options {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** After this time without an answer or event, one small request checks whether the server still answers. */
  readonly quietMs: number;
  /** {@link CachedState.cachedSince} became defined or undefined. */
  changed(): void;
}

/** A watch that ends is resumed within a second; only a longer gap is reported. */
const graceMs = 5_000;

/**
 * Whether the local copies of the cluster are live. They are not if a watch is lost for any reason except a refusal, or
 * if the API server does not answer requests.
 */
export class CachedState {
  readonly #options: Options;
  readonly #copies: WatchedCopy[] = [];
  /** Since when each copy is not live. */
  readonly #lostAt = new Map<WatchedCopy, SteadyMs>();
  #answeredAt: SteadyMs;
  #unansweredSince: SteadyMs | undefined;
  #silence = "";
  #since: SteadyMs | undefined;
  readonly #graceOver: Deadline;

  constructor(options: Options) {
    this.#options = options;
    this.#answeredAt = options.clock.steady();
    this.#graceOver = new Deadline(options.clock, options.signal, () => this.#update());
  }

  /** Since when the copies may be out of date; undefined while they are live. */
  get cachedSince(): WallMs | undefined {
    const { clock } = this.#options;
    return this.#since === undefined
      ? undefined
      : Math.round(clock.now() + Math.min(0, this.#since - clock.steady()));
  }

  /** The cause, as a sentence. */
  get problem(): string | undefined {
    const lost = this.#copies.find((copy) => isLost(copy));
    return lost?.lastError ?? (this.#unansweredSince === undefined ? undefined : this.#silence);
  }

  /** The API server answered, or sent data of a watch. */
  answered(): void {
    this.#answeredAt = this.#options.clock.steady();
    if (this.#unansweredSince === undefined) return;
    this.#unansweredSince = undefined;
    this.#update();
  }

  /** Watches these copies. `ask` sends a small request after a long silence, and rejects without an answer. */
  monitor(copies: Iterable<WatchedCopy>, ask: () => Promise<unknown>): void {
    for (const copy of copies) {
      this.#copies.push(copy);
      this.#note(copy);
      copy.onConnection(() => this.#note(copy));
    }
    void this.#askWhenQuiet(ask);
  }

  #note(copy: WatchedCopy): void {
    if (!isLost(copy)) this.#lostAt.delete(copy);
    else if (!this.#lostAt.has(copy)) this.#lostAt.set(copy, this.#options.clock.steady());
    this.#update();
  }

  #update(): void {
    const { clock, changed } = this.#options;
    // A copy may have been refused meanwhile, which counts as an answer.
    for (const copy of this.#lostAt.keys()) if (!isLost(copy)) this.#lostAt.delete(copy);
    const now = clock.steady();
    const earliest = Math.min(this.#unansweredSince ?? Number.POSITIVE_INFINITY, ...this.#lostAt.values());
    const isCached = now - earliest >= graceMs;
    this.#graceOver.set(isCached ? undefined : earliest + graceMs);
    const since = isCached ? earliest : undefined;
    const hasChanged = (since === undefined) !== (this.#since === undefined);
    this.#since = since;
    if (hasChanged) changed();
  }

  async #askWhenQuiet(ask: () => Promise<unknown>): Promise<void> {
    const { clock, signal, quietMs } = this.#options;
    const leftMs = (): number => this.#answeredAt + quietMs - clock.steady();
    while (!signal.aborted) {
      // Random, so that a thousand speakers of a quiet cluster do not send their requests at once.
      await sleep(clock, Math.max(graceMs, leftMs()) + clock.random() * graceMs, signal);
      if (leftMs() <= 0 && !signal.aborted) await this.#ask(ask);
    }
  }

  async #ask(ask: () => Promise<unknown>): Promise<void> {
    const quietSince = this.#answeredAt;
    try {
      await ask();
      this.answered();
    } catch (error) {
      if (this.#answeredAt !== quietSince || this.#options.signal.aborted) return;
      this.#unansweredSince ??= quietSince;
      this.#silence = errorMessage(error);
      this.#update();
    }
  }
}

/** A refusal is an answer, so the copy does not count as lost. */
function isLost({ connected, isRefused }: WatchedCopy): boolean {
  return !connected && !isRefused;
}
