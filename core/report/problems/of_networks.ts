/** The problems of nodes that do not work in the subnet of a layer 2 pool. The speakers judge that (core/cluster/networks.ts). */
import {
  byService,
  type ClusterState,
  compareNames,
  computed,
  isCutOff,
  isInNetwork,
  whyNetworkFails,
} from "#core/cluster/mod.ts";
import { parseAddress } from "#core/net/mod.ts";
import { answeringFor, routingNodes } from "../announcements.ts";
import { cardFaults, sharedFaults } from "../network_faults.ts";
import { namedNodes } from "../speakers.ts";
import { type Detected, grouped, problemKey, problemOf } from "./detected.ts";

/** One problem for each faulty card, with its subnets of both IP families. */
const faultyCards = computed((state) =>
  grouped(cardFaults(state), (each) => `${each.node} ${each.interface} ${each.fault}`).map((same) => {
    const [first] = same;
    const { node, fault } = first;
    const problem = problemOf(
      `network.${fault}`,
      { kind: "Node", name: node },
      whyNetworkFails(node, first).params,
    );
    return { node, networks: same, problem };
  }),
);

/** The faulty card on which one of the Service's addresses is announced, for lack of a better node. */
function cardUnder(state: ClusterState, service: string): ReturnType<typeof faultyCards>[number] | undefined {
  return faultyCards(state).find(({ node, networks }) =>
    state.groups
      .addressesOf(service)
      .filter((address) => networks.some((network) => isInNetwork(network, parseAddress(address))))
      .some((address) => answeringFor(state, address).includes(node)),
  );
}

/** The problem that keeps all requests from a Service whose announcing node is cut off from its subnet. */
export function announcerCutOff(state: ClusterState, service: string): Detected | undefined {
  const card = cardUnder(state, service);
  return card && isCutOff(card.networks[0]) && routingNodes(state, service).length === 0
    ? card.problem
    : undefined;
}

const degradedServices = byService((state, { key }) => {
  const card = cardUnder(state, key);
  return card && !isCutOff(card.networks[0]) ? problemKey(card.problem) : undefined;
});

export function networkProblems(state: ClusterState): Detected[] {
  const ofCards = faultyCards(state).map(({ problem }) => {
    const key = problemKey(problem);
    const services = [...degradedServices(state)].flatMap(([service, cause]) =>
      cause === key ? service : [],
    );
    return { ...problem, services: services.length > 0 ? services.sort(compareNames) : undefined };
  });
  const ofSubnets = grouped(sharedFaults(state), ({ subnet }) => subnet).map((same) => {
    const [{ subnet }] = same;
    const nodes = namedNodes(same.map(({ node }) => node));
    return problemOf("network.shared-fault", { kind: "Cluster", name: subnet }, { nodes, subnet });
  });
  return [...ofCards, ...ofSubnets];
}
