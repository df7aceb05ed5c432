import { Deadline, momentOf } from "#clock/mod.ts";
import type { ClusterState } from "#core/cluster/mod.ts";
import {
  annotationFindings,
  type ConfigFinding,
  concernsService,
  listOfKind,
  mayEndSoon,
} from "#core/config/mod.ts";
import { problemLink, rowOf } from "#core/problem/mod.ts";
import { reasonText, reasonTextIn } from "#core/reason/mod.ts";
import { lintFindings } from "#core/report/mod.ts";
import { configKinds, type EventRecorder, type EventSubject } from "#k8s/mod.ts";
import type { Context } from "../context.ts";
import { SustainedConditions } from "../sustained_conditions.ts";
import { issuesByObject } from "./configuration_status.ts";

/** The objects of one `kubectl apply` arrive by several watches: the rest of it may end a problem. */
const settleMs = 2_000;
/** A warning about a missing object waits longer, because the object may be in the next file. */
const missingSettleMs = 10_000;
/** The most Services that get an event about one warning. A pool may have ten thousand. */
const servicesMax = 20;

/** The event about a problem. */
interface Notice {
  readonly reason: "ConfigurationRejected" | "UnknownAnnotation" | "ConfigurationWarning";
  readonly kind: string;
  readonly name: string;
  readonly text: string;
  /** Problems with the same key are reported once. */
  readonly key: string;
  readonly settleMs: number;
  readonly finding?: ConfigFinding;
}

const logMessages = {
  ConfigurationRejected: "configuration rejected",
  UnknownAnnotation: "annotation without effect",
} as const;

/**
 * Reports each lasting problem of the configuration once, in the log and with a Warning event on its object. A warning that keeps
 * clients from reaching Services is also recorded on those Services.
 */
export class ConfigurationEvents {
  readonly #context: Context;
  readonly #recorder: Pick<EventRecorder, "record"> | undefined;
  readonly #notices = new SustainedConditions<Notice>(
    ({ key }) => key,
    (notice) => notice.settleMs,
  );
  /** The Services that have got the event of each problem, by the problem's key. */
  readonly #told = new Map<string, Set<string>>();
  readonly #settling: Deadline;
  #findings: readonly ConfigFinding[] = [];

  /** Without a recorder, as on a standby, only rejected objects are reported, and only in the log. */
  constructor(context: Context, recorder?: Pick<EventRecorder, "record">) {
    this.#context = context;
    this.#recorder = recorder;
    const { loop, clock, signal } = context;
    this.#settling = new Deadline(clock, signal, () => this.#update());
    loop.subscribe(({ areFactsChanged, isSettled: hasCaughtUp }) => {
      const isSettled = hasCaughtUp && loop.state.allocations.phase !== "adopting";
      if (isSettled && recorder) this.#findings = lintFindings(loop.state);
      if (isSettled || areFactsChanged) this.#update();
    }, signal);
  }

  #update(): void {
    const { loop, clock, log } = this.#context;
    const notices = [...this.#ofObjects(loop.state), ...this.#findings.flatMap(ofFinding)];
    const { lasting, started, ended, nextAt } = this.#notices.set(notices, momentOf(clock));
    this.#settling.set(nextAt);
    for (const { reason, kind, name, text, finding } of started) {
      const object = `${kind}/${name}`;
      if (reason !== "ConfigurationWarning") log.warn(logMessages[reason], { object, issues: text });
      else log.info("configuration warning", { object, path: finding?.path, finding: text });
      const shown = finding && kind === "Service" ? textFor(name, finding) : text;
      this.#record(kind, name, reason, finding ? `${finding.path}: ${shown}` : shown);
    }
    for (const { reason, kind, name, key } of ended) {
      this.#told.delete(key);
      const isRejected = (other: Notice): boolean =>
        other.reason === reason && other.kind === kind && other.name === name;
      if (reason === "ConfigurationRejected" && !notices.some(isRejected))
        log.info("configuration accepted", { object: `${kind}/${name}` });
    }
    for (const notice of lasting) this.#tellServices(notice);
  }

  /** An object's issues are one event. It is recorded again for each new version of the object. */
  *#ofObjects(state: ClusterState): Generator<Notice> {
    const issuesOf = issuesByObject(state);
    for (const object of configKinds.flatMap((list) => [...this.#context.caches[list].values()])) {
      const { kind } = object;
      const { name, uid, generation } = object.metadata;
      const notice = (reason: Notice["reason"], texts: readonly string[], settleMs: number): Notice => {
        const text = texts.join("; ");
        return { reason, kind, name, text, settleMs, key: `${reason} ${uid} ${generation} ${text}` };
      };
      const own = issuesOf.get(`${kind}/${name}`) ?? [];
      const messages = own.map(({ message }) => message);
      if (own.length > 0)
        yield notice("ConfigurationRejected", messages, own.every(mayEndSoon) ? settleMs : 0);
      const unknown = annotationFindings(object).map(({ why }) => reasonText(why));
      if (unknown.length > 0) yield notice("UnknownAnnotation", unknown, 0);
    }
  }

  #tellServices({ finding, key }: Notice): void {
    if (!finding || rowOf(finding.why)?.effect === "none") return;
    const { allocations, config } = this.#context.loop.state;
    const told = this.#told.getOrInsert(key, new Set());
    for (const { service, pool, addresses } of allocations.decisions()) {
      if (told.size >= servicesMax) return;
      const uid = allocations.view(service)?.uid ?? service;
      if (told.has(uid) || pool !== finding.name) continue;
      if (!concernsService(finding, { service, pools: [pool], addresses }, config)) continue;
      told.add(uid);
      this.#record(
        "Service",
        service,
        "ConfigurationWarning",
        `${finding.kind} "${pool}": ${textFor(service, finding)}`,
      );
    }
  }

  #record(kind: string, name: string, reason: string, message: string): void {
    const subject = subjectOf(this.#context, kind, name);
    if (subject) this.#recorder?.record(subject, "Warning", reason, message);
  }
}

