/** The features that have stopped or are slow, and the Services that are skipped, in the speakers and in the controllers. */
import { type ClusterState, compareNames, pollingFeature, type SkippedService } from "#core/cluster/mod.ts";
import type { Subject } from "#core/problem/mod.ts";
import { namedNodes } from "../speakers.ts";
import { type Detected, grouped, problemOf } from "./detected.ts";

export function bugProblems(state: ClusterState): Detected[] {
  return [
    ...stoppedInControllers(state),
    ...stoppedInSpeakers(state),
    ...slowInSpeakers(state),
    ...skippedServices(state),
  ];
}

/** The problems about bugs that may explain the Service's state: its own, and every stopped or slow feature. */
export function bugsConcerning(state: ClusterState, service: string): Detected[] {
  return bugProblems(state).filter(({ why }) => (why?.params.service ?? service) === service);
}

export function featureSubject(feature: string): Subject {
  return { kind: "Cluster", name: feature };
}

function stoppedInControllers(state: ClusterState): Detected[] {
  const own = state.latest("ownFailures");
  const leader = state.latest("leaderFailures")?.failures;
  // A former leader reads its own published list until its successor has replaced it.
  const controllers = [own ?? [], leader && leader.pod !== own?.pod ? leader : []].flat();
  return controllers.flatMap(({ pod, stoppedFeatures = [] }) =>
    stoppedFeatures.map(({ feature, error, since }) => {
      // The leader's polls do not matter to a standby, which has its own.
      const isBlind = feature === pollingFeature && (pod === own?.pod || state.options.isSnapshot);
      const code = isBlind ? "feature.polls-stopped" : "feature.stopped-in-controller";
      return { ...problemOf(code, featureSubject(feature), { feature, pod }), text: error, since };
    }),
  );
}

/** One problem for each feature, because a bug usually stops it on all nodes. */
function stoppedInSpeakers({ speakers }: ClusterState): Detected[] {
  const reported = speakers.announcers
    .states()
    .flatMap(({ node, stoppedFeatures = [] }) => stoppedFeatures.map((each) => ({ ...each, node })))
    .sort((a, b) => compareNames(a.feature, b.feature) || a.since - b.since);
  return grouped(reported, ({ feature }) => feature).map((same) => {
    const [{ feature, error, since }] = same;
    const nodes = same.map(({ node }) => node).sort(compareNames);
    const params = { feature, nodes: namedNodes(nodes) };
    return {
      ...problemOf("feature.stopped-in-speaker", featureSubject(feature), params),
      nodes,
      text: error,
      since,
    };
  });
}

function slowInSpeakers({ speakers }: ClusterState): Detected[] {
  const reported = speakers.announcers
    .states()
    .flatMap(({ node, slowFeatures = [] }) => slowFeatures.map((each) => ({ ...each, node })))
    .sort((a, b) => compareNames(a.feature, b.feature) || a.since - b.since);
  return grouped(reported, ({ feature }) => feature).map((same) => {
    const [{ feature, since }] = same;
    const nodes = same.map(({ node }) => node).sort(compareNames);
    const seconds = (Math.max(...same.map(({ cpuMs }) => cpuMs)) / 1_000).toFixed(1);
    const params = { feature, nodes: namedNodes(nodes), seconds };
    return { ...problemOf("feature.slow-in-speaker", featureSubject(feature), params), nodes, since };
  });
}

function skippedServices(state: ClusterState): Detected[] {
  const ofLeader = state.latest("leaderFailures")?.failures?.skippedServices ?? [];
  const ofSpeakers = state.speakers.announcers
    .states()
    .flatMap(({ node, skippedServices = [] }) => skippedServices.map((each) => ({ ...each, node })));
  return [
    ...alike([...state.skipped.rows.values(), ...ofLeader]).map(([{ service, feature, error }]) => {
      const code = feature === undefined ? "service.skipped-by-controller" : "service.skipped-in-report";
      // The console may have no page for this Service, so the problem does not link to one.
      return { ...problemOf(code, { kind: "Cluster", name: service }, { service }), text: error };
    }),
    ...alike(ofSpeakers).map((same) => {
      const [{ service, feature, error }] = same;
      const nodes = same.map(({ node }) => node).sort(compareNames);
      const code = feature === undefined ? "service.skipped-by-speaker" : "service.skipped-by-feature";
      const params = { service, nodes: namedNodes(nodes), ...(feature && { feature }) };
      return { ...problemOf(code, { kind: "Service", name: service }, params), nodes, text: error };
    }),
  ];
}

function alike<Skipped extends SkippedService>(all: readonly Skipped[]): [Skipped, ...Skipped[]][] {
  const inOrder = all.toSorted((a, b) => compareNames(a.service, b.service));
  return grouped(inOrder, ({ service, feature }) => `${service} ${feature}`);
}
