import {
  type AddressTraffic,
  type BgpSessionRow,
  type ClusterState,
  compareNames,
  computed,
  graceMs,
  isDraining,
  isUnderMaintenance,
  type OfState,
  peersOf,
  type ReportingSpeaker,
  reportOf,
  type SpeakerState,
} from "#core/cluster/mod.ts";
import { formatAddress } from "#core/net/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import { reason } from "#core/reason/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { nodesApart, whyCordonKeepsTraffic } from "./cordons.ts";
import { deadNodes } from "./dead_pods.ts";
import { whyStillReceiving } from "./drains.ts";
import { networkFaultsByNode } from "./network_faults.ts";
import { clusterOf, zoneOf } from "./nodes.ts";
import { offNodes } from "./off_nodes.ts";
import { lacksBfd } from "./session_faults.ts";
import type { MembershipSummary, SpeakerDetail, SpeakerRow } from "./shapes/speakers.ts";

const busiestShown = 20;
const announcedShown = 12;

export function speakerRows(state: ClusterState): SpeakerRow[] {
  return state.speakers
    .all()
    .map((speaker) => speakerRow(state, speaker))
    .sort((a, b) => compareNames(a.node, b.node));
}

export function speakerDetail(state: ClusterState, node: string): SpeakerDetail | undefined {
  const speaker = state.speakers.all().find((one) => one.node === node);
  const {
    interfaces = [],
    members = [],
    conflicts = [],
    ring,
    facts,
    netAdmin,
    traffic,
    delivery,
    safeMode,
  } = speaker?.state ?? {};
  const bytesOf = ({ bytesReceived, bytesSent }: AddressTraffic): number => bytesReceived + bytesSent;
  return (
    speaker && {
      ...speakerRow(state, speaker),
      report: reportOf(speaker) ? "current" : speaker.state ? "last" : "none",
      announced: announcedBy(reportOf(speaker)),
      isInSafeMode: safeMode && true,
      ...{ interfaces, fellows: members, conflicts, ring, facts, delivery },
      cordonLimit: whyCordonKeepsTraffic(state, node),
      keepConnectionsMs: netAdmin?.keepConnectionsMs,
      traffic: traffic?.toSorted((a, b) => bytesOf(b) - bytesOf(a)).slice(0, busiestShown),
    }
  );
}

function announcedBy(report: SpeakerState | undefined): SpeakerDetail["announced"] {
  if (!report) return undefined;
  const row = (protocol: "layer2" | "bgp", address: string, services: readonly string[]) => ({
    address,
    protocol,
    services: [...services],
  });
  const addresses = ownAnnouncements(report).slice(0, announcedShown);
  const routes = report.routes.slice(0, announcedShown);
  return [
    ...addresses.map(({ address, services }) => row("layer2", address, services)),
    ...routes.map(({ prefix, services }) => row("bgp", prefix, services)),
  ].sort((a, b) => compareNames(a.address, b.address));
}

function ownAnnouncements({ announcements }: SpeakerState): SpeakerState["announcements"] {
  return announcements.filter(({ yieldingTo, standsInFor }) => (yieldingTo ?? standsInFor) === undefined);
}

function speakerRow(state: ClusterState, speaker: ReportingSpeaker): SpeakerRow {
  const { node, pod, state: last, lastSeen, silent } = speaker;
  const current = reportOf(speaker);
  const view = state.nodes.get(node);
  const condition = conditionOf(state, speaker);
  // Whether a cordon moves traffic depends on the other speakers, which no longer matters once the node has stopped.
  const hasStopped = condition === "down" || condition === "off";
  const isDrained = hasStopped
    ? isUnderMaintenance(view)
    : clusterOf(state).electorate.node(node)?.isDraining;
  return {
    node,
    pod: pod.name,
    address: pod.podIP ?? "",
    condition,
    answers: current !== undefined,
    isUnread: speaker.refusal && true,
    isOff: (current === undefined && offNodes(state).has(node)) || undefined,
    lastSeen,
    error: silent?.problem ?? (pod.podIP === undefined ? "its Pod has no address yet" : undefined),
    version: last?.build,
    startedAt: last?.startedAt,
    announcedLayer2: current ? ownAnnouncements(current).length : 0,
    announcedBgp: current?.routes.length ?? 0,
    sessionsUp: current?.sessions.filter((session) => session.state === "Established").length ?? 0,
    sessionsTotal: current?.sessions.length ?? 0,
    members: current?.members.filter((member) => member.state === "alive").length ?? 0,
    membersBy: current && membersBy(current),
    zone: zoneOf(view),
    isDraining: isDrained || undefined,
    isDrainedByCordon: (isDrained && !isDraining(view ?? {})) || undefined,
    stillReceives: current && whyStillReceiving(state, current),
    connections: current?.netAdmin?.connections,
    failsCheck: current?.delivery?.failure && true,
    networkFault: current && networkFaultsByNode(state).get(node),
    isRingBlocked: current?.ring?.isBlocked,
    cachedSince: current?.cachedSince,
    recordOnly: last?.recordOnly ?? false,
  };
}

