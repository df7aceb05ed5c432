/** The cards that lose packets, as the speakers report them, and the Services whose traffic passes through them. */
import {
  byService,
  type ClusterState,
  compareNames,
  computed,
  type OfState,
  type Overload,
  subnetLeftBy,
} from "#core/cluster/mod.ts";
import { rateOf } from "#core/load/mod.ts";
import { isInPrefixes } from "#core/net/mod.ts";
import { formatRate, type Reason, reason, withCause } from "#core/reason/mod.ts";
import { answeringFor, answeringNodes, routingNodes } from "./announcements.ts";
import { clusterOf } from "./nodes.ts";
import { sharesOf } from "./shares.ts";

interface Card {
  readonly node: string;
  readonly interface: string;
}

export interface LossyCard extends Overload {
  readonly node: string;
  /** The address with the most traffic, and the first few of the Services that share it. */
  readonly busiest?: {
    readonly address: string;
    readonly bitsPerSecond: number;
    readonly services: string[];
  };
}

const servicesNamedMax = 3;
/** The counters leave out the gaps and preambles of the frames, and the reported rates follow only large changes. */
const fullShare = 0.75;

export const lossyCards: OfState<LossyCard[]> = computed(({ speakers, groups }) =>
  speakers.announcers
    .states()
    .flatMap(({ node, overloads = [] }) => overloads.map((overload) => ({ ...overload, node })))
    .sort((a, b) => compareNames(cardKey(a), cardKey(b)))
    .map((link) => {
      const [first] = link.addresses ?? [];
      if (!first) return link;
      const services = [...groups.holdersOf(first.address)].sort(compareNames).slice(0, servicesNamedMax);
      return { ...link, busiest: { ...first, services } };
    }),
);

export function cardKey(card: { readonly node: string; readonly interface?: string }): string {
  return `${card.node} ${card.interface}`;
}

/** The rates are left out, so that a change of them does not recompute a row for every Service. */
const cardNames = computed((state) =>
  lossyCards(state).map(({ node, interface: card }): Card => ({ node, interface: card })),
);

const cardsByService = byService((state, { key }) => {
  const cards = cardNames(state).filter((card) => passesThrough(state, key, card));
  return cards.length > 0 ? cards.map(cardKey) : undefined;
});

/** The Services whose traffic passes through the card, sorted by name. */
export function servicesOn(state: ClusterState, link: LossyCard): string[] {
  const key = cardKey(link);
  return [...cardsByService(state)]
    .flatMap(([service, cards]) => (cards.includes(key) ? service : []))
    .sort(compareNames);
}

function passesThrough(state: ClusterState, service: string, card: Card): boolean {
  if (answeredOn(state, service, card).length > 0 || crossesToPods(state, service, card)) return true;
  if (routingNodes(state, service).includes(card.node)) {
    const routers = state.speakers.announcers.stateOf(card.node)?.sessions ?? [];
    if (routers.length === 0 || routers.some(({ address }) => mayUse(state, card, address))) return true;
  }
  // The rows are not recomputed as time passes, so a node counts even while it waits for its proxy.
  return (
    sharesOf(state, service, Infinity).some(({ node }) => node === card.node) &&
    state.groups.addressesOf(service).some((address) => mayUse(state, card, address))
  );
}

/** Whether the card is the node's way to other nodes, and requests take that way to a Pod on this node or from this node to another. */
function crossesToPods(state: ClusterState, service: string, card: Card): boolean {
  if (state.allocations.view(service)?.externalTrafficPolicy !== "Cluster") return false;
  const { internalIPs = [] } = state.nodes.get(card.node) ?? {};
  if (!internalIPs.some((address) => mayUse(state, card, address))) return false;
  const receivers = [...answeringNodes(state, service), ...routingNodes(state, service)];
  const pods = (state.services.get(service)?.endpoints ?? []).filter(({ canServe }) => canServe);
  return receivers.some((receiver) =>
    pods.some(({ nodeName }) => (nodeName === card.node) !== (receiver === card.node)),
  );
}

/** The Service's addresses that the node announces at layer 2 on this card. */
function answeredOn(state: ClusterState, service: string, card: Card): string[] {
  return state.groups
    .addressesOf(service)
    .filter((address) => answeringFor(state, address).includes(card.node) && mayUse(state, card, address));
}

/** Whether the address's traffic may use this card. It does not if the address is only in the subnet of another card. */
function mayUse(state: ClusterState, card: Card, text: string): boolean {
  const attached = (clusterOf(state).electorate.node(card.node)?.facts?.interfaces ?? []).filter(
    ({ connected }) => isInPrefixes(text, connected),
  );
  return attached.length === 0 || attached.some(({ name }) => name === card.interface);
}

/** A link is called full only on evidence. A narrow link further away, or a bad cable, looks the same otherwise. */
export function isFull(card: LossyCard): boolean {
  return rateOf(card) >= fullShare * (card.speedBitsPerSecond ?? Infinity);
}

/** The rates and the busiest address are private parameters, so a tenant learns nothing about another namespace's traffic. */
export function whyLossy(state: ClusterState, card: LossyCard): Reason {
  const where = { node: card.node, interface: card.interface, subnet: card.subnets[0] ?? "" };
  const rates = {
    received: formatRate(card.receivedBitsPerSecond),
    sent: formatRate(card.sentBitsPerSecond),
  };
  const moves = whatMoves(state, card);
  const traffic = rateOf(card) > 0 ? whoseTraffic(card, moves) : moves;
  if (isFull(card)) return withCause("network.overloaded", { ...where, ...rates }, traffic);
  const details = card.hasErrors ? withCause("loss.card-errors", {}, traffic) : traffic;
  const measured =
    rateOf(card) > 0
      ? withCause("loss.on-busy-card", rates, details)
      : withCause("loss.on-quiet-card", {}, details);
  return withCause("network.packet-loss", where, measured);
}

function whoseTraffic({ busiest, addresses }: LossyCard, moves: Reason): Reason {
  if (!busiest) return withCause(addresses ? "overload.by-other-traffic" : "overload.by-unknown", {}, moves);
  const params = {
    busiestAddress: busiest.address,
    service: busiest.services.join(", ") || "-",
    rate: formatRate(busiest.bitsPerSecond),
  };
  return withCause("overload.by-address", params, moves);
}

function whatMoves(state: ClusterState, card: LossyCard): Reason {
  const node = clusterOf(state).electorate.node(card.node);
  const staying = servicesOn(state, card).filter((service) => answeredOn(state, service, card).length > 0);
  const lossyNetworks = node?.lossyNetworks?.filter(({ subnet }) => card.subnets.includes(subnet)) ?? [];
  if (!node || lossyNetworks.length === 0) {
    const hasQuiet = staying.some((service) => !card.busiest?.services.includes(service));
    return reason(hasQuiet ? "overload.quiet-stay" : "overload.nothing-moves");
  }
  const shouldLeave = (service: string): boolean =>
    subnetLeftBy(state.groups.groupOf(service)?.addresses ?? [], { ...node, lossyNetworks }) !== undefined;
  return reason(staying.some(shouldLeave) ? "overload.quiet-remain" : "overload.quiet-left");
}
