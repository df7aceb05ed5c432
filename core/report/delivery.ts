/** What the speakers' delivery checks have found. */
import type { ClusterState, Instant } from "#core/cluster/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { namedNodes } from "./speakers.ts";

/**
 * The nodes that fail a check which another node passes. The same fault often keeps the controller from reaching their
 * speakers; the other speakers then tell.
 */
export function failingNodes({ speakers }: ClusterState): { node: string; why: Reason; since?: Instant }[] {
  const states = speakers.announcers.states();
  const own = states.flatMap(({ node, delivery }) =>
    delivery?.failure ? { node, ...delivery.failure } : [],
  );
  const told = new Set(states.flatMap(({ delivery }) => delivery?.failingNodes ?? []));
  for (const { node } of own) told.delete(node);
  return [
    ...own,
    ...Array.from(told, (node) => ({ node, why: reason("delivery.failed-by-others", { node }) })),
  ];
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
