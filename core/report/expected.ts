/*
 * What should be announced for a Service: the speakers' own election and routes, computed from the state. For the real
 * state this tells why something is not announced. For a predicted state it is all that there is.
 */

import {
  announceBgp,
  type BgpAnnouncement,
  type BgpRoute,
  goesTo,
  withoutReplacedRoutes,
} from "#core/bgp/routes/mod.ts";
import {
  type AddressConflict,
  type AddressGroup,
  type AnnouncedService,
  announcedServiceOf,
  type ClusterState,
  computed,
  electionMoments,
  hasInterface,
  type NodeFacts,
  selectsPool,
} from "#core/cluster/mod.ts";
import { serviceAnnotations } from "#core/config/mod.ts";
import {
  ElectionGroup,
  elect,
  type Layer2Election,
  planSpread,
  whyNotPreferred,
} from "#core/l2/election/mod.ts";
import { type Reason, reason, withCause } from "#core/reason/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { drainedOverBgp } from "./cordons.ts";
import { expectedSessions } from "./expected_sessions.ts";
import { clusterOf } from "./nodes.ts";

/** Undefined while the Service holds no address. */
export function announcedService(state: ClusterState, service: string): AnnouncedService | undefined {
  const [record, view] = [state.services.get(service), state.allocations.view(service)];
  const { pool, addresses = [] } = state.allocations.announced(service) ?? {};
  if (!record?.status || !view || pool === undefined || addresses.length === 0) return undefined;
  const facts = { view: { ...view, ingress: addresses }, pool, endpoints: record.endpoints };
  return announcedServiceOf(
    service,
    facts,
    state.endpointHistory,
    clusterOf(state).nodeAddresses,
    state.config.pools,
  );
}

/** Whether an advertisement of that kind has the Service's pool. */
export function isAdvertised(
  state: ClusterState,
  service: string,
  kind: "l2Advertisements" | "bgpAdvertisements",
): boolean {
  const pool = state.allocations.announced(service)?.pool;
  return pool !== undefined && state.config[kind].some((advertisement) => selectsPool(advertisement, pool));
}

/** Undefined if no Service holds the address. */
export function electionOf(state: ClusterState, address: string): Layer2Election | undefined {
  const [holder] = state.groups.holdersOf(address);
  const group = holder === undefined ? undefined : state.groups.groupOf(holder);
  if (!group) return undefined;
  const spread = spreadPlaces(state).get(group.firstAddress);
  const elections = elect(
    electionGroup(state, group),
    clusterOf(state).electorate,
    electionTime(state),
    spread,
  );
  return elections.find(({ addresses }) => addresses.includes(address));
}

/** Speakers read the incumbent from the ServiceL2Status. Except for short delays it is the node that they report. */
export function electionGroup(state: ClusterState, group: AddressGroup): ElectionGroup {
  const incumbent = group.addresses
    .flatMap((address) => state.speakers.announcers.answeringFor(address))
    .find((node) => !state.failedNodes.has(node));
  const services = group.services.flatMap((service) => announcedService(state, service) ?? []);
  const { isForwardingKnown } = clusterOf(state).electorate;
  return new ElectionGroup(
    { ...group, services, incumbent, isForwardingKnown },
    state.config.l2Advertisements,
  );
}

/** Elections read the clock. Their results change only when one of these moments passes, or an endpoint has aged. */
const passedMoments = computed((state) =>
  electionMoments(clusterOf(state).nodes, state.config.l2Advertisements).map(({ atMs }) =>
    state.isPast(atMs),
  ),
);

function electionTime(state: ClusterState): WallMs {
  passedMoments(state);
  return state.now.wallMs;
}

const spreadPlaces = computed((state) => {
  const groups = new Map<string, ElectionGroup>();
  const isSpread = state.config.l2Advertisements.some(({ policy }) => policy?.isSpread);
  for (const service of isSpread ? state.groups.services() : []) {
    const group = state.groups.groupOf(service);
    if (group && !groups.has(group.firstAddress)) groups.set(group.firstAddress, electionGroup(state, group));
  }
  return planSpread([...groups.values()], clusterOf(state).electorate, electionTime(state));
});

/** The node that should answer for an address and its interfaces (none: all), or why no node does. */
export type ExpectedAnswer =
  | { readonly node: string; readonly interfaces: readonly string[]; readonly why?: undefined }
  | { readonly node?: undefined; readonly interfaces?: undefined; readonly why: Reason };

/** The election always has a last resort, but that node may be unable to answer. */
export function expectedAnswer(state: ClusterState, address: string): ExpectedAnswer {
  const election = electionOf(state, address);
  const node = election?.winner;
  if (!election || node === undefined) return { why: whyNoWinner(election) };
  const { interfaces } = election;
  const facts = clusterOf(state).electorate.node(node)?.facts;
  const why = whyGateway(state, node, address) ?? whyProbing(state, address) ?? whyOtherClass(state, node);
  if (why) return { why };
  if (!facts || hasInterface(facts, interfaces)) return { node, interfaces };
  if (interfaces.length === 0) return { why: reason("state.no-interface", { node }) };
  const present = facts.interfaces.map(({ name }) => name).join(", ") || "-";
  return { why: reason("state.no-such-interface", { node, wanted: interfaces.join(", "), present }) };
}

