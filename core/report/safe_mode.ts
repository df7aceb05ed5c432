/** How far the speakers have entered safe mode, and what stays in the kernels of their nodes. */
import {
  type ClusterState,
  compareNames,
  featuresKeptInKernel,
  isSafeMode,
  type KeptInKernel,
  type SpeakerState,
} from "#core/cluster/mod.ts";
import { offNodes } from "./off_nodes.ts";
import type { SafeModeSummary } from "./shapes/safe_mode.ts";

/** The result is undefined while safe mode is off. */
export function safeModeSummary(state: ClusterState): SafeModeSummary | undefined {
  if (!isSafeMode(state)) return undefined;
  const reports = state.speakers.announcers.states().toSorted((a, b) => compareNames(a.node, b.node));
  const withPod = new Set(state.speakers.all().map(({ node }) => node));
  const reporting = new Set(reports.map(({ node }) => node));
  return {
    since: state.latest("safeMode")?.since,
    entered: reports.filter(hasEntered).map(({ node }) => node),
    unfinished: reports.filter((report) => !hasEntered(report)).map(({ node }) => node),
    unknown: [...withPod.difference(reporting).difference(offNodes(state))].sort(compareNames),
    kept: keptByFeature(reports),
  };
}

/** What a speaker in safe mode has in the kernel and must still remove. */
export function notRemoved({ safeMode = [] }: SpeakerState): KeptInKernel[] {
  return safeMode.filter(({ feature }) => !featuresKeptInKernel.has(feature));
}

function hasEntered(report: SpeakerState): boolean {
  return report.safeMode !== undefined && notRemoved(report).length === 0;
}

function keptByFeature(reports: readonly SpeakerState[]): SafeModeSummary["kept"] {
  const all = reports.flatMap(({ node, safeMode = [] }) => safeMode.map((kept) => ({ ...kept, node })));
  all.sort((a, b) => compareNames(a.feature, b.feature));
  return Array.from(
    Map.groupBy(all, ({ feature }) => feature),
    ([feature, same]) => ({
      feature,
      nodes: same.map(({ node }) => node),
      tables: [...new Set(same.flatMap(({ tables }) => tables))].sort(compareNames),
      routes: same.reduce((sum, { routes }) => sum + routes, 0),
      routingRules: same.reduce((sum, { routingRules }) => sum + routingRules, 0),
    }),
  );
}
