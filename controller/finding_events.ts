import {
  type Config,
  type ConfigFinding,
  concernsService,
  listOfKind,
  mayResolveItself,
  unreachableCodes,
} from "#core/config/mod.ts";
import type { ServiceBook } from "#core/ipam/mod.ts";
import { reasonText } from "#core/reason/mod.ts";
import type { Clock, ControllerCaches, EventRecorder, EventSubject, Logger } from "#k8s/mod.ts";

interface Parts {
  findings(): readonly ConfigFinding[];
  config(): Config;
  book: Pick<ServiceBook, "decisions">;
  caches: ControllerCaches;
  namespace: string;
  recorder: Pick<EventRecorder, "record">;
  log: Logger;
  clock: Pick<Clock, "steady" | "after">;
  signal: AbortSignal;
}

/** A finding gets its event once it has lasted this long: the rest of a `kubectl apply` may end it. */
const settleMs = 2_000;
/** The same for a finding that a missing object causes, which may be in the next file. */
const missingSettleMs = 10_000;
/** A pool may have ten thousand Services. */
const servicesMax = 20;

interface Known {
  readonly dueAt: number;
  /** The uids or names of the objects that have the event. */
  readonly told: Set<string>;
}

/** One Warning event for each finding that lasts: on its object, and on Services that clients may not reach. */
export class FindingEvents {
  readonly #parts: Parts;
  #known = new Map<string, Known>();
  #timer: { at: number; cancel(): void } | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
    parts.signal.addEventListener("abort", () => this.#timer?.cancel(), { once: true });
  }

  /** A Service may have got an address that a finding is about. */
  servicesChanged(): void {
    if (this.#known.size > 0) this.#updateAt(this.#parts.clock.steady() + settleMs);
  }

  update(): void {
    const { findings, clock, signal } = this.#parts;
    if (signal.aborted) return;
    const now = clock.steady();
    const current = new Map<string, Known>();
    for (const finding of findings()) {
      const { kind, name, path, why } = finding;
      // Configuration and Services get the event UnknownAnnotation where they are read.
      if (why.code.startsWith("annotation.") && kind !== "Node") continue;
      const key = `${kind}/${name} ${path} ${why.code}`;
      const dueAt = now + (mayResolveItself(finding) ? missingSettleMs : settleMs);
      const known = this.#known.get(key) ?? { dueAt, told: new Set<string>() };
      current.set(key, known);
      if (known.dueAt <= now) this.#record(finding, known.told);
      else this.#updateAt(known.dueAt);
    }
    this.#known = current;
  }

  #updateAt(at: number): void {
    const { clock, signal } = this.#parts;
    if (signal.aborted || (this.#timer && this.#timer.at <= at)) return;
    this.#timer?.cancel();
    const cancel = clock.after(at - clock.steady(), () => {
      this.#timer = undefined;
      this.update();
    });
    this.#timer = { at, cancel };
  }

  #record(finding: ConfigFinding, told: Set<string>): void {
    const { recorder, log, book, config } = this.#parts;
    const { kind, name, path, why } = finding;
    const text = `${reasonText(why)} (${why.code})`;
    const tell = (subject: EventSubject | undefined, message: string): void => {
      if (!subject || told.has(subject.uid ?? subject.name)) return;
      told.add(subject.uid ?? subject.name);
      recorder.record(subject, "Warning", "ConfigurationWarning", message);
    };
    if (told.size === 0)
      log.info("configuration warning", { object: `${kind}/${name}`, path, finding: text });
    tell(this.#subject(kind, name), `${path}: ${text}`);
    if (!unreachableCodes.has(why.code)) return;
    for (const { service, pool, addresses } of book.decisions()) {
      if (told.size > servicesMax) return;
      if (pool === name && concernsService(finding, { service, pools: [pool], addresses }, config()))
        tell(this.#subject("Service", service), `${kind} "${name}": ${text}`);
    }
  }

  #subject(kind: string, name: string): EventSubject | undefined {
    const { caches, namespace } = this.#parts;
    // The kubelet, too, gives a Node's name as its uid, and `kubectl describe` looks for that.
    if (kind === "Node") return { apiVersion: "v1", kind, name, uid: name };
    const list = listOfKind[kind];
    const object = list && caches[list].get(`${namespace}/${name}`);
    if (object) return { apiVersion: object.apiVersion, kind, name, namespace, uid: object.metadata.uid };
    const service = list ? undefined : caches.services.get(name);
    return (
      service && {
        apiVersion: "v1",
        kind,
        name: service.name,
        namespace: service.namespace,
        uid: service.uid,
      }
    );
  }
}
