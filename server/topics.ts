import type { Topic } from "#core/report/mod.ts";

export type { Topic };

/** All topics, in the order in which a new stream gets the missed ones. */
export const topics = [
  "services",
  "pools",
  "layer2",
  "bgp",
  "speakers",
  "configuration",
  "history",
] as const satisfies readonly Topic[];
