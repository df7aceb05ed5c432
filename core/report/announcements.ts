/*
 * Who announces a Service, and why nobody does. The real state has the speakers' reports. A predicted state has none, so
 * there the expected announcements take their place, and everything that builds on this file works for both.
 */
import {
  type AnnouncedService,
  type ClusterState,
  compareNames,
  graceMs,
  hasEndpoint,
  isServedOn,
  matchingAdvertisements,
  phaseOf,
  type ServicePhase,
  type ServiceRecord,
} from "#core/cluster/mod.ts";
import { isSentTo } from "#core/config/mod.ts";
import { type Reason, type ReasonCode, reason } from "#core/reason/mod.ts";
import { addressesOnNodes, withAnsweringInterface } from "./addresses_on_nodes.ts";
import {
  announcedService,
  commonObstacle,
  expectedAnswer,
  expectedRoutes,
  isAdvertised,
  offeredRoutes,
  whyProbing,
} from "./expected.ts";
import { expectedSessions } from "./expected_sessions.ts";
import { clusterOf } from "./nodes.ts";
import type { MissingAnnouncement, ServiceRow } from "./shapes/services.ts";
import { unreadCandidate } from "./unread_speakers.ts";

/** The nodes that answer for the address, the latest first. */
export function answeringFor(state: ClusterState, address: string): readonly string[] {
  if (!state.basis) return state.speakers.announcers.answeringFor(address);
  const { node } = expectedAnswer(state, address);
  return node === undefined ? [] : [node];
}

/** The nodes that answer for one of its addresses. */
export function answeringNodes(state: ClusterState, service: string): string[] {
  return state.groups.addressesOf(service).flatMap((address) => answeringFor(state, address));
}

/** The nodes that send a route for the Service to a router. */
export function routingNodes(state: ClusterState, service: string): readonly string[] {
  if (!state.basis) return state.speakers.announcers.bgpOf(service);
  return [...new Set(expectedRoutes(state, service).map(({ node }) => node.name))];
}

/** The Services of an address, or of a prefix that the node has a record of. */
export function servicesBehind(
  { groups, speakers }: ClusterState,
  node: string,
  address: string,
): readonly string[] {
  const holders = groups.holdersOf(address.replace(address.includes(":") ? /\/128$/ : /\/32$/, ""));
  if (holders.size > 0 || /^[^/]*$|^[^:]*\/32$|\/128$/.test(address)) return [...holders];
  return (
    speakers.announcers.stateOf(node)?.addresses?.find((record) => record.address === address)?.services ?? []
  );
}

/** Where the Service should be announced and is not. */
export function missingOf(state: ClusterState, service: string): MissingAnnouncement[] {
  const missing = state.basis ? [] : state.speakers.announcers.missingOf(service);
  return missing.map((one) => ({ ...one, why: withTimeLimit(state, service, one.why) }));
}

/** States that end within a moment, each with what is said if it does not. */
const passingStates: Partial<Record<ReasonCode, ReasonCode>> = {
  "announce.about-to": "announce.not-yet",
  "state.probing": "state.overdue",
  "state.starting": "state.overdue",
  "bgp.queued": "bgp.overdue",
};

export function endsByItself(why: Reason | undefined): boolean {
  return why !== undefined && why.code in passingStates;
}

/** A single reading does not know how long a state has lasted, except that it is no older than its Service. */
export function isJustCreated({ allocations, now }: ClusterState, service: string): boolean {
  const ageMs = now.wallMs - (allocations.view(service)?.creationTimestampMs ?? 0);
  return Math.abs(ageMs) < graceMs.unannounced;
}

function withTimeLimit({ services }: ClusterState, service: string, why: Reason): Reason {
  const code = services.get(service)?.isOverdue && passingStates[why.code];
  return code ? reason(code, why.params) : why;
}

/** Whether a passing state of the Service has reached its time limit. */
export function isWaitingInVain(state: ClusterState, service: string): boolean {
  const isPartial = state.services.get(service)?.status === "partial";
  const why = isPartial ? missingOf(state, service)[0]?.why : whyUnannounced(state, service);
  return why !== undefined && Object.values(passingStates).includes(why.code);
}

export function announcersOf(
  state: ClusterState,
  addresses: readonly string[],
  services: readonly string[],
): ServiceRow["announcers"] {
  return announcerList(
    addresses.flatMap((address) => answeringFor(state, address)),
    services.flatMap((service) => routingNodes(state, service)),
  );
}

export function announcerList(layer2: readonly string[], bgp: readonly string[]): ServiceRow["announcers"] {
  const sorted = (nodes: readonly string[]): string[] => [...new Set(nodes)].sort(compareNames);
  return [
    ...sorted(layer2).map((node) => ({ node, protocol: "layer2" as const })),
    ...sorted(bgp).map((node) => ({ node, protocol: "bgp" as const })),
  ];
}

