/** Why a Pod of the controller or of a speaker is missing or restarts, or may soon be killed. */
import {
  amountOf,
  type ClusterState,
  compareNames,
  graceMs,
  memoryRecommendedMi,
  type OwnContainer,
  type OwnPod,
  type PodRefusal,
  reportOf,
} from "#core/cluster/mod.ts";
import type { ProblemCode, Subject } from "#core/problem/mod.ts";
import { offNodes } from "../off_nodes.ts";
import { type Detected, grouped, problemOf } from "./detected.ts";

/** 128 + SIGILL. */
const illegalInstruction = 132;
/** The new limit that is suggested, as a multiple of one that was not enough. */
const raise = 1.5;

export function ownPodProblems(state: ClusterState): Detected[] {
  const pods = [
    ...(state.latest("ownPods")?.controllers ?? []),
    ...state.speakers.all().map(({ pod }) => pod),
  ];
  const found = pods
    .sort((a, b) => compareNames(a.nodeName ?? "", b.nodeName ?? ""))
    .flatMap((pod) => ofPod(state, pod) ?? []);
  // All Pods of a part have the same limit, so one problem about it is enough.
  const { low = [], others = [] } = Object.groupBy(found, ({ code }) =>
    code === "pod.memory-limit-low" ? "low" : "others",
  );
  const named = new Set(others.map(({ why }) => why?.params.part));
  const limits = grouped(low, ({ why }) => why?.params.part).flatMap(([first]) =>
    named.has(first.why?.params.part) ? [] : first,
  );
  return [...refusals(state), ...others, ...unreadyController(state), ...limits];
}

const codeOfLogged = {
  "no-api-server": "pod.no-api-server",
  forbidden: "pod.forbidden",
  unknown: "pod.not-ready",
} as const;

/** Says once why no controller is ready, if a Pod waits for a node, or runs without becoming ready. */
function unreadyController(state: ClusterState): Detected[] {
  const controllers = state.latest("ownPods")?.controllers ?? [];
  if (controllers.some(({ ready }) => ready)) return [];
  const subject: Subject = { kind: "Cluster", name: "controller" };
  const running = controllers.find(({ container }) => container?.failsReadiness);
  if (running) {
    const { cause = "unknown", text } = state.latest("loggedFaults")?.byPod[running.name] ?? {};
    const params = { pod: running.name, node: running.nodeName ?? "" };
    return [{ ...problemOf(codeOfLogged[cause], subject, params), text }];
  }
  const pending = controllers.find(({ container }) => container?.unschedulable !== undefined);
  if (!pending) return [];
  return [
    {
      ...problemOf("pod.unschedulable", subject, { pod: pending.name }),
      text: pending.container?.unschedulable,
    },
  ];
}

function refusals(state: ClusterState): Detected[] {
  const open = (state.latest("ownPods")?.refusals ?? [])
    .filter((refusal) => isOpen(state, refusal))
    .sort((a, b) => b.at - a.at);
  return grouped(open, ({ part }) => part).map(([{ part: name, namespace, workload, message }]) => {
    const subject: Subject = { kind: "Cluster", name };
    return message.includes("violates PodSecurity")
      ? problemOf("pod.security", subject, { namespace, workload })
      : { ...problemOf("pod.refused", subject, { namespace, workload }), text: message };
  });
}

/** A Pod is missing, and none was created since. */
function isOpen(state: ClusterState, { part, at }: PodRefusal): boolean {
  const { speakers, nodes } = state;
  const pods =
    part === "speaker" ? speakers.all().map(({ pod }) => pod) : (state.latest("ownPods")?.controllers ?? []);
  const created = pods.flatMap(({ container }) => container?.createdAt ?? []);
  return pods.length < Math.max(1, part === "speaker" ? nodes.size : 0) && created.every((each) => each < at);
}

function ofPod(
  state: ClusterState,
  { name: pod, nodeName: node, ready, container }: OwnPod,
): Detected | undefined {
  if (!container || node === undefined || offNodes(state).has(node)) return undefined;
  const { part, image, memoryLimit, waiting, lastEnd } = container;
  const subject: Subject =
    part === "speaker" ? { kind: "Node", name: node } : { kind: "Cluster", name: part };
  const failure = ready ? undefined : failureOf(container);
  if (failure && failure !== "pod.out-of-memory") {
    const hasEnded = lastEnd && (!waiting || waiting.reason === "CrashLoopBackOff");
    const text = hasEnded ? lastEnd.message || `exit code ${lastEnd.exitCode}` : waiting?.message;
    return { ...problemOf(failure, subject, { pod, node, image }), text };
  }
  const speaker = state.speakers.get(pod);
  const limitMi = amountOf(memoryLimit ?? "0") / 2 ** 20;
  const recommendedMi = memoryRecommendedMi[part];
  const ofMemory = (
    code: ProblemCode,
    wantedMi = Math.max(recommendedMi, Math.ceil(raise * limitMi)),
  ): Detected => problemOf(code, subject, { pod, part, limit: memoryLimit ?? "–", wanted: `${wantedMi}Mi` });
  if (failure) return ofMemory(failure);
  if (lastEnd?.reason === "OOMKilled" && !state.isPast(lastEnd.at + graceMs.killed))
    return { ...ofMemory("pod.was-out-of-memory"), since: lastEnd.at };
  if (limitMi === 0) return undefined;
  if (reportOf(speaker)?.isMemoryFull || state.latest("fullController")?.name === pod)
    return ofMemory("pod.memory-nearly-full");
  return limitMi < recommendedMi ? ofMemory("pod.memory-limit-low", recommendedMi) : undefined;
}

/** The problem of a container that is not ready. One that runs has none: it is starting, or its node is gone. */
function failureOf({ isRunning, restarts, waiting, lastEnd }: OwnContainer): ProblemCode | undefined {
  if (isRunning) return undefined;
  const { reason = "", message = "" } = waiting ?? {};
  const messages = `${message} ${lastEnd?.message}`;
  if (/exec format error|no match for platform|no matching manifest/.test(messages))
    return "pod.architecture";
  if (/Image|Registry/.test(reason)) return "pod.image";
  if (lastEnd?.reason === "OOMKilled" || /OOM-killed|memory limit too low/.test(messages))
    return "pod.out-of-memory";
  if (lastEnd?.exitCode === illegalInstruction) return "pod.cpu-type";
  // The reason is "Unknown" after a power cut.
  const keepsEnding = restarts > 0 && reason !== "ContainerCreating" && !lastEnd?.reason.endsWith("Unknown");
  return keepsEnding || reason.endsWith("Error") ? "pod.failing" : undefined;
}
