/*
 * One problem for each cause. A wrong AS number takes down a session on each node and every Service behind it, and each of
 * these is detected. A problem whose row explains another one takes its place, and its Services.
 */
import { type ClusterState, compareNames, computed, type OfState } from "#core/cluster/mod.ts";
import { problemTable, type Subject } from "#core/problem/mod.ts";
import { isSilenced } from "../objects.ts";
import type { Detected, Detector } from "./detected.ts";
import { grouped, inOrder, problemKey } from "./detected.ts";
import { bugProblems } from "./of_bugs.ts";
import { configurationDetectors } from "./of_configuration.ts";
import { egressProblems } from "./of_egress.ts";
import { ingressProblems } from "./of_ingresses.ts";
import { filteringBridges, missingLinkLocal } from "./of_interfaces.ts";
import { lossProblems } from "./of_lossy_cards.ts";
import { networkProblems } from "./of_networks.ts";
import { nodeDetectors } from "./of_nodes.ts";
import { ownPodProblems } from "./of_own_pods.ts";
import { peerDetectors } from "./of_peers.ts";
import { refusalProblems } from "./of_refusals.ts";
import { safeModeProblems } from "./of_safe_mode.ts";
import { serviceProblems, stuckDeletions } from "./of_services.ts";
import { sizeProblems } from "./of_sizes.ts";
import { unreachableProblems, unreachableServices } from "./reach.ts";

/** Problems of one severity and harm stay in this order. */
const detectors: readonly Detector[] = [
  safeModeProblems,
  ownPodProblems,
  lossProblems,
  networkProblems,
  filteringBridges,
  missingLinkLocal,
  ingressProblems,
  ...nodeDetectors,
  refusalProblems,
  ...peerDetectors,
  unreachableProblems,
  ...configurationDetectors,
  (state: ClusterState) => inOrder(stuckDeletions(state)),
  serviceProblems,
  egressProblems,
  sizeProblems,
  // This one is last, because the others may skip a Service while they compute.
  bugProblems,
].map(computed);

/** A problem that no other explains, with those that it explains. */
export type Explained = readonly [cause: Detected, ...effects: Detected[]];

const blockedServices = computed((state) => {
  const all = grouped(unreachableServices(state), ([, problem]) => problemKey(problem));
  return new Map(
    all.map((same) => [problemKey(same[0][1]), same.map(([service]) => service).sort(compareNames)]),
  );
});

/** Everything that is found and not silenced. */
export const detectedProblems: OfState<readonly Detected[]> = computed((state) =>
  detectors
    .flatMap((detect) => detect(state))
    .filter((problem) => !isSilenced(state, problem))
    .map((problem) => ({
      ...problem,
      services: problem.services ?? blockedServices(state).get(problemKey(problem)),
    })),
);

export const explainedProblems: OfState<readonly Explained[]> = computed((state) =>
  withEffects(detectedProblems(state)),
);

function withEffects(all: readonly Detected[]): Explained[] {
  const bySubject = new Map<string, Detected[]>();
  for (const problem of all.filter(({ code }) => problemTable[code].explains.length > 0))
    for (const key of new Set([keyOf(problem.subject), keyOf({ ...problem.subject, name: "" })]))
      bySubject.getOrInsert(key, []).push(problem);
  const causeOf = (problem: Detected): Detected => {
    const { code } = problem.why ?? problem;
    for (const subject of problem.causes ?? []) {
      const cause = bySubject
        .get(keyOf(subject))
        ?.find((each) => problemTable[each.code].explains.includes(code));
      if (cause) return causeOf(cause);
    }
    return problem;
  };
  return Array.from(Map.groupBy(all, causeOf), ([cause, same]) => [
    cause,
    ...same.filter((each) => each !== cause),
  ]);
}

/** For each Service that suffers: the problem that is shown for it. */
export const problemsByService: OfState<ReadonlyMap<string, Detected>> = computed((state) => {
  const found = new Map<string, Detected>();
  for (const all of explainedProblems(state))
    for (const { services = [] } of all) for (const service of services) found.set(service, all[0]);
  return found;
});

function keyOf({ kind, name }: Subject): string {
  return `${kind} ${name}`;
}
