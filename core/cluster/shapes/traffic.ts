/*
 * The schemas in which a speaker reports on the features that need NET_ADMIN: traffic counters, forwarding of connections after a
 * move ("passing on"), the failover delay, and egress from a Service's address.
 */
import * as v from "valibot";
import { about, count, durationMs, list, readonly, reasonSchema, text } from "./fields.ts";

export const addressTrafficSchema = about(
  "The traffic of an address on one node, since its speaker started. Bytes are those of IP packets",
  v.object({
    address: text,
    packetsReceived: count,
    bytesReceived: count,
    packetsSent: count,
    bytesSent: count,
    connections: about("New TCP connections, UDP flows and SCTP associations", count),
    packetsPassedOn: about("Received packets that went on to an earlier announcer", count),
  }),
);
export type AddressTraffic = v.InferOutput<typeof addressTrafficSchema>;

export const overloadSchema = about(
  "A card that loses packets. The rates follow only large changes, and are 0 up to 500 kbit/s",
  v.object({
    interface: text,
    subnets: readonly(list(text)),
    receivedBitsPerSecond: count,
    sentBitsPerSecond: count,
    speedBitsPerSecond: v.optional(about("The speed that the card reports", count)),
    hasErrors: v.optional(about("The card's error counters rise", v.literal(true))),
    addresses: v.optional(
      about(
        "The node's busiest Service addresses, each with its traffic in the busier direction. The list is empty if all of them are quiet, and absent if the node does not count the traffic of addresses",
        readonly(list(v.object({ address: text, bitsPerSecond: count }))),
      ),
    ),
  }),
);
export type Overload = v.InferOutput<typeof overloadSchema>;

export const netAdminSchema = about(
  "Present if the speaker runs with `--net-admin`",
  v.object({
    keepConnectionsMs: about("For how long after a move it passes connections on", durationMs),
    resetDelayMs: v.optional(about("For how long the connections of a missing node wait for it", durationMs)),
    avoidsDeadNodes: v.optional(
      about("It sends no connection to the Pods of a dead node, unless its rules fail", v.literal(true)),
    ),
    avoidsInsideCluster: v.optional(
      about(
        "It avoids these Pods also for cluster IPs and for the connections of an ingress",
        v.literal(true),
      ),
    ),
    problem: v.optional(about("Why its nftables rules are not in place", text)),
    deadPodsError: v.optional(
      about("Why its kernel refuses the rules that avoid the Pods of a dead node", text),
    ),
    lacksDup: v.optional(about("Its kernel cannot pass packets on", v.literal(true))),
    ebpfProxy: v.optional(about("Present if a proxy takes the packets before these rules", text)),
    connections: v.optional(about("If the node is drained: the connections that it still serves", count)),
  }),
);
export type NetAdminState = v.InferOutput<typeof netAdminSchema>;

export const takeoverSchema = about(
  "The `--takeover-delay` in effect: an unreachable node keeps its addresses this much longer",
  v.object({ delayMs: durationMs, why: reasonSchema }),
);

export const egressSchema = about(
  "How one node's Pods of a Service use one of its addresses for egress",
  v.object({
    service: text,
    address: text,
    pods: about("How many have their rule", count),
    ports: v.optional(
      about("Their source ports. Absent if these stay as they are", v.object({ first: count, last: count })),
    ),
    why: v.optional(about("Why some or all keep their ordinary way out", reasonSchema)),
    flows: v.optional(
      about("The node's connections from the address, with those that have just ended", count),
    ),
    answered: v.optional(about("How many of them have had a reply", count)),
  }),
);
export type EgressState = v.InferOutput<typeof egressSchema>;

export const oversizedServiceSchema = v.object({
  service: about("The Service that optional features skip because of its size. It is still announced", text),
  measure: about("The limit that it exceeds", v.picklist(["ports", "endpoints"])),
  size: count,
  serviceMax: about("The limit for one Service", count),
  totalMax: about("The limit for all large Services together", count),
});
export type OversizedService = v.InferOutput<typeof oversizedServiceSchema>;
