/* The event loop of the data-plane worker thread, and the interfaces by which the worker's components join it. */
import type { TimeSource } from "#clock/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { PollSet } from "#io/mod.ts";

/** A file descriptor that is read when it is readable, with its own budget per turn. */
export interface Source {
  readonly fd: number;
  serve(now: SteadyMs): void;
}

/** A component with deadlines. The loop calls `tick` when the next one is reached. */
export interface Timed {
  /** Returns Infinity if there is none. */
  nextDeadline(): SteadyMs;
  tick(now: SteadyMs): void;
  /** How long a deadline may wait for a turn that happens anyway, which saves a wake-up. The default is 0. */
  readonly slackMs?: number;
}

/** A component whose peers take its silence for a failure of this node, such as BFD. Its sources must not block. */
export interface Urgent extends Timed {
  sources(): readonly Source[];
}

/** A turn is slow if it has not read the urgent components' sockets for this long. */
const slowTurnMs = 10;

/**
 * Blocks the thread in poll(2) until a descriptor is readable or the nearest deadline is reached. Each turn reads first and
 * then handles deadlines, so that a speaker whose heartbeat waits in a socket is not considered unreachable.
 *
 * On a node without spare CPU time, a turn that computes for 15 ms can last a second. The urgent components therefore also run
 * between the steps of a slow turn, and wait for one step instead of all.
 */
export class Loop {
  readonly #poll = new PollSet();
  #sources: readonly Source[] = [];
  #listSources: () => readonly Source[] = () => [];
  #isStale = true;
  isRunning = true;
  /** The next wake-up. It is known after a turn in which no deadline was reached. */
  #wakeAt: SteadyMs | undefined;
  /** When the loop last looked at the sockets of the urgent components. */
  #readAt: SteadyMs = 0;

  /** `urgent` is a subset of `timed`. `woken` is called each time before the loop reads what has arrived. */
  constructor(
    private readonly clock: TimeSource,
    private readonly timed: readonly Timed[],
    private readonly urgent: readonly Urgent[] = [],
    private readonly woken: (now: SteadyMs) => void = () => {},
  ) {}

  /** Replaces the sources, also during a turn. They are listed before the next wait, when no source is in the middle of a call. */
  watch(listSources: () => readonly Source[]): void {
    this.#listSources = listSources;
    this.#isStale = true;
  }

  /** Blocks the thread until {@link stop}. */
  run(): void {
    while (this.isRunning) {
      this.wait();
      this.turn();
    }
  }

  /** Blocks until a source is readable or the nearest deadline is reached. */
  wait(): void {
    let wakeAt: SteadyMs;
    // An optional feature that fails in either step closes its sockets.
    do {
      if (this.#isStale) this.#updateSources();
      wakeAt = this.#wakeAt ?? this.#nearest();
    } while (this.#isStale);
    this.#poll.wait(wakeAt - this.clock.steady());
  }

  /** Handles what {@link wait} has waited for. */
  turn(): void {
    this.#readAt = this.clock.steady();
    this.woken(this.#readAt);
    this.#serve();
    this.#tick();
  }

  /** Runs the urgent components if the turn is slow, and returns the time. A long step also calls it between its parts. */
  keepUp(): SteadyMs {
    const now = this.clock.steady();
    if (now - this.#readAt < slowTurnMs || !this.isRunning) return now;
    this.#readAt = now;
    this.woken(now);
    for (const urgent of this.urgent) {
      for (const source of urgent.sources()) source.serve(now);
      if (urgent.nextDeadline() <= now) urgent.tick(now);
    }
    return now;
  }

  stop(): void {
    this.isRunning = false;
  }

  #updateSources(): void {
    this.#isStale = false;
    this.#wakeAt = undefined;
    this.#sources = this.#listSources();
    this.#poll.watch(this.#sources.map((source) => source.fd));
  }

  /**
   * A source may change the set, and thereby close a descriptor or reuse its number; the remaining sources of this turn
   * are then skipped.
   */
  #serve(): void {
    let now = this.#readAt;
    for (let index = 0; index < this.#sources.length && !this.#isStale && this.isRunning; index++) {
      if (!this.#poll.isReady(index)) continue;
      this.#sources[index]?.serve(now);
      now = this.keepUp();
    }
  }

  #tick(): void {
    let now = this.keepUp();
    let wakeAt: SteadyMs | undefined = Infinity;
    for (const timed of this.timed) {
      const deadline = timed.nextDeadline();
      if (deadline <= now) {
        timed.tick(now);
        now = this.keepUp();
        wakeAt = undefined;
      } else if (wakeAt !== undefined && deadline < wakeAt)
        wakeAt = Math.min(wakeAt, deadline + (timed.slackMs ?? 0));
    }
    this.#wakeAt = wakeAt;
  }

  #nearest(): number {
    let nearest = Infinity;
    for (const timed of this.timed) {
      const deadline = timed.nextDeadline();
      if (deadline < nearest) nearest = Math.min(nearest, deadline + (timed.slackMs ?? 0));
    }
    return nearest;
  }
}
