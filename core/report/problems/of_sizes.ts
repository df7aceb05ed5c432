/** The Services that optional features of the speakers skip, because they exceed a size limit. */
import { type ClusterState, compareNames } from "#core/cluster/mod.ts";
import { type Detected, grouped, problemOf } from "./detected.ts";

const codes = { ports: "service.port-limit", endpoints: "service.endpoint-limit" } as const;

/** All speakers count alike, so the problem names no node. */
export function sizeProblems({ speakers }: ClusterState): Detected[] {
  const reported = speakers.announcers
    .states()
    .flatMap(({ oversizedServices = [] }) => oversizedServices)
    .sort((a, b) => compareNames(a.service, b.service) || b.size - a.size);
  return grouped(reported, ({ service }) => service).map(([{ measure, ...params }]) =>
    problemOf(codes[measure], { kind: "Service", name: params.service }, params),
  );
}