/** Why a node that should send the Service's route does not. */
export function whyNoRoute(state: ClusterState, node: string, service: string): Reason {
  const missing = missingOf(state, service).find((one) => one.node === node && one.protocol === "bgp");
  if (missing) return missing.why;
  const announced = announcedService(state, service);
  const advertisements = announced ? matchingAdvertisements(announced, state.config.bgpAdvertisements) : [];
  const sessions = (expectedSessions(state).get(node) ?? []).filter(({ peer }) =>
    isSentTo(advertisements, peer),
  );
  if (sessions.length === 0) return reason("state.no-peer", { node });
  const [first] = sessions.every((session) => session.state === "down") ? sessions : [];
  return first?.why ?? (state.basis ? reason("state.no-peer", { node }) : whyNotYet(state, node, service));
}

/** Why a node does not announce although nothing that we know is against it. */
export function whyNotYet(state: ClusterState, node: string, service: string, address?: string): Reason {
  const { speakers } = state;
  const report = speakers.announcers.stateOf(node);
  // Status objects have no build.
  if (!report?.build) return reason("announce.not-yet", { node });
  if (report.cachedSince !== undefined) return reason("announce.speaker-behind", { node });
  const isProbing = speakers.announcers
    .layer2Of(address ?? "")
    .some(([each, { phase }]) => each === node && phase);
  // If others announce the Service, nothing measures how long this node has taken.
  if (!isProbing && state.services.get(service)?.status === "announced")
    return reason("announce.not-yet", { node });
  return withTimeLimit(state, service, reason(isProbing ? "state.probing" : "announce.about-to", { node }));
}

/** The reasons that follow from the lack of a report, and name no obstacle. */
const inferredCodes: ReadonlySet<ReasonCode> = new Set([
  "announce.about-to",
  "announce.not-yet",
  "announce.no-candidate",
  "announce.speaker-absent",
]);

/** Why no speaker reports that it announces a Service that has addresses. */
export function whyUnannounced(state: ClusterState, service: string): Reason {
  const why = whyByReports(state, service);
  const node = inferredCodes.has(why.code) ? unreadCandidate(state, service) : undefined;
  return node === undefined ? why : reason("announce.speaker-unread", { node });
}

/** Whether a Service without a reported announcer may have one whose speaker the controller cannot read. */
export function mayHaveUnreadAnnouncer(state: ClusterState, service: string): boolean {
  return (
    unreadCandidate(state, service) !== undefined &&
    whyUnannounced(state, service).code === "announce.speaker-unread"
  );
}

/** The reason that a speaker reports, or else the expected one. */
function whyByReports(state: ClusterState, service: string): Reason {
  const [unreadable] = state.allocations.view(service)?.unreadableIngress ?? [];
  if (unreadable !== undefined) return reason("service.status-unreadable", { text: unreadable });
  const cause = causeOf(state, service);
  if ("code" in cause) return withAnsweringInterface(state, cause);
  const { node, address } = cause;
  if (address === undefined) return whyNoRoute(state, node, service);
  return addressesOnNodes(state).get(address) ?? whyNotYet(state, node, service, address);
}

/** The node that should answer for the address, or without one send a route. */
interface Awaited {
  readonly node: string;
  readonly address?: string;
}

function causeOf(state: ClusterState, service: string): Reason | Awaited {
  for (const address of state.groups.addressesOf(service)) {
    const why = whyProbing(state, address);
    if (why) return why;
  }
  return missingOf(state, service)[0]?.why ?? expectedCause(state, service);
}

function expectedCause(state: ClusterState, key: string): Reason | Awaited {
  const service = announcedService(state, key);
  if (!service) return reason("announce.no-candidate");
  // Without any report, no speaker is known to be alive, so the reasons below would blame a node that does not matter.
  const unread = unreadCandidate(state, key);
  if (unread !== undefined && clusterOf(state).living.size === 0)
    return reason("announce.speaker-unread", { node: unread });
  if (isAdvertised(state, key, "l2Advertisements")) {
    const [address = ""] = service.view.ingress;
    const { node, why } = expectedAnswer(state, address);
    return why ?? { node, address };
  }
  if (!isAdvertised(state, key, "bgpAdvertisements"))
    return reason("announce.no-advertisement", { protocol: "layer 2 or BGP", pool: service.pool });
  return bgpCause(state, service);
}

/** Why no node sends a route for a Service that a BGPAdvertisement selects. */
export function whyUnrouted(state: ClusterState, key: string): Reason {
  const service = announcedService(state, key);
  const cause = service ? bgpCause(state, service) : reason("announce.no-candidate");
  return "code" in cause ? cause : whyNoRoute(state, cause.node, key);
}

function bgpCause(state: ClusterState, service: AnnouncedService): Reason | Awaited {
  const obstacles: Reason[] = [];
  const needsPod = service.view.externalTrafficPolicy === "Local" && hasEndpoint(service);
  for (const node of clusterOf(state).nodes) {
    const { blocked } = offeredRoutes(state, service, node);
    if (!blocked) return { node: node.name };
    if (!needsPod || isServedOn(service.endpoints, node.name)) obstacles.push(blocked);
  }
  return commonObstacle(obstacles);
}

/** The phase of the address's first Service, if all Services with that address have no Pods on purpose. */
export function addressPhase(state: ClusterState, address: string): ServicePhase | undefined {
  const phases = Array.from(state.groups.holdersOf(address), (service) =>
    phaseOf(state, state.services.get(service) as ServiceRecord),
  );
  return phases.includes(undefined) ? undefined : phases[0];
}
