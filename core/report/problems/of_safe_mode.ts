/** The problems that say that safe mode is on, and which components do not follow it. */
import {
  type ClusterState,
  compareNames,
  graceMs,
  hidesSafeMode,
  isSafeMode,
  type SpeakerState,
  safeModeName,
} from "#core/cluster/mod.ts";
import type { ProblemCode, Subject } from "#core/problem/mod.ts";
import { notRemoved } from "../safe_mode.ts";
import { namedNodes } from "../speakers.ts";
import { type Detected, grouped, problemOf } from "./detected.ts";

const subject: Subject = { kind: "Cluster", name: safeModeName };
const usualNamespace = "metallb-system";

export function safeModeProblems(state: ClusterState): Detected[] {
  const reports = state.speakers.announcers.states().toSorted((a, b) => compareNames(a.node, b.node));
  if (!isSafeMode(state)) return [...notLeft(reports), ...unavailable(state, reports.filter(lacksRight))];
  const { since } = state.latest("safeMode") ?? {};
  const namespace = state.speakers.all()[0]?.pod.namespace ?? usualNamespace;
  // A speaker that starts in safe mode needs the same time as one that was running.
  const due = reports.filter(({ startedAt, clockOffsetMs = 0 }) =>
    state.isPast(Math.max(since ?? 0, startedAt + clockOffsetMs) + graceMs.safeMode),
  );
  return [
    ...notEntered(due),
    ...notEmptied(due),
    { ...problemOf("safe-mode.on", subject, { namespace }), since },
    ...unavailable(state, []),
  ];
}

/** One problem for each cause. */
function notEntered(reports: readonly SpeakerState[]): Detected[] {
  const outside = reports.filter(({ safeMode }) => !safeMode);
  return grouped(outside, whyNotEntered).map((same) => problemOfNodes(whyNotEntered(same[0]), same));
}

function whyNotEntered(report: SpeakerState): ProblemCode {
  if (lacksRight(report)) return "safe-mode.no-right";
  return report.cachedSince === undefined ? "safe-mode.not-entered" : "safe-mode.no-contact";
}

/** One problem for all nodes, with the first error of a kernel. */
function notEmptied(reports: readonly SpeakerState[]): Detected[] {
  const unfinished = reports.filter((report) => notRemoved(report).length > 0);
  if (unfinished.length === 0) return [];
  const left = unfinished.flatMap(notRemoved);
  const features = [...new Set(left.map(({ feature }) => feature))].sort(compareNames).join(", ");
  const text = left.find(({ error }) => error !== undefined)?.error;
  return [{ ...problemOfNodes("safe-mode.not-removed", unfinished, { features }), text }];
}

/** A speaker that reaches the API server leaves safe mode within a moment. */
function notLeft(reports: readonly SpeakerState[]): Detected[] {
  const stuck = reports.filter(({ safeMode, cachedSince }) => safeMode && cachedSince !== undefined);
  return stuck.length > 0 ? [problemOfNodes("safe-mode.not-left", stuck)] : [];
}

/** Names the controller if it lacks the right, and the given speakers. */
function unavailable({ contact }: ClusterState, speakers: readonly SpeakerState[]): Detected[] {
  const lacking = [
    ...(contact.denials.some(hidesSafeMode) ? ["controller"] : []),
    ...(speakers.length > 0 ? [`speaker ${namedNodes(speakers.map(({ node }) => node))}`] : []),
  ];
  return lacking.length > 0
    ? [problemOf("safe-mode.unavailable", subject, { components: lacking.join(", ") })]
    : [];
}

function lacksRight({ denials = [] }: SpeakerState): boolean {
  return denials.some(hidesSafeMode);
}

function problemOfNodes(
  code: ProblemCode,
  reports: readonly SpeakerState[],
  params: Record<string, string> = {},
): Detected {
  return problemOf(code, subject, { ...params, nodes: namedNodes(reports.map(({ node }) => node)) });
}
