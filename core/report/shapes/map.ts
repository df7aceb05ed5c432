import * as v from "valibot";
import { about, count, durationMs, flag, instant, text } from "#core/cluster/shapes/mod.ts";

/** The worst first. */
export const boxStates = [
  "down",
  "silent",
  "failing",
  "waiting",
  "losing",
  "may-lose",
  "partial",
  "drained",
  "starting",
  "paused",
  "unchecked",
  "good",
] as const;

const boxSchema = about(
  "One thing on the map, or several of one kind and state",
  v.object({
    id: about("Stays the same while its state changes", text),
    kind: v.picklist(["router", "lan", "node", "service", "pods"]),
    is: about(
      "`group`: those of one pool or zone; `rest`: all that have no other box",
      v.picklist(["one", "group", "rest"]),
    ),
    name: about("Of the BGPPeer, subnet, node or Service, or of the group; may be empty", text),
    count: about("How many it stands for", count),
    state: v.picklist(boxStates),
    address: v.optional(about("Of a single router or Service", text)),
    amount: v.optional(
      about("Of routers: sessions. Of nodes: Services that they announce. Of Pods: their endpoints", count),
    ),
    percent: v.optional(
      about("Of nodes in the map of one Service: their share of its new connections", count),
    ),
    isAnnouncer: v.optional(about("Of nodes in the map of one Service: it announces the Service", flag)),
    hasNetworkFault: v.optional(about("Of nodes: each of them does not work in a network", flag)),
    podNames: v.optional(about("Of Pods in the map of one Service, if they are few", v.array(text))),
    amountDown: v.optional(about("Sessions that are down", count)),
    movedFrom: v.optional(
      about("Its address was on this node a moment ago, or is before the predicted change", text),
    ),
    bitsPerSecond: v.optional(about("In both directions, where speakers count it", count)),
  }),
);
export type MapBox = v.InferOutput<typeof boxSchema>;

const lineSchema = v.object({
  from: about("The `id` of a box", text),
  to: about("The `id` of a box in the next column", text),
  kind: v.picklist(["lan", "session", "layer2", "bgp", "share", "pods"]),
  isDown: v.optional(about("At least one of its sessions is down", flag)),
  isNew: v.optional(about("Addresses have just moved here, or would", flag)),
  bitsPerSecond: v.optional(count),
});
export type MapLine = v.InferOutput<typeof lineSchema>;

export const networkMapSchema = about(
  "The way of the traffic in four columns, each with what is broken first",
  v.object({
    networks: v.array(boxSchema),
    nodes: v.array(boxSchema),
    services: v.array(boxSchema),
    pods: about("By the nodes that they run on", v.array(boxSchema)),
    lines: v.array(lineSchema),
  }),
);
export type NetworkMap = v.InferOutput<typeof networkMapSchema>;

export const trafficSchema = about(
  "Bits per second in the last ten minutes, oldest first. Speakers count them with `--net-admin`",
  v.object({ until: instant, stepMs: durationMs, received: v.array(count), sent: v.array(count) }),
);
export type TrafficSeries = v.InferOutput<typeof trafficSchema>;
