/** The problems of nodes that do not work in the subnet of a layer 2 pool. The speakers judge that (core/cluster/networks.ts). */
import {
  byService,
  type ClusterState,
  compareNames,
  computed,
  isCutOff,
  isInNetwork,
  isReadyOn,
  type NetworkState,
  whyNetworkFails,
} from "#core/cluster/mod.ts";
import { parseAddress } from "#core/net/mod.ts";
import { answeringFor, answeringNodes, routingNodes } from "../announcements.ts";
import { cardFaults, sharedFaults } from "../network_faults.ts";
import { clusterOf } from "../nodes.ts";
import { namedNodes } from "../speakers.ts";
import { type Detected, grouped, problemKey, problemOf } from "./detected.ts";

/** A card of a node, with its subnets of both IP families. */
interface FaultyCard {
  readonly node: string;
  readonly networks: readonly NetworkState[];
  readonly problem: Detected;
  /** No client reaches the node on this card. */
  readonly isCutOff: boolean;
}

const faultyCards = computed((state) =>
  grouped(cardFaults(state), (each) => `${each.node} ${each.interface} ${each.fault}`).map(
    (same): FaultyCard => {
      const [first] = same;
      const { node, fault } = first;
      const problem = problemOf(
        `network.${fault}`,
        { kind: "Node", name: node },
        whyNetworkFails(node, first).params,
      );
      return { node, networks: same, problem, isCutOff: isCutOff(first) };
    },
  ),
);

const cutOffCards = computed((state) => faultyCards(state).filter((card) => card.isCutOff));

/** A subnet without a known gateway has no result of its own, so a fault that all nodes share counts for every subnet of the card. */
const cardsWithSharedFault = computed((state) =>
  grouped(sharedFaults(state), ({ subnet }) => subnet).flatMap((same) => {
    const [{ subnet }] = same;
    const nodes = namedNodes(same.map(({ node }) => node));
    const problem = problemOf("network.shared-fault", { kind: "Cluster", name: subnet }, { nodes, subnet });
    return same.map(({ node, interface: card }): FaultyCard => {
      const all = clusterOf(state).electorate.node(node)?.facts?.networks ?? [];
      return { node, networks: all.filter((each) => each.interface === card), problem, isCutOff: false };
    });
  }),
);

function hasAddress({ networks }: FaultyCard, address: string): boolean {
  return networks.some((network) => isInNetwork(network, parseAddress(address)));
}

/** Whether one of the Service's addresses is announced on the card, for lack of a better node. */
function announcesOn(state: ClusterState, card: FaultyCard, service: string): boolean {
  return state.groups
    .addressesOf(service)
    .some((address) => hasAddress(card, address) && answeringFor(state, address).includes(card.node));
}

/** Whether the node still attracts the Service's traffic from a router behind the card. */
function routesOn(state: ClusterState, card: FaultyCard, service: string): boolean {
  return routingNodes(state, service).includes(card.node) && hasSessionOn(state, card);
}

function hasSessionOn(state: ClusterState, card: FaultyCard): boolean {
  const { sessions = [] } = state.speakers.announcers.stateOf(card.node) ?? {};
  return sessions.some(({ address, state: phase }) => phase === "Established" && hasAddress(card, address));
}

/** Whether other nodes send requests through the card to Pods on its node. Within its subnet, they need no gateway for that. */
function leadsToPods(state: ClusterState, card: FaultyCard, service: string): boolean {
  const isBehindCard = (node: string): boolean =>
    state.nodes.get(node)?.internalIPs.some((address) => hasAddress(card, address)) ?? false;
  if (state.allocations.view(service)?.externalTrafficPolicy !== "Cluster" || !isBehindCard(card.node))
    return false;
  const receivers = [...answeringNodes(state, service), ...routingNodes(state, service)];
  const isCrossed = card.problem.code === "network.packet-loss" || !receivers.every(isBehindCard);
  return isCrossed && isReadyOn(state.services.get(service)?.endpoints ?? [], card.node);
}

/** The problem that keeps all requests from a Service whose announcing nodes are cut off from their subnets. */
export function announcerCutOff(state: ClusterState, service: string): Detected | undefined {
  const cards = cutOffCards(state);
  const routed = cards.filter((card) => routesOn(state, card, service));
  const answering = cards.find((card) => announcesOn(state, card, service));
  const card = answering ?? (answeringNodes(state, service).length === 0 ? routed[0] : undefined);
  if (!card) return undefined;
  const hasWorkingRoute = routingNodes(state, service).some(
    (node) => !routed.some((each) => each.node === node),
  );
  return hasWorkingRoute ? undefined : card.problem;
}

/** The network check says nothing of a card that only BGP or the heartbeats use, but the speaker still knows its carrier. */
const unpluggedSessionCards = computed(({ speakers }) =>
  speakers.announcers.states().flatMap(({ node, sessions, interfaces = [] }) => {
    const nextHops = new Set(
      sessions.flatMap(({ routes = [] }) => routes.flatMap((group) => group.nextHops)),
    );
    return interfaces
      .filter(
        ({ unusable, addresses }) =>
          unusable === "no-carrier" && addresses.some((each) => nextHops.has(each)),
      )
      .map(({ name }) => ({ node, interface: name }));
  }),
);

/** A speaker cannot withdraw its routes through a card that is cut off. */
function routesToCutOffCards(state: ClusterState): Detected[] {
  const withoutContact = cutOffCards(state)
    .filter((card) => hasSessionOn(state, card))
    .map(({ node, networks }) => ({ node, interface: networks[0]?.interface ?? "" }));
  return grouped([...withoutContact, ...unpluggedSessionCards(state)], ({ node }) => node).flatMap(
    ([card]) => {
      const services = [...state.groups.services()].filter((service) =>
        routingNodes(state, service).includes(card.node),
      );
      const problem = problemOf("bgp.cut-off-routes", { kind: "Node", name: card.node }, card);
      return services.length > 0 ? { ...problem, services: services.sort(compareNames) } : [];
    },
  );
}

const allCards = computed((state) => [...faultyCards(state), ...cardsWithSharedFault(state)]);

/** For each Service that a card serves only in part: the key of that card's problem. */
const degradedServices = byService((state, { key }) => {
  const card = allCards(state).find(
    (each) => !each.isCutOff && [announcesOn, routesOn, leadsToPods].some((uses) => uses(state, each, key)),
  );
  return card && problemKey(card.problem);
});

export function networkProblems(state: ClusterState): Detected[] {
  const ofCards = grouped(allCards(state), ({ problem }) => problemKey(problem)).map(([{ problem }]) => {
    const key = problemKey(problem);
    const services = [...degradedServices(state)].flatMap(([service, cause]) =>
      cause === key ? service : [],
    );
    return { ...problem, services: services.length > 0 ? services.sort(compareNames) : undefined };
  });
  return [...ofCards, ...routesToCutOffCards(state)];
}
