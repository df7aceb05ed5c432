/** Writes the result of validation onto the configuration objects, as a `Ready` condition and an annotation. */
import { type ClusterState, nextEstablishedOn, sessionHistories } from "#core/cluster/mod.ts";
import type { ConfigIssue } from "#core/config/mod.ts";
import { rejectedAnnotation } from "#core/config/mod.ts";
import { secretPath, speakerIssues } from "#core/report/mod.ts";
import {
  type ConfigObject,
  configKinds,
  configResources,
  establishedOnOf,
  ObjectReconciler,
} from "#k8s/mod.ts";
import type { Configuration } from "../configuration.ts";
import type { Context } from "../context.ts";

/** A metav1.Condition; the reconciler adds its time. */
export interface Condition {
  readonly type: string;
  readonly status: "True" | "False";
  readonly reason: string;
  readonly message: string;
  readonly observedGeneration?: number;
}

/** What GitOps tools read of an object: kstatus compares `observedGeneration`, then looks at `Ready`. */
export interface ReadyStatus {
  readonly observedGeneration: number;
  readonly conditions: readonly Condition[];
}

const secretReason = "SecretUnusable";
/** The length limit of a metav1.Condition's message, in characters. */
const messageMax = 32_768;

/**
 * The status for one generation of an object. Only speakers read Secrets, so while none of them answers, a stored condition about
 * the Secret stays.
 */
export function readyStatus(
  { status }: Pick<ConfigObject, "status">,
  observedGeneration: number,
  issues: readonly ConfigIssue[],
  { doSpeakersAnswer }: { doSpeakersAnswer: boolean },
): ReadyStatus {
  const ready = (status: Condition["status"], reason: string, message: string): ReadyStatus => ({
    observedGeneration,
    conditions: [
      { type: "Ready", status, reason, message: message.slice(0, messageMax), observedGeneration },
    ],
  });
  if (issues.length > 0) {
    const isOfSecret = issues.every(({ path }) => path === secretPath);
    const messages = [...new Set(issues.map(({ message }) => message))];
    return ready("False", isOfSecret ? secretReason : "Rejected", messages.sort().join("; "));
  }
  const stored = (status as Partial<ReadyStatus> | undefined)?.conditions?.find(
    (each) => each.reason === secretReason && each.observedGeneration === observedGeneration,
  );
  if (stored && !doSpeakersAnswer) return ready("False", secretReason, stored.message);
  return ready("True", "Accepted", "the object is in effect");
}

/** The validation errors that the controller and the speakers have found, by `kind/name`. */
export function issuesByObject(state: ClusterState): Map<string, ConfigIssue[]> {
  const all = [...(state.configuration?.issues ?? []), ...speakerIssues(state).map(({ issue }) => issue)];
  return Map.groupBy(all, ({ kind, name }) => `${kind}/${name}`);
}

/** Returns a function that gives a stored object's status, or undefined if the object is not validated yet. */
export function readyStatusOf(state: ClusterState): (object: ConfigObject) => ReadyStatus | undefined {
  const { resources } = state.configuration ?? {};
  const validated = configKinds.flatMap((kind) => (resources?.[kind] ?? []) as readonly ConfigObject[]);
  const generations = new Map(validated.map(({ metadata: { uid, generation = 0 } }) => [uid, generation]));
  const issues = issuesByObject(state);
  const doSpeakersAnswer = state.speakers.announcers.states().length > 0;
  return (object) => {
    const generation = generations.get(object.metadata.uid);
    if (generation === undefined) return undefined;
    return readyStatus(object, generation, issues.get(`${object.kind}/${object.metadata.name}`) ?? [], {
      doSpeakersAnswer,
    });
  };
}

/**
 * Keeps the result of the validation written on the objects: the annotation of a rejected change, which speakers and other
 * controllers read, and the `Ready` condition. A BGPPeer's status also lists the nodes that have had a session with it. The
 * status of pools has its own writer.
 */
export function writeConfigurationStatus(
  context: Context,
  configuration: Pick<Configuration, "marks">,
): void {
  const { caches, loop, signal } = context;
  const writers = configKinds.map((kind) => {
    const options = {
      ...context,
      resource: configResources[kind],
      stored: caches[kind],
      fieldManager: "metallb-controller",
    };
    const conditions =
      kind === "pools" ? undefined : new ObjectReconciler({ ...options, mayLackPermission: true });
    return { kind, marks: new ObjectReconciler(options), conditions };
  });
  let writtenHistories: unknown;
  loop.subscribe(({ areFactsChanged }) => {
    const histories = caches.peers.size > 0 ? sessionHistories(loop.state) : undefined;
    if (!areFactsChanged && Bun.deepEquals(histories, writtenHistories)) return;
    writtenHistories = histories;
    const statusOf = readyStatusOf(loop.state);
    for (const { kind, marks, conditions } of writers) {
      const objects = [...caches[kind].values()];
      marks.setAll(
        objects.flatMap(({ metadata: { name, uid, annotations } }) => {
          const mark = configuration.marks.get(uid) ?? null;
          const isNeeded = mark !== null || annotations?.[rejectedAnnotation] !== undefined;
          return isNeeded ? [[name, { annotations: { [rejectedAnnotation]: mark } }] as const] : [];
        }),
      );
      conditions?.setAll(
        objects.flatMap((object) => {
          const ready = statusOf(object);
          if (!ready) return [];
          const establishedOn =
            kind === "peers" && nextEstablishedOn(loop.state, object, establishedOnOf(object));
          const status = establishedOn ? { ...ready, establishedOn } : ready;
          return [[object.metadata.name, { status }] as const];
        }),
      );
    }
  }, signal);
}
