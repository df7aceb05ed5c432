/** Why a Pod of the controller or of a speaker is missing or restarts. */
import * as v from "valibot";
import type { OwnContainer, OwnPod, PodRefusal } from "#core/cluster/mod.ts";
import type { KubeObject } from "../types.ts";
import { eventView, type PodView, podView } from "./kubernetes.ts";
import { listOf, objectOf, readShape, text } from "./shape.ts";

const words = v.nullish(v.string(), "");
const stateSchema = v.nullish(
  v.object({
    running: objectOf({}),
    waiting: objectOf({ reason: words, message: words }),
    terminated: objectOf({
      reason: words,
      message: words,
      exitCode: v.nullish(v.number(), 0),
      finishedAt: words,
    }),
  }),
  {},
);
const containerSchema = v.object({
  name: words,
  image: words,
  env: listOf({ name: words }),
  resources: objectOf({ limits: objectOf({ memory: text }) }),
});
const statusSchema = v.object({
  name: words,
  ready: v.nullish(v.boolean(), true),
  restartCount: v.nullish(v.number(), 0),
  state: stateSchema,
  lastState: stateSchema,
});
const podSchema = v.object({
  metadata: v.object({ creationTimestamp: words, deletionTimestamp: text }),
  spec: v.nullish(v.object({ containers: v.nullish(v.array(containerSchema), []) }), {}),
  status: v.nullish(
    v.object({
      phase: text,
      conditions: listOf({ reason: words, message: words }),
      containerStatuses: v.nullish(v.array(statusSchema), []),
    }),
    {},
  ),
});

export function ownPodView(object: KubeObject): PodView & OwnPod {
  const container = containerOf(object);
  return { ...podView(object), ...(container && { container }) };
}

/** Labels differ between installations, and other products in the namespace may have a `controller` too. */
function containerOf(object: KubeObject): OwnContainer | undefined {
  const { metadata, spec, status } = readShape(podSchema, object);
  const own = spec.containers.find(({ env }) => env.some(({ name }) => name.startsWith("METALLB_")));
  // A Pod that was evicted stays beside its successor.
  const isOver = metadata.deletionTimestamp || status.phase === "Failed" || status.phase === "Succeeded";
  if (isOver || (own?.name !== "controller" && own?.name !== "speaker")) return undefined;
  const {
    state,
    lastState,
    ready,
    restartCount = 0,
  } = status.containerStatuses.find(({ name }) => name === own.name) ?? {};
  const end = state?.terminated ?? lastState?.terminated ?? undefined;
  const unscheduled = status.conditions.find(({ reason }) => reason === "Unschedulable");
  return {
    part: own.name,
    createdAt: Date.parse(metadata.creationTimestamp) || 0,
    image: own.image,
    memoryLimit: own.resources?.limits?.memory ?? undefined,
    isRunning: Boolean(state?.running),
    ...(state?.running && !ready && { failsReadiness: true }),
    ...(unscheduled && { unschedulable: unscheduled.message }),
    restarts: restartCount,
    waiting: state?.waiting ?? undefined,
    lastEnd: end && {
      reason: end.reason,
      message: end.message.trim().split("\n").at(-1)?.slice(0, 500) ?? "",
      exitCode: end.exitCode,
      at: Date.parse(end.finishedAt) || 0,
    },
  };
}

/** Reads from a FailedCreate event why one of our Pods was refused. Returns undefined if the event is about another workload. */
export function podRefusalView(object: KubeObject): PodRefusal | undefined {
  const { namespace, about, message, at } = eventView(object);
  const [, daemonSet, deployment] = /\/(?:(.*\bspeaker)|(.*\bcontroller)-\w+)$/.exec(about) ?? [];
  // Each attempt has another Pod's name.
  const refusal = {
    namespace,
    at,
    message: message.replace(/^.*?Error creating: (pods "[^"]*" is forbidden: )?/, ""),
  };
  if (daemonSet) return { ...refusal, part: "speaker", workload: `daemonset/${daemonSet}` };
  return deployment ? { ...refusal, part: "controller", workload: `deployment/${deployment}` } : undefined;
}