function whyNoWinner(election: Layer2Election | undefined): Reason {
  if (!election || election.group.blocked) return election?.blocked ?? reason("announce.no-candidate");
  const admitted = election.ranking.filter(({ node }) => election.group.admits(node));
  return commonObstacle(admitted.map(({ why }) => why));
}

/**
 * Sums up why none of the nodes announces, which for the policy Local are the nodes with a Pod. An advertisement leaves nodes out on
 * purpose, so that counts only if it leaves out all of them.
 */
export function commonObstacle(obstacles: readonly Reason[]): Reason {
  const ofSelected = obstacles.filter(({ code }) => code !== "announce.node-not-selected");
  const [first, ...others] = ofSelected.length > 0 ? ofSelected : obstacles;
  return first && others.every(({ code }) => code === first.code) ? first : reason("announce.no-candidate");
}

function whyGateway({ speakers }: ClusterState, node: string, address: string): Reason | undefined {
  const isGateway = speakers.announcers.stateOf(node)?.gateways?.includes(address);
  return isGateway ? reason("conflict.gateway", { address, node }) : undefined;
}

/** An address that another host uses is not announced until that host releases it. */
export function whyProbing(state: ClusterState, address: string): Reason | undefined {
  const conflict = state.speakers.announcers.conflictsOf(address).find(({ phase }) => phase === "probe");
  return conflict && whyConflict(conflict);
}

/**
 * Says which host outside the cluster uses an address that a node announces. Speakers that cannot reach each other also report
 * each other's MACs, but both of their nodes deliver the traffic.
 */
export function whyContested(state: ClusterState, address: string): Reason | undefined {
  const { announcers } = state.speakers;
  const isNode = (mac: string): boolean =>
    announcers.states().some(({ interfaces }) => interfaces?.some((each) => each.mac === mac));
  const conflict = announcers
    .conflictsOf(address)
    .find(({ phase, mac }) => phase === "owned" && !isNode(mac) && !isOfSilentNode(state, mac));
  return conflict && whyConflict(conflict);
}

/** A node that has lost only the card of its heartbeats goes on announcing its addresses on another one. */
export function isOfSilentNode({ speakers }: ClusterState, mac: string): boolean {
  return speakers
    .all()
    .some(({ silent, state: last }) => silent && last?.interfaces?.some((each) => each.mac === mac));
}

/** A sentence: which host, where, and what to do. */
export function whyConflict(conflict: AddressConflict & { node: string }): Reason {
  const { address, mac, ownMac, node, interface: on, phase } = conflict;
  return reason(`conflict.${phase}`, { address, mac, ownMac, node, interface: on });
}

/** A speaker with another `--lb-class` takes part in elections, but knows none of our Services. */
function whyOtherClass({ speakers, options }: ClusterState, node: string): Reason | undefined {
  const own = options.loadBalancerClass;
  const theirs = speakers.announcers.stateOf(node)?.flags?.loadBalancerClass ?? own;
  if (theirs === own) return undefined;
  return reason("announce.speaker-other-class", { node, class: theirs || "none", served: own || "none" });
}

/** The routes that the node should offer its peers, or why there are none. */
export function offeredRoutes(
  state: ClusterState,
  service: AnnouncedService,
  node: NodeFacts,
): BgpAnnouncement {
  const { nodes, ignoreExcludeLabel } = clusterOf(state);
  const offered = announceBgp(service, state.config.bgpAdvertisements, node, ignoreExcludeLabel, nodes);
  if (offered.blocked) return offered;
  const blocked =
    node.hasSpeaker && !node.standIn
      ? whyOtherClass(state, node.name)
      : reason("announce.speaker-absent", { node: node.name });
  if (blocked) return { routes: [], blocked };
  if (!drainedOverBgp(state).has(node.name)) return offered;
  return withoutReplacedRoutes(offered, { node, nodes, service, config: state.config, ignoreExcludeLabel });
}

export interface ExpectedRoute {
  readonly node: NodeFacts;
  readonly peer: string;
  readonly route: BgpRoute;
}

/** The routes that reach a router, if sessions in an unknown state come up. */
export function expectedRoutes(state: ClusterState, key: string): ExpectedRoute[] {
  const service = isAdvertised(state, key, "bgpAdvertisements") && announcedService(state, key);
  if (!service) return [];
  const found: ExpectedRoute[] = [];
  const sessionsOf = expectedSessions(state);
  for (const node of clusterOf(state).nodes) {
    const sessions = sessionsOf.get(node.name)?.filter((session) => session.state !== "down") ?? [];
    for (const route of sessions.length > 0 ? offeredRoutes(state, service, node).routes : [])
      for (const { peer, families } of sessions) {
        if (goesTo(route, peer) && families.includes(route.prefix.address.family))
          found.push({ node, peer, route });
      }
  }
  return found;
}

/** Why the node in the Service's `metallb.io/preferred-node` does not win the election, if it names one. */
export function whyPreferenceUnmet(state: ClusterState, service: string): Reason | undefined {
  const node = serviceAnnotations.preferredNode.read(state.allocations.view(service) ?? {});
  const election =
    node === undefined ? undefined : electionOf(state, state.groups.addressesOf(service)[0] ?? "");
  if (node === undefined || !election) return undefined;
  const cause = whyNotPreferred(election, node);
  return cause && withCause("announce.preferred-unmet", { node }, cause);
}
