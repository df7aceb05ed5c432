/*
 * Isolates the optional features of the data-plane worker, such as the delivery check. An exception in one of them stops
 * only that feature, which is started again later, while ARP, NDP, BFD and the heartbeats go on. optional_features.ts lists
 * the features.
 */
import { momentOf, type TimeSource } from "#clock/mod.ts";
import type { DeliveryMessage } from "#core/delivery/mod.ts";
import type { Link } from "#core/l2/mod.ts";
import type { DataPlaneEvent } from "#core/speaker/mod.ts";
import { type FeatureChange, type Supervised, Supervisor } from "#core/supervisor/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Source, Timed } from "./loop.ts";
import type { UsableLink } from "./port_protocol.ts";
import type { WorkerReport } from "./protocol.ts";

/** The entry points of an optional feature of the worker. */
export interface WorkerFeature extends Partial<Timed> {
  sources?(): readonly Source[];
  /** A feature that starts again gets the current links at once. */
  setLinks?(usable: readonly UsableLink[], all: readonly Link[]): void;
  /** Handles a message from another speaker. */
  receive?(node: string, message: DeliveryMessage, now: SteadyMs): void;
  /** Follows what the heartbeat ring reports about the other speakers. */
  observe?(event: DataPlaneEvent, now: SteadyMs): void;
  close?(): void;
}

/** Wrappers for the calls between one instance of a feature and other code. They do nothing once that instance has stopped. */
export interface WorkerScope {
  /** Wraps a callback that the feature gives to other code. An exception in it stops the feature. */
  guard<Args extends unknown[]>(callback: (...args: Args) => void): (...args: Args) => void;
  /** Wraps essential code that the feature calls. An exception in it ends the process. */
  essential<Args extends unknown[], Result>(
    work: (...args: Args) => Result,
  ): (...args: Args) => Result | undefined;
}

/** How a feature is created, and what happens when it stops or starts again. */
export interface WorkerFeatureDefinition<Feature extends WorkerFeature> {
  readonly name: string;
  create(scope: WorkerScope): Feature;
  /** Withdraws what the feature has told others. This is essential code, so it must not use the feature. */
  whenStopped?(now: SteadyMs): void;
  whenRestarted?(now: SteadyMs): void;
}

interface Dependencies {
  readonly clock: TimeSource;
  report(report: WorkerReport): void;
  socketsChanged(): void;
}

/** Runs the worker's optional features under a supervisor. The loop and the ring reach them only through this class. */
export class WorkerFeatures {
  readonly #supervisor: Supervisor;
  readonly #definitions = new Map<string, WorkerFeatureDefinition<WorkerFeature>>();
  readonly #features: Supervised<WorkerFeature>[] = [];
  #links: [usable: readonly UsableLink[], all: readonly Link[]] = [[], []];
  /** An exception of essential code that a feature has called. The supervisor catches it on its way, so it is thrown again. */
  #fatal: { error: unknown } | undefined;
  #mayRestart = true;
  #hasAnyFailed = false;
  /** A feature may fail while it is created, before the loop exists. */
  #isWatched = false;

  constructor(private readonly dependencies: Dependencies) {
    this.#supervisor = new Supervisor(
      () => momentOf(dependencies.clock),
      (change) => this.#changed(change),
    );
  }

  add<Feature extends WorkerFeature>(definition: WorkerFeatureDefinition<Feature>): Supervised<Feature> {
    let run = { isOver: false };
    this.#definitions.set(definition.name, definition);
    const supervised = this.#supervisor.supervise<Feature>({
      name: definition.name,
      start: (fail) => {
        run = { isOver: false };
        const feature = definition.create(this.#scopeOf(run, fail));
        feature.setLinks?.(...this.#links);
        return feature;
      },
      stop: (feature) => {
        run.isOver = true;
        feature?.close?.();
      },
    });
    this.#features.push(supervised);
    return supervised;
  }

  /** Returns the timers of all features, followed by the timer for their restarts. */
  timed(): Timed[] {
    const restarts: Timed = {
      nextDeadline: () => {
        this.#throwIfFatal();
        return this.#mayRestart && this.#hasAnyFailed ? this.#supervisor.nextDeadline() : Infinity;
      },
      tick: (now) => this.#supervisor.tick(now),
    };
    return [...this.#features.map(timedOf), restarts];
  }

  sources(): Source[] {
    this.#isWatched = true;
    return this.#features.flatMap((supervised) =>
      (supervised.call((feature) => feature.sources?.()) ?? []).map((source) => ({
        fd: source.fd,
        serve: (now: SteadyMs) => supervised.call(() => source.serve(now)),
      })),
    );
  }

  setLinks(usable: readonly UsableLink[], all: readonly Link[]): void {
    this.#links = [usable, all];
    this.#callEach((feature) => feature.setLinks?.(usable, all));
  }

  receive(node: string, message: DeliveryMessage, now: SteadyMs): void {
    this.#callEach((feature) => feature.receive?.(node, message, now));
  }

  observe(event: DataPlaneEvent, now: SteadyMs): void {
    this.#callEach((feature) => feature.observe?.(event, now));
  }

  /** A feature that started during the shutdown would not know of it, and take on new work. */
  endRestarts(): void {
    this.#mayRestart = false;
  }

  close(): void {
    this.#callEach((feature) => feature.close?.());
  }

  #callEach(work: (feature: WorkerFeature) => void): void {
    for (const supervised of this.#features) supervised.call(work);
  }

  #scopeOf(run: { readonly isOver: boolean }, fail: (error: unknown) => void): WorkerScope {
    return {
      guard:
        (callback) =>
        (...args) => {
          try {
            if (!run.isOver) callback(...args);
          } catch (error) {
            fail(error);
          }
        },
      essential:
        (work) =>
        (...args) => {
          try {
            return run.isOver ? undefined : work(...args);
          } catch (error) {
            this.#fatal ??= { error };
            throw error;
          }
        },
    };
  }

  #changed(change: FeatureChange): void {
    this.#hasAnyFailed = true;
    this.#throwIfFatal();
    const { clock, report, socketsChanged } = this.dependencies;
    const definition = this.#definitions.get(change.feature);
    try {
      report({ type: "feature-changed", change });
      report({ type: "drivers-stopped", thread: "worker", stopped: this.#supervisor.stopped() });
      if (this.#isWatched) socketsChanged();
      if (change.type === "stopped") definition?.whenStopped?.(clock.steady());
      else definition?.whenRestarted?.(clock.steady());
    } catch (error) {
      // One feature may have failed while another one called it.
      this.#fatal ??= { error };
      throw error;
    }
  }

  #throwIfFatal(): void {
    if (this.#fatal) throw this.#fatal.error;
  }
}

/** The loop reads the deadline and the slack in every turn, so neither allocates anything. */
function timedOf(supervised: Supervised<WorkerFeature>): Timed {
  const deadlineOf = (feature: WorkerFeature): SteadyMs => feature.nextDeadline?.() ?? Infinity;
  const slackOf = (feature: WorkerFeature): number | undefined => feature.slackMs;
  return {
    nextDeadline: () => supervised.call(deadlineOf) ?? Infinity,
    tick: (now) => supervised.call((feature) => feature.tick?.(now)),
    get slackMs() {
      return supervised.call(slackOf);
    },
  };
}
