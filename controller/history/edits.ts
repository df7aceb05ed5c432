import { safeModeName } from "#core/cluster/mod.ts";
import { type Edit, editKind, editOf, type Written } from "#core/history/mod.ts";
import type { HistorySubject } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { type ConfigObject, configKinds, type Informer } from "#k8s/mod.ts";
import type { Context } from "../context.ts";
import { managersOf } from "./field_manager.ts";
import type { Recorded } from "./store.ts";

/** The longest time between a write and its arrival in the local copy. */
const writeMs = 30_000;
const consoleManager = "metallb-console";

type SeenBy = "console" | "webhook";

/** Records changes of the configuration, of safe mode, and of what concerns this product in Services and Nodes, with who made them. */
export class EditRecorder {
  /** The user who is about to write each object, by `Kind/name`. */
  readonly #writers = new Map<string, { username: string; at: WallMs; seenBy: SeenBy }>();
  #count = 0;

  constructor(
    private readonly context: Pick<Context, "caches" | "clock">,
    private readonly add: (entry: Recorded) => void,
    private isSafeMode?: boolean,
  ) {
    const { caches } = context;
    for (const kind of configKinds) this.#watchConfiguration(caches[kind]);
    this.#watchAnnotations("Node", caches.nodes);
    this.#watchAnnotations("Service", caches.services);
  }

  /** The user is about to write the object; whether that succeeds is known when the change arrives. A Service's name is `namespace/name`. */
  recordWriter(kind: string, name: string, username: string, seenBy: SeenBy): void {
    const at = this.context.clock.now();
    for (const [key, writer] of this.#writers) if (at - writer.at >= writeMs) this.#writers.delete(key);
    this.#writers.set(`${kind}/${name}`, { username, at, seenBy });
  }

  /** The state at startup is no change. */
  safeModeSeen(isOn: boolean): void {
    const isChange = this.isSafeMode === !isOn;
    this.isSafeMode = isOn;
    if (!isChange) return;
    const at = this.context.clock.now();
    const name = `ConfigMap/${safeModeName}`;
    const writer = this.#writers.get(name);
    this.#writers.delete(name);
    this.add({
      ...{ key: `${at} ${++this.#count} ${name}`, at, startedAt: at, count: 1 },
      kind: isOn ? "safe-mode-entered" : "safe-mode-left",
      subjects: [{ is: "object", name }],
      user: writer && at - writer.at < writeMs ? writer.username : undefined,
    });
  }

  /** The objects of the first list are no changes. */
  #watchConfiguration(cache: Informer<ConfigObject>): void {
    let isSubscribed = false;
    const compare = (
      known: ConfigObject,
      before?: ConfigObject,
      after?: ConfigObject,
      managedFields?: unknown,
    ) => {
      if (!isSubscribed || !cache.synced) return;
      const { apiVersion, kind, metadata } = known;
      const [from, to] = [before, after].map((one) => one && { ...one.metadata, spec: one.spec });
      // A write of the status passes no webhook, so the writer that is known belongs to a later change.
      if (Bun.deepEquals(from, to)) return;
      const object = { apiVersion, kind: kind as Edit["object"]["kind"], name: metadata.name };
      this.#record(object, from, to, managedFields);
      this.#writers.delete(`${kind}/${metadata.name}`);
    };
    cache.subscribe({
      changed: (after, before, _, managedFields) => compare(after, before, after, managedFields),
      removed: (before) => compare(before, before),
    });
    isSubscribed = true;
  }

  #watchAnnotations<View extends Written & { namespace?: string; name: string }>(
    kind: "Node" | "Service",
    cache: Informer<View>,
  ): void {
    cache.subscribe({
      changed: (after, before, _, managedFields) => {
        const { namespace, name } = after;
        if (before && mayBeEdited(before, after))
          this.#record({ apiVersion: "v1", kind, namespace, name }, before, after, managedFields);
      },
      removed: () => {},
    });
  }

  #record(
    object: Edit["object"],
    before: Written | undefined,
    after: Written | undefined,
    managedFields: unknown,
  ): void {
    const edit = editOf(object, before, after);
    if (!edit) return;
    const at = this.context.clock.now();
    const name = object.namespace === undefined ? object.name : `${object.namespace}/${object.name}`;
    const key = `${object.kind}/${name}`;
    const writer = this.#writers.get(key);
    this.#writers.delete(key);
    const { owner, latest } = managersOf(managedFields, edit, at);
    // The console's write may have been refused. The webhook, which sees no Services and Nodes, knows every writer.
    const isOthers = writer?.seenBy === "console" && (owner ?? consoleManager) !== consoleManager;
    const user = writer && at - writer.at < writeMs && !isOthers ? writer.username : undefined;
    const manager = owner ?? (user !== undefined && writer?.seenBy === "console" ? consoleManager : latest);
    const entry = { key: `${at} ${++this.#count} ${key}`, at, startedAt: at, count: 1, edit, user, manager };
    this.add({ ...entry, kind: editKind(edit, before, after), subjects: subjectsOf(object.kind, name) });
  }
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
