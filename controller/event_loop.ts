import { Deadline, momentOf } from "#clock/mod.ts";
import { type ClusterEvent, ClusterState, type StateChanges } from "#core/cluster/mod.ts";
import type { Runtime } from "./context.ts";

/** `tookMs` is the time that applying the event took. */
type Listener = (changes: StateChanges, tookMs: number) => void;

/**
 * The controller's event loop. Watches, polls and timers send events. Each is applied to the state, and then every listener
 * carries out its part of the changes. Listeners may send further events, which wait for their turn.
 *
 * The loop runs inside `send`, and not as a task of its own. The state is therefore never behind the informers' caches, on which
 * writes are based.
 */
export class EventLoop {
  readonly state: ClusterState;
  readonly #clock: Runtime["clock"];
  readonly #deadline: Deadline;
  readonly #listeners = new Set<Listener>();
  readonly #queue: ClusterEvent[] = [];
  #isRunning = false;

  constructor({ clock, signal }: Pick<Runtime, "clock" | "signal">, options: ClusterState["options"]) {
    this.#clock = clock;
    this.state = new ClusterState(options, momentOf(clock));
    this.#deadline = new Deadline(clock, signal, () => this.send({ type: "tick" }));
  }

  /** Calls the listener until the signal aborts. An exception of the listener ends the process. */
  subscribe(listener: Listener, signal?: AbortSignal): void {
    if (signal?.aborted) return;
    this.#listeners.add(listener);
    signal?.addEventListener("abort", () => this.#listeners.delete(listener), { once: true });
  }

  /** Never throws, because the caller may be a retry loop, an HTTP request or an optional feature, which would all carry on. */
  send(event: ClusterEvent): void {
    this.#queue.push(event);
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      this.#applyQueued();
      this.#isRunning = false;
    } catch (error) {
      // The state may be half updated, so `#isRunning` stays set and no further event is applied. The process ends as soon as the
      // caller returns.
      queueMicrotask(() => {
        throw error;
      });
    }
  }

  #applyQueued(): void {
    for (let next = this.#queue.shift(); next; next = this.#queue.shift()) {
      const now = momentOf(this.#clock);
      const changes = this.state.apply(next, now);
      const tookMs = this.#clock.steady() - now.steadyMs;
      for (const listener of this.#listeners) listener(changes, tookMs);
    }
    this.#deadline.set(this.state.nextDeadline());
  }
}
