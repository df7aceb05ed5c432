import * as v from "valibot";
import { about, count, instant, text, texts } from "#core/cluster/shapes/mod.ts";
import { speakerSchema } from "./speakers.ts";

const rates = {
  receivedBitsPerSecond: count,
  sentBitsPerSecond: count,
};

const busyAddressSchema = about(
  "The traffic of one address on one node",
  v.object({
    address: text,
    services: about(
      "The Services that have the address, as `namespace/name`. They share its counters",
      texts,
    ),
    ...rates,
    direction: about("The direction with the higher rate", v.picklist(["received", "sent"])),
  }),
);
export type BusyAddress = v.InferOutput<typeof busyAddressSchema>;

const nodeTrafficSchema = about(
  "The traffic of all Service addresses on one node, between the last two readings of its counters",
  v.object({
    node: text,
    ...rates,
    addresses: about("Its three busiest addresses, the busiest first", v.array(busyAddressSchema)),
    networkFault: speakerSchema.entries.networkFault,
    staleSince: v.optional(
      about("Its speaker has not answered since then, so the rates are at least as old", instant),
    ),
  }),
);
export type NodeTraffic = v.InferOutput<typeof nodeTrafficSchema>;

export const clusterTrafficSchema = v.object({
  nodes: about(
    "The nodes whose speakers count traffic, which needs `--net-admin`. They are sorted by their busier direction",
    v.array(nodeTrafficSchema),
  ),
  highestBitsPerSecond: about("The highest rate of any node in one direction", count),
  uncountedNodes: about("The number of running nodes whose rates are not known", count),
});
export type ClusterTraffic = v.InferOutput<typeof clusterTrafficSchema>;
