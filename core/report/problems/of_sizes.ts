/** The Services that optional features of the speakers skip, because they exceed a size limit. */
import { type ClusterState, compareNames } from "#core/cluster/mod.ts";
import { bucketTablesMax } from "#core/traffic/mod.ts";
import { namedNodes } from "../speakers.ts";
import { type Detected, grouped, problemOf } from "./detected.ts";

const codes = { ports: "service.port-limit", endpoints: "service.endpoint-limit" } as const;

export function sizeProblems(state: ClusterState): Detected[] {
  return [...oversized(state), ...beyondBucketLimit(state)];
}

/** All speakers count alike, so the problem names no node. */
function oversized({ speakers }: ClusterState): Detected[] {
  const reported = speakers.announcers
    .states()
    .flatMap(({ oversizedServices = [] }) => oversizedServices)
    .sort((a, b) => compareNames(a.service, b.service) || b.size - a.size);
  return grouped(reported, ({ service }) => service).map(([{ measure, ...params }]) =>
    problemOf(codes[measure], { kind: "Service", name: params.service }, params),
  );
}

function beyondBucketLimit({ speakers }: ClusterState): Detected[] {
  const reported = speakers.announcers
    .states()
    .flatMap(({ node, servicesBeyondBucketLimit = [] }) =>
      servicesBeyondBucketLimit.map((service) => ({ service, node })),
    )
    .sort((a, b) => compareNames(a.service, b.service) || compareNames(a.node, b.node));
  return grouped(reported, ({ service }) => service).map((same) => {
    const [{ service }] = same;
    const nodes = same.map(({ node }) => node);
    const params = { service, nodes: namedNodes(nodes), limit: bucketTablesMax };
    return { ...problemOf("service.serve-from-limit", { kind: "Service", name: service }, params), nodes };
  });
}
