/**
 * The nftables rules and routes of a speaker with NET_ADMIN, as data. They count traffic, keep connections open when an
 * address moves, spread connections over all nodes, avoid dead Pods, and implement egress and return paths. Start with
 * forwarding.ts, which explains how nodes forward packets to one another.
 *
 * ```ts
 * const announcers = new RecentAnnouncers("node2", 3_600_000);
 * announcers.announced("192.0.2.1", "node1", 0);
 * announcers.announced("192.0.2.1", "node2", 5_000);
 * announcers.before("192.0.2.1"); // [{ node: "node1", sinceMs: 5_000, untilMs: 3_605_000 }]
 * ```
 */

export { bucketNodesOf, nodesWithConnections } from "./bucket_nodes.ts";
export {
  type BucketTable,
  bucketTable,
  bucketTables,
  bucketTablesMax,
  type PortRule,
  portKey,
} from "./bucket_rules.ts";
export { type BucketNode, bucketOwners, shareOf } from "./buckets.ts";
export { type Clients, clientsOf, type FoundLinks, withClients } from "./clients.ts";
export { whyCordonKeepsAddresses, whyCordonKeepsRoutes } from "./cordon.ts";
export { anyNode, deadNodeSignals, nodeNumber } from "./dead_node_set.ts";
export { DeadPodTables, type SteeredPod, type SteeredPorts, type SteeredService } from "./dead_pod_tables.ts";
export { sourceAddresses, whyNoEgress } from "./egress.ts";
export { type EgressRules, egressTables, type ReplyRule, type SourceRule } from "./egress_rules.ts";
export { filteringBridges } from "./filtering_bridges.ts";
export { familyOf, searchNodesMax } from "./forwarding.ts";
export { encodePathProbe, isReturned, type PathProbe, pathProbePort, pathProbeTables } from "./path_probe.ts";
export { gatewayTo, isBlocked, linkOf, pathTo, returnsProbes, subnetsIn } from "./paths.ts";
export { assignSlices, type PortRange, portsOfSlices, withoutPorts } from "./port_slices.ts";
export { RecentAnnouncers } from "./recent_announcers.ts";
export { type ClusterSearch, type ResetRules, resetSignals, resetTables } from "./reset_rules.ts";
export { returnPaths } from "./return_paths.ts";
export { packetMarkStatementFor, type ReturnNumbers, type ReturnRules, returnRules } from "./return_rules.ts";
export { type FoundRouting, remoteAddresses, strayReplies } from "./stray_replies.ts";
export {
  type AddressRule,
  addressesIn,
  checksIn,
  lacksCounters,
  movesIn,
  noRules,
  type TrafficRules,
  trafficIn,
  trafficTableNames,
  trafficTables,
} from "./traffic_rules.ts";
