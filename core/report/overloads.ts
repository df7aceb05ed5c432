/** The links that are full, as the speakers report them, and the Services whose traffic passes through them. */
import {
  byService,
  type ClusterState,
  compareNames,
  computed,
  type OfState,
  type Overload,
  overloadedSubnetOf,
} from "#core/cluster/mod.ts";
import { isInPrefixes } from "#core/net/mod.ts";
import { formatRate, type Reason, reason, withCause } from "#core/reason/mod.ts";
import { answeringFor, routingNodes } from "./announcements.ts";
import { clusterOf } from "./nodes.ts";
import { sharesOf } from "./shares.ts";

interface Card {
  readonly node: string;
  readonly interface: string;
}

export interface FullLink extends Overload {
  readonly node: string;
  /** The address with the most traffic, and the first few of the Services that share it. */
  readonly busiest?: {
    readonly address: string;
    readonly bitsPerSecond: number;
    readonly services: string[];
  };
}

const servicesNamedMax = 3;

export const fullLinks: OfState<FullLink[]> = computed(({ speakers, groups }) =>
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
const fullCards = computed((state) =>
  fullLinks(state).map(({ node, interface: card }): Card => ({ node, interface: card })),
);

const cardsByService = byService((state, { key }) => {
  const cards = fullCards(state).filter((card) => passesThrough(state, key, card));
  return cards.length > 0 ? cards.map(cardKey) : undefined;
});

/** The Services whose traffic passes through the card, sorted by name. */
export function servicesOn(state: ClusterState, link: FullLink): string[] {
  const key = cardKey(link);
  return [...cardsByService(state)]
    .flatMap(([service, cards]) => (cards.includes(key) ? service : []))
    .sort(compareNames);
}

function passesThrough(state: ClusterState, service: string, card: Card): boolean {
  if (answeredOn(state, service, card).length > 0) return true;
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

/** The rates and the busiest address are private parameters, so a tenant learns nothing about another namespace's traffic. */
export function whyFull(state: ClusterState, link: FullLink): Reason {
  const params = {
    node: link.node,
    interface: link.interface,
    received: formatRate(link.receivedBitsPerSecond),
    sent: formatRate(link.sentBitsPerSecond),
  };
  return withCause("network.overloaded", params, whatFills(link, whatMoves(state, link)));
}

function whatFills({ busiest, addresses }: FullLink, moves: Reason): Reason {
  if (!busiest) return withCause(addresses ? "overload.by-other-traffic" : "overload.by-unknown", {}, moves);
  const params = {
    busiestAddress: busiest.address,
    service: busiest.services.join(", ") || "-",
    rate: formatRate(busiest.bitsPerSecond),
  };
  return withCause("overload.by-address", params, moves);
}

function whatMoves(state: ClusterState, link: FullLink): Reason {
  const { electorate } = clusterOf(state);
  const node = electorate.node(link.node);
  const staying = servicesOn(state, link).filter((service) => answeredOn(state, service, link).length > 0);
  const overloadedNetworks = electorate.limits.overloads.filter(
    (each) => each.node === link.node && link.subnets.includes(each.subnet),
  );
  if (!node || overloadedNetworks.length === 0) {
    const hasQuiet = staying.some((service) => !link.busiest?.services.includes(service));
    return reason(hasQuiet ? "overload.quiet-stay" : "overload.nothing-moves");
  }
  const shouldLeave = (service: string): boolean =>
    overloadedSubnetOf({ ...node, overloadedNetworks }, state.groups.groupOf(service)?.addresses ?? []) !==
    undefined;
  return reason(staying.some(shouldLeave) ? "overload.quiet-remain" : "overload.quiet-left");
}
