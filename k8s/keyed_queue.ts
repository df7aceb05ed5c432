import { type Clock, escalateRejection } from "#clock/mod.ts";
import { RateLimit } from "#core/rate/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";

const stallMs = 250;

interface Limits {
  /** Later additions of a key within this time are handled together with the first. */
  coalesceMs: number;
  /** Keys processed at the same time. */
  workersMax: number;
  /** Rate limit: this many keys at once, and then one each `refillMs`. */
  burst: number;
  refillMs: number;
}

/**
 * A queue of keys with limits for rate and concurrency. A key that is added several times is processed once. If it is
 * added while it is processed, it is processed again afterwards.
 */
export class KeyedQueue {
  readonly #clock: Clock;
  readonly #limits: Limits;
  readonly #work: (key: string) => Promise<void>;
  /** In order of arrival, each with its earliest time. */
  readonly #due = new Map<string, SteadyMs>();
  readonly #running = new Set<string>();
  readonly #bucket: RateLimit;
  #wakesAt: SteadyMs = Infinity;
  #cancelWake = () => {};
  #pausedUntil: SteadyMs = 0;
  #isStopped = false;

  /** `work` handles failed requests itself. If it rejects, that is a bug. */
  constructor(clock: Clock, limits: Limits, work: (key: string) => Promise<void>) {
    this.#clock = clock;
    this.#limits = limits;
    this.#work = work;
    this.#bucket = new RateLimit({ capacity: limits.burst, refillMs: limits.refillMs });
  }

  /** Schedules the key after `delayMs`. An earlier schedule stays. */
  add(key: string, delayMs = this.#limits.coalesceMs): void {
    if (this.#isStopped) return;
    const at = this.#clock.steady() + delayMs;
    const known = this.#due.get(key);
    if (known !== undefined && known <= at) return;
    this.#due.set(key, at);
    this.#wakeAt(at);
  }

  /** The key needs no processing any longer. */
  drop(key: string): void {
    this.#due.delete(key);
  }

  /** Starts no new keys for this long. */
  pause(forMs: number): void {
    this.#pausedUntil = Math.max(this.#pausedUntil, this.#clock.steady() + forMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#due.clear();
    this.#cancelWake();
  }

  #wakeAt(at: SteadyMs): void {
    if (at >= this.#wakesAt) return;
    this.#cancelWake();
    this.#wakesAt = at;
    this.#cancelWake = this.#clock.after(Math.max(0, at - this.#clock.steady()), () => {
      this.#wakesAt = Infinity;
      // The process was paused, so the work may be outdated. Its watches get time to catch up, once.
      if (this.#clock.steady() - at > stallMs && at > this.#pausedUntil) this.pause(this.#limits.coalesceMs);
      this.#advance();
    });
  }

  #advance(): void {
    const now = this.#clock.steady();
    let next = Infinity;
    for (const [key, at] of this.#due) {
      if (this.#isStopped || this.#running.size >= this.#limits.workersMax) return;
      if (now < this.#pausedUntil) {
        next = this.#pausedUntil;
        break;
      }
      if (at > now) next = Math.min(next, at);
      else if (!this.#running.has(key)) {
        if (!this.#bucket.admit(now)) {
          // Requests in a row cost this process, and all that watch the objects, less than one request per wake-up.
          this.pause(Math.min(this.#due.size, Math.ceil(this.#limits.burst / 2)) * this.#limits.refillMs);
          next = this.#pausedUntil;
          break;
        }
        this.#due.delete(key);
        this.#run(key);
      }
    }
    if (next < Infinity) this.#wakeAt(next);
  }

  #run(key: string): void {
    this.#running.add(key);
    const work = this.#work(key).finally(() => {
      this.#running.delete(key);
      this.#advance();
    });
    escalateRejection(this.#clock, work);
  }
}
