import type { WallMs } from "#core/time/mod.ts";
import { type Clock, KubeError, type Logger } from "#k8s/mod.ts";

export interface WorkQueueOptions {
  /** Its name in the log. */
  name: string;
  /** Reconciles one key. Resolves to the time of the next check, if time alone changes anything. */
  handle: (key: string) => Promise<number | undefined>;
  /** Number of keys handled at the same time; a key is never handled twice at once. */
  workers: number;
  log: Logger;
  signal: AbortSignal;
  clock: Clock;
}

const retryFirstMs = 10;
const retryMaxMs = 5_000;
/** A conflict that lasts longer is no race. */
const raceMs = 1000;

/**
 * Keys to look at, each at most once in the queue (client-go's workqueue): a key added while it is being handled is
 * handled once more afterwards. A failure is tried again after 10 ms, doubling to 5 s, and no event shortens that.
 *
 * Keys are taken up once in a turn of the event loop. The API answers in the same process without leaving the turn: a
 * handler whose writes cause new events would otherwise keep every timer and socket waiting for ever.
 */
export class WorkQueue {
  readonly #options: WorkQueueOptions;
  readonly #waiting = new Set<string>();
  readonly #running = new Set<string>();
  /** Failures of a key in a row, and the time of the first. */
  readonly #failures = new Map<string, { count: number; sinceMs: WallMs }>();
  readonly #timers = new Map<string, () => void>();
  #isOpen = false;
  #isScheduled = false;

  constructor(options: WorkQueueOptions) {
    this.#options = options;
    options.signal.addEventListener("abort", () => {
      this.#waiting.clear();
      for (const cancel of this.#timers.values()) cancel();
      this.#timers.clear();
    });
  }

  /** Starts handling, once the caches that the handler reads are complete. */
  open(): void {
    this.#isOpen = true;
    this.#schedule();
  }

  /** No key is queued, being handled or waiting for a retry. */
  get isIdle(): boolean {
    return this.#waiting.size === 0 && this.#running.size === 0 && this.#failures.size === 0;
  }

  add(key: string): void {
    if (this.#options.signal.aborted) return;
    const isFailing = this.#failures.has(key) && this.#timers.has(key);
    if (isFailing) return;
    this.#waiting.add(key);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || this.#waiting.size === 0) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      this.#start();
    });
  }

  #start(): void {
    if (!this.#isOpen) return;
    for (const key of this.#waiting) {
      if (this.#running.size >= this.#options.workers) return;
      if (this.#running.has(key)) continue;
      this.#waiting.delete(key);
      this.#running.add(key);
      void this.#run(key);
    }
  }

  async #run(key: string): Promise<void> {
    this.#cancel(key);
    try {
      const againAtMs = await this.#options.handle(key);
      this.#failures.delete(key);
      if (againAtMs !== undefined) this.#later(key, againAtMs - this.#options.clock.now());
    } catch (error) {
      this.#retry(key, error);
    } finally {
      this.#running.delete(key);
      this.#schedule();
    }
  }

  #retry(key: string, error: unknown): void {
    if (this.#options.signal.aborted) return;
    const { name, log, clock } = this.#options;
    const { count, sinceMs } = this.#failures.get(key) ?? { count: 0, sinceMs: clock.now() };
    this.#failures.set(key, { count: count + 1, sinceMs });
    this.#waiting.delete(key);
    const delayMs = Math.min(retryFirstMs * 2 ** Math.min(count, 20), retryMaxMs);
    // After a conflict the watch delivers the other write, so this is retried without a log line.
    const isRace = error instanceof KubeError && (error.code === 409 || error.code === 404);
    const fields = { queue: name, key, failures: count + 1, delayMs, error: String(error) };
    if (isRace && clock.now() - sinceMs < raceMs) log.debug("retrying", fields);
    else log.warn("cannot reconcile an object, retrying", fields);
    this.#later(key, delayMs);
  }

  #later(key: string, delayMs: number): void {
    if (this.#options.signal.aborted) return;
    const cancel = this.#options.clock.after(Math.max(delayMs, 0), () => {
      this.#timers.delete(key);
      this.add(key);
    });
    this.#timers.set(key, cancel);
  }

  #cancel(key: string): void {
    this.#timers.get(key)?.();
    this.#timers.delete(key);
  }
}