function conditionOf(state: ClusterState, speaker: ReportingSpeaker): SpeakerRow["condition"] {
  const { node, pod } = speaker;
  const current = reportOf(speaker);
  if (!current && offNodes(state).has(node)) return "off";
  if (downNodes(state).has(node)) return "down";
  if (!current) return pod.ready ? "unknown" : "down";
  return current.delivery?.failure || networkFaultsByNode(state).has(node) ? "faulty" : "working";
}

/** Undefined if the speaker does not report the source of its members. */
function membersBy({ members }: SpeakerState): SpeakerRow["membersBy"] {
  if (!members.some(({ by }) => by !== undefined)) return undefined;
  const counts = { ring: 0, memberlist: 0, pod: 0 };
  for (const { state, by } of members) if (state === "alive" && by !== undefined) counts[by]++;
  return counts;
}

/** Speakers that do not answer, and are not just starting or restarting with a stand-in. */
export function silentSpeakers(state: ClusterState): { node: string; problem: string; at: WallMs }[] {
  return state.speakers
    .all()
    .filter(({ node }) => !clusterOf(state).electorate.node(node)?.standIn)
    .flatMap(({ node, silent, state: last }) =>
      silent && (last || state.hasLasted(silent.at, graceMs.speakerStart)) ? { node, ...silent } : [],
    );
}

/** Dead nodes, and those whose speaker is lost and has no stand-in. */
export const downNodes: OfState<ReadonlySet<string>> = computed((state) => {
  const lost = silentSpeakers(state).filter(
    ({ node }) => state.nodeVerdicts.get(node)?.state === "speaker-lost",
  );
  return new Set(lost.map(({ node }) => node)).union(deadNodes(state));
});

/**
 * Nodes whose speaker's Pod stays ready although it is silent, as it does behind a firewall. MetalLB's speakers never answer,
 * and are left out.
 */
export function nodesWithReadyPod(state: ClusterState): Set<string> {
  const { living } = clusterOf(state);
  const ready = state.speakers
    .all()
    .filter(({ silent }) => silent && state.isPast(silent.at + graceMs.staleReadiness))
    .filter(({ pod, node, state: last }) => pod.ready && (last || !living.has(node)));
  return new Set(ready.map(({ node }) => node)).difference(state.failedNodes);
}

/**
 * The sessions of every node. If a speaker does not answer, each of its configured sessions is down or unknown, as the speaker is.
 * A node that is off on purpose has none.
 */
export function sessionRows(state: ClusterState): BgpSessionRow[] {
  const rows = state.speakers.all().flatMap((speaker) => lostSessions(state, speaker));
  for (const { node, sessions, bfd = [], returnPath } of state.speakers.announcers.states())
    for (const session of sessions)
      rows.push({
        node,
        ...session,
        hasWorked: hasWorked(state, node, session) || undefined,
        bfdSession: bfd.find(({ peers }) => peers.includes(session.peer)),
        lacksBfd: session.lacksBfd || lacksBfd(state, session, bfd) || undefined,
        returnPools: returnPath?.gateways?.find((each) => each.peer === session.peer && each.interface)
          ?.pools,
      });
  return rows.sort((a, b) => compareNames(a.node, b.node) || compareNames(a.peer, b.peer));
}

