/** What the speakers' delivery checks have found. */
import type { ClusterState, Instant } from "#core/cluster/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { namedNodes } from "./speakers.ts";

/** The nodes that fail a check which another node passes. */
export function failingNodes({ speakers }: ClusterState): { node: string; why: Reason; since: Instant }[] {
  return speakers.announcers
    .states()
    .flatMap(({ node, delivery }) => (delivery?.failure ? { node, ...delivery.failure } : []));
}

/** Services that do not answer although the nodes work, each once. */
export function unansweredServices({ speakers }: ClusterState): { service: string; why: Reason }[] {
  const all = speakers.announcers
    .states()
    .flatMap(({ node, delivery }) => delivery?.unanswered.map((each) => ({ node, ...each })) ?? []);
  return [...Map.groupBy(all, ({ service }) => service).values()].flatMap((reports) =>
    reports.slice(0, 1).map(({ service, address, port }) => {
      const nodes = namedNodes(reports.filter((each) => each.address === address).map(({ node }) => node));
      return { service, why: reason("delivery.unanswered", { address, port, nodes }) };
    }),
  );
}
