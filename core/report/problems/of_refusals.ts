/** The problems that say why the controller may not read the reports of running speakers. */
import type { ClusterState } from "#core/cluster/mod.ts";
import { namedNodes } from "../speakers.ts";
import { refusingSpeakers } from "../unread_speakers.ts";
import { type Detected, grouped, problemOf } from "./detected.ts";

export function refusalProblems(state: ClusterState): Detected[] {
  return grouped(refusingSpeakers(state), ({ why }) => why).map((same) => {
    const nodes = namedNodes(same.map(({ node }) => node));
    return problemOf(`speaker.${same[0].why}`, { kind: "Cluster", name: "speaker token" }, { nodes });
  });
}