/** Configuration and Services get the event UnknownAnnotation where they are read. A hint is no warning, and gets no event. */
function ofFinding(finding: ConfigFinding): Notice[] {
  const { kind, name, path, why } = finding;
  if (why.code.startsWith("annotation.") && kind !== "Node") return [];
  // The allocator records its own events for these.
  if (why.code === "service.request-unmet" || why.code === "service.address-kept") return [];
  if (rowOf(why)?.severity === "info") return [];
  const text = `${reasonText(why)} (${problemLink(why.code)})`;
  const key = `${kind}/${name} ${path} ${why.code}`;
  const waitMs = rowOf(why)?.awaitsObject ? missingSettleMs : settleMs;
  return [{ reason: "ConfigurationWarning", kind, name, text, key, finding, settleMs: waitMs }];
}

/** The finding's text for an event on that Service. */
function textFor(service: string, { why }: ConfigFinding): string {
  const [namespace = ""] = service.split("/");
  return `${reasonTextIn(namespace, why)} (${problemLink(why.code)})`;
}

/** The object to record an event on, or undefined if it does not exist. A Service is named `namespace/name`. */
export function subjectOf(
  { caches, namespace }: Context,
  kind: string,
  name: string,
): EventSubject | undefined {
  // The kubelet, too, gives a Node's name as its uid, and `kubectl describe` looks for that.
  if (kind === "Node") return { apiVersion: "v1", kind, name, uid: name };
  const list = listOfKind[kind];
  const object = list && caches[list].get(`${namespace}/${name}`);
  if (object) return { apiVersion: object.apiVersion, kind, name, namespace, uid: object.metadata.uid };
  const service = list ? undefined : caches.services.get(name);
  return (
    service && { apiVersion: "v1", kind, name: service.name, namespace: service.namespace, uid: service.uid }
  );
}