/** Whether a session that is down was established before with its present settings. */
export function hasWorked(state: ClusterState, node: string, session: Omit<BgpSessionRow, "node">): boolean {
  if (session.state === "Established") return false;
  if (session.hasWorked) return true;
  const view = state.nodes.get(node);
  const settings = view && peersOf(view, state.config.peers).find(({ name }) => name === session.peer);
  // A controller that has started after the fault relies on the speaker, which resets `flaps` when the settings change.
  return (settings && state.workingSessions.hasWorked(node, settings)) ?? session.flaps > 0;
}

function lostSessions(state: ClusterState, speaker: ReportingSpeaker): BgpSessionRow[] {
  const { node, silent, state: last } = speaker;
  if (!silent || state.speakers.announcers.stateOf(node) || offNodes(state).has(node)) return [];
  // MetalLB's speakers never answer here; the other speakers report that they are alive.
  if (!last && clusterOf(state).living.has(node)) return [];
  const text = `the speaker on ${node} does not answer: ${silent.problem}`;
  return peersOf(state.nodes.get(node) ?? { name: node, labels: {} }, state.config.peers).map((peer) => ({
    node,
    peer: peer.name,
    address: peer.peerAddress ? formatAddress(peer.peerAddress) : (peer.interface ?? ""),
    port: peer.peerPort,
    myASN: peer.localASN ?? peer.myASN,
    peerASN: peer.peerASN,
    vrf: peer.vrf,
    state: "Idle",
    isUnknown: conditionOf(state, speaker) === "unknown" || undefined,
    since: silent.at,
    downSince: silent.at,
    lastError: { at: silent.at, text, why: reason("session.speaker-silent") },
    ...{ prefixesSent: 0, prefixesReceived: 0, flaps: 0, capabilities: [] },
  }));
}

/** How the speakers watch each other, from their own reports. */
export function membership(state: ClusterState): MembershipSummary {
  const unread = state.speakers
    .all()
    .flatMap((speaker) => (conditionOf(state, speaker) === "unknown" ? speaker.node : []))
    .sort(compareNames);
  const onRing = new Set(
    state.speakers.announcers
      .states()
      .flatMap(({ members }) => members.flatMap(({ node, by }) => (by === "ring" ? node : []))),
  );
  const refusing = state.speakers.refusingNodes();
  // The other speakers get the facts of a speaker on the ring, even if the controller cannot read them.
  const withoutFacts = clusterOf(state).nodes.filter(
    ({ name, hasSpeaker, facts }) =>
      hasSpeaker && !facts && !refusing.has(name) && !(onRing.has(name) && unread.includes(name)),
  );
  const silent = withoutFacts.map(({ name }) => name).sort(compareNames);
  const ringBlocked = state.speakers.announcers
    .states()
    .flatMap(({ node, ring }) => (ring?.isBlocked ? { node, port: ring.port } : []))
    .sort((a, b) => compareNames(a.node, b.node));
  return {
    extras: { inForce: silent.length === 0, silent },
    ringBlocked,
    takeover: takeover(state),
    unread: unread.length > 0 ? unread : undefined,
  };
}

/** The speaker that waits least decides, and the one that has the cause names it best. A single node has no takeover. */
function takeover(state: ClusterState): MembershipSummary["takeover"] {
  const { speakers } = state;
  if (speakers.all().length < 2) return undefined;
  const vagueness = ({ code }: Reason): number =>
    ["takeover.blocked", "takeover.other-node", "takeover.untried"].indexOf(code);
  const [first] = speakers.announcers
    .states()
    .toSorted((a, b) => compareNames(a.node, b.node))
    .flatMap((each) => each.takeover ?? [])
    .sort((a, b) => a.delayMs - b.delayMs || vagueness(a.why) - vagueness(b.why));
  const apart = first?.why.code === "takeover.kept" && nodesApart(state);
  return apart ? { ...first, why: { code: "takeover.kept-in-subnet", params: apart } } : first;
}

/** The first three nodes by name, and the number of the others. */
export function namedNodes(nodes: readonly string[]): string {
  const first = nodes.toSorted(compareNames).slice(0, 3).join(", ");
  return nodes.length > 3 ? `${first} (+${nodes.length - 3})` : first;
}
