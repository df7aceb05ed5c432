/** The problems that say why addresses stay on a faulty node. The election decides that (core/cluster/remedy_limits.ts). */
import type { ClusterState } from "#core/cluster/mod.ts";
import { networkFaultsByNode } from "../network_faults.ts";
import { clusterOf } from "../nodes.ts";
import { namedNodes } from "../speakers.ts";
import { type Detected, grouped, problemOf } from "./detected.ts";

/** One problem for each pair of nodes, however many subnets and addresses have the fault. */
export function followedFaults(state: ClusterState): Detected[] {
  const { followed } = clusterOf(state).electorate.limits;
  return grouped(followed, ({ node, from }) => `${node} ${from}`).map(([{ node, from }]) =>
    problemOf("election.fault-followed", { kind: "Node", name: node }, { node, from }),
  );
}

/** One problem for each subnet. The election remembers a full link for longer than it is reported, and that time is left out. */
export function faultsBeyondHalf(state: ClusterState): Detected[] {
  const { beyondHalf } = clusterOf(state).electorate.limits;
  const reported = beyondHalf.filter(
    ({ node, subnet }) => networkFaultsByNode(state).has(node) && hasSeveralNodes(state, subnet),
  );
  return grouped(reported, ({ subnet }) => subnet).map((same) => {
    const [{ subnet }] = same;
    const nodes = namedNodes(same.map(({ node }) => node));
    return problemOf("election.beyond-half", { kind: "Cluster", name: subnet }, { nodes, subnet });
  });
}

/** The addresses of a subnet's only node could not move without the limit either. */
function hasSeveralNodes(state: ClusterState, subnet: string): boolean {
  const attached = clusterOf(state).nodes.filter(({ facts }) =>
    facts?.networks?.some((network) => network.subnet === subnet && network.interface !== undefined),
  );
  return attached.length > 1;
}
