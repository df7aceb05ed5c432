import { type Topic, topics } from "#core/report/shapes/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { Fault } from "../fault.ts";
import type { ConsolePort } from "../ports/console.ts";

/** `tick` asks every region to refresh once in a while, in case a change was missed. */
export type PokeName = Topic | "tick";

export interface Poke {
  name: PokeName;
  /** `run.number`: the number grows within one run of the server, and the run shows a restart. */
  id: string;
}

const pokeIntervalMs = 1_000;
const tickIntervalMs = 30_000;
/** A page can be this old when it opens its stream; changes since then are sent at once. */
const pageAgeMs = 10_000;
const listenersMax = 1_000;

/** Sends the port's changes to the open streams, at most one poke per topic and second. */
export class Hub {
  /** The topics that were sent within the interval, and whether they have changed again. */
  readonly #paused = new Map<Topic, boolean>();
  readonly #listeners = new Set<(poke: Poke) => void>();
  readonly #last = new Map<Topic, { number: number; at: WallMs }>();
  readonly #run = crypto.randomUUID().slice(0, 8);
  #number = 0;
  #ticking: ReturnType<typeof setInterval> | undefined;

  /** Calls `watched` when the first stream opens and when the last one closes. */
  constructor(
    private readonly port: Pick<ConsolePort, "subscribe" | "watched">,
    private readonly now: () => WallMs = Date.now,
    private readonly fault: Fault = console.error,
  ) {
    port.subscribe((topic) => this.#changed(topic));
  }

  get isFull(): boolean {
    return this.#listeners.size >= listenersMax;
  }

  /** Calls back for every poke, beginning with those missed since `lastEventId`; returns a function to unsubscribe. */
  listen(listener: (poke: Poke) => void, lastEventId: string | undefined): () => void {
    for (const topic of this.#missed(lastEventId)) listener(this.#poke(topic));
    this.#listeners.add(listener);
    if (this.#listeners.size === 1) this.port.watched?.(true);
    this.#ticking ??= setInterval(() => this.#send("tick"), tickIntervalMs);
    return () => {
      if (!this.#listeners.delete(listener) || this.#listeners.size > 0) return;
      this.port.watched?.(false);
      clearInterval(this.#ticking);
      this.#ticking = undefined;
    };
  }

  #changed(topic: Topic): void {
    // Without open streams no timer is needed: the next stream gets the missed topics when it opens.
    if (this.#listeners.size === 0) {
      this.#last.set(topic, { number: ++this.#number, at: this.now() });
      return;
    }
    const isPaused = this.#paused.has(topic);
    this.#paused.set(topic, isPaused);
    if (isPaused) return;
    this.#send(topic);
    setTimeout(() => {
      const isChanged = this.#paused.get(topic);
      this.#paused.delete(topic);
      if (isChanged) this.#changed(topic);
    }, pokeIntervalMs);
  }

  #send(name: PokeName): void {
    this.#number++;
    if (name !== "tick") this.#last.set(name, { number: this.#number, at: this.now() });
    const poke = this.#poke(name);
    for (const listener of this.#listeners) {
      // This runs in timers, where the exception of one stream would end the process.
      try {
        listener(poke);
      } catch (error) {
        this.fault("console: a live update failed", { error, stack: (error as Error).stack });
      }
    }
  }

  #poke(name: PokeName): Poke {
    return { name, id: `${this.#run}.${this.#number}` };
  }

  #missed(lastEventId: string | undefined): readonly Topic[] {
    if (lastEventId === undefined) {
      const since = this.now() - pageAgeMs;
      return topics.filter((topic) => (this.#last.get(topic)?.at ?? 0) > since);
    }
    const [run, number] = lastEventId.split(".");
    const seen = run === this.#run ? Number(number) : Number.NaN;
    if (!Number.isInteger(seen)) return topics;
    return topics.filter((topic) => (this.#last.get(topic)?.number ?? 0) > seen);
  }
}
