import type { FeatureChange, StoppedFeature, Supervised } from "#core/supervisor/mod.ts";
import { type FeatureScope, type Logger, TaskSupervisor } from "#io/mod.ts";
import { guardedInformer, type Informer } from "#k8s/mod.ts";
import type { Runtime, Spawning } from "../context.ts";
import type { ControllerContext, Feature, FeatureInterfaces, FeatureList } from "./feature.ts";

interface Entry {
  /** The handle is undefined during the first start. */
  supervised?: Supervised<unknown>;
  whenStopped(): Promise<void>;
}

/** Runs the controller's optional features, and is the only way to reach them. */
export class Features {
  /** How often each feature has failed. A feature that never did has 0. */
  readonly failures = new Map<string, number>();
  readonly #entries = new Map<string, Entry>();
  readonly #supervisor: TaskSupervisor;

  /** `onChange` is called when a feature has stopped or has started again. */
  constructor(
    private readonly runtime: Runtime & { readonly log: Logger },
    onChange: (stopped: StoppedFeature[]) => void,
  ) {
    this.#supervisor = new TaskSupervisor(runtime, (change) => {
      onChange(this.stopped());
      if (change?.type === "stopped") this.#cleanUpAfter(change);
    });
  }

  stopped(): StoppedFeature[] {
    return this.#supervisor.stopped();
  }

  /** Runs the features in their order, until the context's signal aborts. */
  start<Base extends ControllerContext>(list: FeatureList<Base>, context: Base): void {
    for (const [name, feature] of Object.entries<Feature<Base>>(list))
      if (feature.isEnabled?.(context) ?? true) this.#supervise(name, feature, context);
  }

  /** Returns undefined if the feature does not run. If `work` throws, the feature stops. */
  call<Name extends keyof FeatureInterfaces, Result>(
    name: Name,
    work: (feature: FeatureInterfaces[Name]) => Result,
  ): Result | undefined {
    return this.#entries.get(name)?.supervised?.call((feature) => work(feature as FeatureInterfaces[Name]));
  }

  /** Reports an exception that other code has caught on the feature's behalf. */
  fail(name: keyof FeatureInterfaces, error: unknown): void {
    this.#entries.get(name)?.supervised?.fail(error);
  }

  #supervise<Base extends ControllerContext>(name: string, feature: Feature<Base>, context: Base): void {
    const { signal } = context;
    if (signal.aborted) return;
    let instance: unknown;
    const entry: Entry = { whenStopped: async () => await feature.whenStopped?.(context, instance) };
    this.#entries.set(name, entry);
    this.failures.getOrInsert(name, 0);
    signal.addEventListener("abort", () => this.#entries.delete(name), { once: true });
    const start = (scope: FeatureScope): unknown => {
      instance = undefined;
      instance = feature.start(guardedContext(context, scope));
      // The supervisor takes undefined for a feature that is stopped.
      return instance ?? {};
    };
    entry.supervised = this.#supervisor.supervise(name, start, signal);
  }

  #cleanUpAfter({ feature }: FeatureChange): void {
    this.failures.set(feature, (this.failures.get(feature) ?? 0) + 1);
    const logFailure = (error: unknown): void =>
      this.runtime.log.warn("cannot clean up after a stopped feature", { feature, error: String(error) });
    this.#entries.get(feature)?.whenStopped().catch(logFailure);
  }
}

function guardedContext<Base extends ControllerContext>(context: Base, scope: FeatureScope): Base & Spawning {
  const { loop, leadership } = context;
  const { clock, signal, guard, spawn } = scope;
  const caches = Object.entries<Informer<unknown>>(context.caches).map(([kind, cache]) => [
    kind,
    guardedInformer(cache, scope),
  ]);
  const guarded: Pick<ControllerContext, "caches" | "loop" | "leadership"> = {
    caches: Object.fromEntries(caches),
    loop: {
      state: loop.state,
      // A promise of an ended run may still resolve, and must not undo what `whenStopped` has sent.
      send: (event) => (signal.aborted ? undefined : loop.send(event)),
      subscribe: (listener, own = signal) =>
        loop.subscribe(guard(listener), own === signal ? signal : AbortSignal.any([signal, own])),
    },
    leadership: {
      client: leadership.client,
      get leads() {
        return leadership.leads;
      },
      get holders() {
        return leadership.holders;
      },
      view: () => leadership.view(),
      setPublishError: (error) => (signal.aborted ? undefined : leadership.setPublishError(error)),
      onChange: (listener) => leadership.onChange(guard(listener), signal),
    },
  };
  return { ...context, ...guarded, clock, signal, spawn };
}
