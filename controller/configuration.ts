import { Deadline } from "#clock/mod.ts";
import { validateConfiguration } from "#core/cluster/mod.ts";
import { type Config, type ConfigIssue, formatMark, VanishedObjects, withMark } from "#core/config/mod.ts";
import {
  type ConfigKind,
  type ConfigObject,
  configKinds,
  configObjects,
  type Informer,
  isDefined,
  resources,
} from "#k8s/mod.ts";
import type { Context } from "./context.ts";

/** The value of the annotation `metallb.io/rejected-change` that each object should have, by its uid. Null means no annotation. */
export type RejectionAnnotations = ReadonlyMap<string, string | null>;

/** Validates the configuration objects after each change, and sends the result to the event loop. */
export class Configuration {
  readonly #context: Context;
  readonly #vanished = new VanishedObjects<ConfigObject>();
  readonly #restoring: Deadline;
  #role: "leader" | "standby" | undefined;
  #isDue = false;
  #marks: RejectionAnnotations = new Map();

  constructor(context: Context) {
    this.#context = context;
    const { caches, clock, signal } = context;
    this.#restoring = new Deadline(clock, signal, () => this.#schedule());
    const watch = <View>(cache: Informer<View>, contentOf: (view: View) => unknown): void =>
      cache.subscribe({
        changed: (after, before) => {
          if (!before || !Bun.deepEquals(contentOf(after), contentOf(before))) this.#schedule();
        },
        removed: () => this.#schedule(),
      });
    // Our own status writes do not change the configuration.
    for (const kind of configKinds) watch(caches[kind], (object) => ({ ...object, status: undefined }));
    watch(caches.nodes, ({ labels }) => labels);
    context.loop.subscribe(
      ({ event }) => event.type === "helmValues" && event.pools && this.#schedule(),
      signal,
    );
  }

  /**
   * The annotations that the leader writes on rejected objects, so that all processes accept the same versions. A standby has
   * none.
   */
  get marks(): RejectionAnnotations {
    return this.#marks;
  }

  /** Call this when all kinds are listed, and when the role changes. Nothing is validated before. */
  start(role: "leader" | "standby"): void {
    this.#role = role;
    this.#marks = new Map();
    this.#validate();
  }

  /** The objects of one `kubectl apply` arrive together and are validated once. */
  #schedule(): void {
    if (!this.#role || this.#isDue) return;
    this.#isDue = true;
    setImmediate(() => {
      this.#isDue = false;
      if (!this.#context.signal.aborted) this.#validate();
    });
  }

  #validate(): void {
    const { caches, loop } = this.#context;
    const objects = this.#markedObjects();
    const validated = validateConfiguration(
      objects,
      [...caches.nodes.values()],
      loop.state.configuration?.config,
    );
    const vanished = new Set(this.#vanishedPools(objects.pools));
    const stored = configKinds.flatMap((kind) => [...caches[kind].values()]);
    this.#marks = this.#role === "leader" ? marksOf(stored, validated.config, validated.issues) : new Map();
    const heldPools = validated.heldPools.union(vanished).union(this.#poolsOfValues(objects.pools));
    const lostPools = this.#vanished.isHolding ? vanished : new Set<string>();
    loop.send({ type: "configuration", configuration: { ...validated, heldPools, lostPools } });
  }

  /**
   * The leader reads the objects as if its annotations were written already. It thus validates what the others will validate, and
   * a write that is late or refused does not change its result.
   */
  #markedObjects(): Record<ConfigKind, ConfigObject[]> {
    const objects = configObjects(this.#context.caches);
    for (const kind of configKinds) {
      objects[kind] = objects[kind].map((object) => {
        const mark = this.#marks.get(object.metadata.uid);
        return mark === undefined ? object : withMark(object, mark);
      });
    }
    return objects;
  }

  /**
   * The pools that the controller is about to create again from the Helm values, or whose ranges it is moving. Their Services must not get
   * other addresses meanwhile.
   */
  #poolsOfValues(present: readonly ConfigObject[]): Set<string> {
    const { state } = this.#context.loop;
    const { pools, changingPools } = state.latest("helmValues") ?? {};
    const had = new Set([
      ...state.config.pools.map(({ name }) => name),
      ...(state.configuration?.heldPools ?? []),
    ]);
    const missing = new Set(pools).difference(new Set(present.map(({ metadata }) => metadata.name)));
    return had.intersection(missing.union(new Set(changingPools)));
  }

  /** Deleted pools whose Services keep their addresses, until it is known that their kind still exists. */
  #vanishedPools(present: readonly ConfigObject[]): string[] {
    const { client, clock, signal } = this.#context;
    const vanished = this.#vanished.take(present, clock.steady());
    if (this.#vanished.ask()) {
      void isDefined(client, resources.ipAddressPools, signal, clock).then((answer) => {
        this.#vanished.answer(answer);
        this.#schedule();
      });
    }
    this.#restoring.set(this.#vanished.nextDeadline());
    return vanished.map(({ metadata }) => metadata.name);
  }
}

function marksOf(
  objects: readonly ConfigObject[],
  config: Config,
  issues: readonly ConfigIssue[],
): RejectionAnnotations {
  const rejected = new Set(issues.map(({ kind, name }) => `${kind}/${name}`));
  return new Map(
    objects.map((object) => {
      const { name, uid } = object.metadata;
      return [uid, rejected.has(`${object.kind}/${name}`) ? formatMark(object, config) : null];
    }),
  );
}
