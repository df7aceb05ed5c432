/** The traffic of each node with its busiest addresses. The work depends on the number of nodes, and not on that of Services. */
import {
  busierRate,
  type ClusterState,
  compareNames,
  type NodeRates,
  type ReportingSpeaker,
} from "#core/cluster/mod.ts";
import { deadNodes } from "./dead_pods.ts";
import { networkFaultsByNode } from "./network_faults.ts";
import { offNodes } from "./off_nodes.ts";
import type { BusyAddress, ClusterTraffic, NodeTraffic } from "./shapes/traffic.ts";

export function clusterTraffic(state: ClusterState): ClusterTraffic {
  const speakers = speakersOfRunningNodes(state);
  const nodes = speakers
    .flatMap((speaker) => nodeTraffic(state, speaker) ?? [])
    .sort((a, b) => busierRate(b) - busierRate(a) || compareNames(a.node, b.node));
  return {
    nodes,
    highestBitsPerSecond: nodes[0] ? busierRate(nodes[0]) : 0,
    uncountedNodes: speakers.length - nodes.length,
  };
}

/** A node can have two speaker Pods during an update. The one that has answered last counts. */
function speakersOfRunningNodes(state: ClusterState): ReportingSpeaker[] {
  const stopped = deadNodes(state).union(offNodes(state));
  const inOrder = state.speakers
    .all()
    .filter(({ node }) => !stopped.has(node))
    .sort((a, b) => (a.lastSeen ?? 0) - (b.lastSeen ?? 0));
  return [...new Map(inOrder.map((speaker) => [speaker.node, speaker])).values()];
}

/** A full link can keep a speaker from answering. Its node therefore keeps its last rates, and does not vanish from the list. */
function nodeTraffic(state: ClusterState, speaker: ReportingSpeaker): NodeTraffic | undefined {
  const { node, silent, lastSeen } = speaker;
  const rates = state.speakers.traffic.nodeRatesOf(node);
  if (!rates || !speaker.state) return undefined;
  return {
    node,
    receivedBitsPerSecond: rates.receivedBitsPerSecond,
    sentBitsPerSecond: rates.sentBitsPerSecond,
    addresses: rates.busiest.map((each) => busyAddress(state, each)),
    networkFault: networkFaultsByNode(state).get(node),
    staleSince: silent && lastSeen,
  };
}

function busyAddress({ groups }: ClusterState, rates: NodeRates["busiest"][number]): BusyAddress {
  return {
    ...rates,
    services: [...groups.holdersOf(rates.address)].sort(compareNames),
    direction: rates.sentBitsPerSecond > rates.receivedBitsPerSecond ? "sent" : "received",
  };
}

/** The bits per second of each address that has traffic, in both directions and on all nodes together. */
export function addressRates(state: ClusterState): Map<string, number> {
  const sums = new Map<string, number>();
  for (const { node } of speakersOfRunningNodes(state))
    for (const [address, rate] of state.speakers.traffic.ratesOf(node) ?? [])
      sums.set(address, (sums.get(address) ?? 0) + Math.round(rate));
  return sums;
}
