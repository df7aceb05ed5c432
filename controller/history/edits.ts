import { safeModeName } from "#core/cluster/mod.ts";
import { type Edit, editKind, editOf, type Written } from "#core/history/mod.ts";
import type { HistorySubject } from "#core/report/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { type ConfigObject, configKinds, type Informer, type SeenWrite } from "#k8s/mod.ts";
import type { Context } from "../context.ts";
import { effectsOfConfiguration, effectsOfService } from "./aftermath.ts";
import { type Entry, factOf, identityOf } from "./entry.ts";
import { managersOf } from "./field_manager.ts";

/** The longest time between a write and its arrival in the local copy. */
const writeMs = 30_000;
const consoleManager = "metallb-console";
/** Predictions delay the allocation, so they may take only this long at once, and this share of the time in the long run. */
const predicting = { limitMs: 200, share: 0.05 };

interface Writer {
  readonly username: string;
  readonly seenBy: "console" | "webhook";
}

/** Two versions of an object. An absent one does not exist. */
interface Change {
  readonly object: Edit["object"];
  readonly uid: string;
  readonly before: Written | undefined;
  readonly after: Written | undefined;
  readonly write: SeenWrite | undefined;
}

/** Records changes of the configuration, of safe mode, and of what concerns this product in Services and Nodes, with who made them. */
export class EditRecorder {
  /** The user who is about to write each object, by `Kind/name`. */
  readonly #writers = new Map<string, Writer>();
  /** When the time that predictions have taken will be paid off. */
  #paidAt: SteadyMs = -Infinity;

  constructor(
    private readonly context: Pick<Context, "caches" | "clock" | "loop">,
    private readonly add: (entry: Entry) => void,
  ) {
    const { caches, loop } = context;
    for (const kind of configKinds) follow(caches[kind], this.#configurationChanged.bind(this));
    follow(caches.nodes, (before, after, write) => {
      if (!before || !after || !mayBeEdited(before, after)) return;
      const object = { apiVersion: "v1", kind: "Node", name: after.name } as const;
      this.#record({ object, uid: after.name, before, after, write });
    });
    follow(caches.services, (before, after, write) => {
      if (!before || !after || !mayBeEdited(before, after)) return;
      const { namespace, name, uid } = after;
      const object = { apiVersion: "v1", kind: "Service", namespace, name } as const;
      this.#record({ object, uid, before, after, write }, (edit) =>
        effectsOfService(loop.state, after, edit),
      );
    });
    follow(caches.safeMode, (before, after) => {
      if (before && after) return;
      const kind = after ? "safe-mode-entered" : "safe-mode-left";
      const name = `ConfigMap/${safeModeName}`;
      const fact = factOf(kind, context.clock.now(), [{ is: "object", name }]);
      // The ConfigMap is identified by its time of creation.
      add({
        ...identityOf(`${(before ?? after)?.since}`, kind),
        ...fact,
        user: this.#takeWriter(name)?.username,
      });
    });
  }

  /** The user is about to write the object; whether that succeeds is known when the change arrives. A Service's name is `namespace/name`. */
  recordWriter(kind: string, name: string, username: string, seenBy: Writer["seenBy"]): void {
    const [object, writer] = [`${kind}/${name}`, { username, seenBy }];
    this.#writers.set(object, writer);
    this.context.clock.after(
      writeMs,
      () => this.#writers.get(object) === writer && this.#writers.delete(object),
    );
  }

  #takeWriter(object: string): Writer | undefined {
    const writer = this.#writers.get(object);
    this.#writers.delete(object);
    return writer;
  }

  #configurationChanged(former?: ConfigObject, current?: ConfigObject, write?: SeenWrite): void {
    const { apiVersion, kind, metadata } = (current ?? former) as ConfigObject;
    const { name, uid } = metadata;
    const [before, after] = [former, current].map((one) => one && { ...one.metadata, spec: one.spec });
    // A write of the status passes no webhook, so the writer that is known belongs to a later change.
    if (Bun.deepEquals(before, after)) return;
    const object = { apiVersion, kind: kind as Edit["object"]["kind"], name };
    this.#record({ object, uid, before, after, write }, () =>
      former ? this.#predict({ kind, name, object: current }) : [],
    );
    this.#writers.delete(`${kind}/${name}`);
  }

  #predict(written: Parameters<typeof effectsOfConfiguration>[1]): string[] {
    const { clock, loop } = this.context;
    const startedAt = clock.steady();
    const owedMs = Math.max(0, this.#paidAt - startedAt);
    const endsAt = startedAt + predicting.limitMs - owedMs * predicting.share;
    const effects = effectsOfConfiguration(loop.state, written, () => clock.steady() < endsAt);
    this.#paidAt = startedAt + owedMs + (clock.steady() - startedAt) / predicting.share;
    return effects;
  }

  #record({ object, uid, before, after, write }: Change, predict?: (edit: Edit) => string[]): void {
    const edit = editOf(object, before, after);
    if (!edit) return;
    const at = this.context.clock.now();
    const name = object.namespace === undefined ? object.name : `${object.namespace}/${object.name}`;
    const writer = this.#takeWriter(`${object.kind}/${name}`);
    const { owner, latest } = managersOf(write?.managedFields, edit, at);
    // The console's write may have been refused. The webhook, which sees no Services and Nodes, knows every writer.
    const isOthers = writer?.seenBy === "console" && (owner ?? consoleManager) !== consoleManager;
    const user = isOthers ? undefined : writer?.username;
    const manager = owner ?? (user !== undefined && writer?.seenBy === "console" ? consoleManager : latest);
    const kind = editKind(edit, before, after);
    const affects = predict?.(edit);
    this.add({
      ...identityOf(uid, kind, write?.versions),
      ...{ ...factOf(kind, at, subjectsOf(object.kind, name)), edit, user, manager },
      affects: affects?.length ? affects : undefined,
    });
  }
}

/** Calls back for each change. The objects of the first list are no changes. */
function follow<View>(
  cache: Informer<View>,
  changed: (before?: View, after?: View, write?: SeenWrite) => void,
): void {
  let isSubscribed = false;
  cache.subscribe({
    changed(after, before, _, write) {
      if (isSubscribed && cache.synced) changed(before, after, write);
    },
    removed: (before) => changed(before),
  });
  isSubscribed = true;
}

/** Most changes are those of a status, which must cost little. */
function mayBeEdited(before: Written, after: Written): boolean {
  if (before.annotations !== after.annotations || before.loadBalancerIP !== after.loadBalancerIP) return true;
  return !Bun.deepEquals([before.selector, before.ports], [after.selector, after.ports]);
}

function subjectsOf(kind: string, name: string): HistorySubject[] {
  if (kind === "Service" || kind === "Node") return [{ is: kind === "Node" ? "node" : "service", name }];
  const object = { is: "object", name: `${kind}/${name}` } as const;
  return kind === "IPAddressPool" ? [object, { is: "pool", name }] : [object];
}
