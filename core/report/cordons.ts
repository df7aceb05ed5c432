/** Says where a cordon alone moves no traffic, because connections would break. core/traffic/cordon.ts has the rules. */
import {
  type ClusterState,
  compareNames,
  computed,
  isDraining,
  type NodeFacts,
  type OfState,
} from "#core/cluster/mod.ts";
import { matchesAnySelector } from "#core/config/mod.ts";
import { formatPrefix } from "#core/net/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import { subnetsIn, whyCordonKeepsAddresses, whyCordonKeepsRoutes } from "#core/traffic/mod.ts";
import { clusterOf } from "./nodes.ts";
import { grouped } from "./problems/detected.ts";

/** The nodes that add GRACEFUL_SHUTDOWN to their routes, and withdraw those that other nodes announce too. */
export const drainedOverBgp: OfState<ReadonlySet<string>> = computed((state) => {
  const cluster = clusterOf(state);
  const drained = cluster.nodes
    .filter((node) => node.isDraining)
    .filter(
      (node) =>
        isDraining(state.nodes.get(node.name) ?? {}) || !whyCordonKeepsRoutes(node, cluster, state.config),
    );
  return new Set(drained.map(({ name }) => name));
});

/** One of each group of nodes with the same subnets, advertisements and peers, because comparing all pairs would take long in a large cluster. */
function sampleNodes(state: ClusterState): NodeFacts[] {
  const { l2Advertisements, bgpAdvertisements, peers } = state.config;
  const selecting = [...l2Advertisements, ...bgpAdvertisements, ...peers];
  const kindOf = ({ facts, labels }: NodeFacts): string =>
    [
      subnetsIn(facts).map(formatPrefix),
      selecting.map(({ nodeSelectors }) => matchesAnySelector(nodeSelectors, labels)),
    ].join();
  const nodes = clusterOf(state).nodes.filter(({ facts }) => facts?.hasNetAdmin);
  nodes.sort((a, b) => compareNames(a.name, b.name));
  return grouped(nodes, kindOf).map(([first]) => first);
}

function firstReason(state: ClusterState, whyOf: typeof whyCordonKeepsRoutes): Reason | undefined {
  return sampleNodes(state)
    .values()
    .map((node) => whyOf(node, clusterOf(state), state.config))
    .find(Boolean);
}

/** All speakers must agree on a layer 2 election, so one such pair of nodes keeps every cordon from counting as a drain. */
const whyNoCordonDrains = computed((state) => firstReason(state, whyCordonKeepsAddresses));

/** Two nodes in different subnets that announce the same pool, as `node` and `other`, if there are any. */
export const nodesApart: OfState<Reason["params"] | undefined> = computed((state) => {
  const why = whyNoCordonDrains(state) ?? firstReason(state, whyCordonKeepsRoutes);
  return why?.params.other === undefined ? undefined : why.params;
});

/** Why the layout of the network keeps a cordon from moving all of this node's traffic. */
export function whyCordonKeepsTraffic(state: ClusterState, name: string): Reason | undefined {
  const node = clusterOf(state).electorate.node(name);
  if (!node?.facts?.hasNetAdmin) return undefined;
  return whyNoCordonDrains(state) ?? whyCordonKeepsRoutes(node, clusterOf(state), state.config);
}
