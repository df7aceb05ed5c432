/*
 * Finds the routes that routers keep for a speaker that restarts (RFC 4724). They are harmless while the node runs. If it loses
 * power before the next speaker has its sessions, neither the hold timer nor BFD tells the router, which goes on sending to the
 * node until the restart time ends. No speaker can report that, so the evidence comes from the speaker's Pod.
 *
 * `k3s-killall.sh` has the same effect. It stops the kubelet, kills the speaker, and deletes kube-proxy's rules. The kernel closes
 * the sessions before BFD times out, so the router expects a restart. The Pod's status then shows nothing.
 *
 * A router without BFD also keeps the routes of a node that dies while its session is up, until the hold timer expires.
 */
import { announceBgp, goesTo } from "#core/bgp/routes/mod.ts";
import {
  type ClusterState,
  compareNames,
  computed,
  graceMs,
  isDead,
  type OfState,
  peersOf,
  type ReportingSpeaker,
  restartTimeSeconds,
  type SpeakerPodView,
  type StaleRoutes,
} from "#core/cluster/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { announcedService } from "./expected.ts";
import { clusterOf } from "./nodes.ts";
import { defaultHoldSeconds, type RouterTimeout, routerTimeouts } from "./router_timeouts.ts";

/** The nodes for which a router may keep stale routes. A command lacks the speakers' last reports, and takes the leader's list. */
export const staleRoutes: OfState<readonly StaleRoutes[]> = computed((state) => {
  const all =
    state.latest("staleRoutes")?.nodes ??
    state.speakers
      .all()
      .flatMap((each) => keptFor(state, each) ?? heldFor(state, each) ?? heldAfterTimeout(state, each) ?? []);
  return all.filter(({ until }) => !state.isPast(until)).sort((a, b) => compareNames(a.node, b.node));
});

/** Whether the stale routes of a node include one for the Service. */
export function hasStaleRoute(state: ClusterState, { node: name, peers }: StaleRoutes, key: string): boolean {
  const { electorate, ignoreExcludeLabel } = clusterOf(state);
  const [node, service] = [electorate.node(name), announcedService(state, key)];
  if (!node || !service) return false;
  // The node's Pods may have been set NotReady since, but the router has not learnt that.
  const endpoints = service.endpoints.map((each) =>
    each.nodeName === name ? { ...each, canServe: true } : each,
  );
  const { routes } = announceBgp(
    { ...service, endpoints },
    state.config.bgpAdvertisements,
    node,
    ignoreExcludeLabel,
  );
  return routes.some((route) => peers.some((peer) => goesTo(route, peer)));
}

function keptFor(state: ClusterState, speaker: ReportingSpeaker): StaleRoutes | undefined {
  const { node, pod, silent, state: last, lastSeen = 0 } = speaker;
  const view = state.nodes.get(node);
  const isAbandoned = wasKilledUnnoticed(state, speaker);
  const stoppedAt = isAbandoned ? silent?.at : restartOf(pod);
  if (!silent || !view || view.isShuttingDown || stoppedAt === undefined) return undefined;
  // A speaker whose sessions came up after the restart has replaced the stale routes.
  const isSuccessor = pod.endsAt === undefined && last !== undefined && lastSeen > stoppedAt + podTimeStepMs;
  const cameUp = (peer: string): boolean =>
    last?.sessions.some((each) => each.peer === peer && (each.state === "Established" || each.flaps > 0)) ??
    false;
  const peers = peersOf(view, state.config.peers).filter(
    ({ name, enableGracefulRestart }) => enableGracefulRestart && !(isSuccessor && cameUp(name)),
  );
  if (peers.length === 0) return undefined;
  const until = stoppedAt + restartTimeSeconds * 1_000;
  return { node, peers: peers.map(({ name }) => name), until, ...(isAbandoned && { isAbandoned }) };
}

/** The routers' timeouts for a node that has died with its sessions established, the longest first. */
export function timeoutsAfterDeath(
  state: ClusterState,
  { node, state: last }: ReportingSpeaker,
): RouterTimeout[] {
  const hasDied = last && isDead(state.nodeVerdicts.get(node)) && !hasLeft(state, node);
  return hasDied ? routerTimeouts(state.config, last) : [];
}

function heldFor(state: ClusterState, speaker: ReportingSpeaker): StaleRoutes | undefined {
  const { node } = speaker;
  const held = timeoutsAfterDeath(state, speaker).filter(({ cause }) => cause === "no-bfd");
  const [longest] = held;
  if (!longest) return undefined;
  // A hold time of 0 turns the timer off. The date must still be one that can be stored and shown.
  const until = (state.nodeVerdicts.get(node)?.since ?? 0) + Math.min(longest.seconds, 365 * 86_400) * 1_000;
  return { node, peers: held.map(({ peer }) => peer), until, isHeld: true };
}

/** If the speaker's hold timer has expired, its NOTIFICATION may be lost too, and the router's timer expires up to a KEEPALIVE later. */
function heldAfterTimeout(state: ClusterState, { node }: ReportingSpeaker): StaleRoutes | undefined {
  const { sessions = [] } = state.speakers.announcers.stateOf(node) ?? {};
  const held = sessions.flatMap(({ peer, downSince, hasTimedOut, flaps }) => {
    // The hold timer also ends an attempt that gets no OPEN, but a router has routes only from a session that was up.
    if (flaps === 0 || downSince === undefined) return [];
    if (!hasTimedOut) return [];
    const { holdTimeMs = defaultHoldSeconds * 1_000 } =
      state.config.peers.find(({ name }) => name === peer) ?? {};
    return { peer, until: downSince + holdTimeMs / 3 };
  });
  if (held.length === 0) return undefined;
  const until = Math.round(Math.max(...held.map((each) => each.until)));
  return { node, peers: held.map(({ peer }) => peer), until, isHeld: true };
}

/** A speaker that leaves in order has closed its sessions. */
function hasLeft({ speakers }: ClusterState, node: string): boolean {
  return speakers.announcers
    .states()
    .some(({ members }) => members.some((member) => member.node === node && member.state === "left"));
}

/** The node refuses connections to the speaker's port, the speaker did not leave in order, and the kubelet still lists it as running. */
function wasKilledUnnoticed(state: ClusterState, { node, pod, silent, lastSeen }: ReportingSpeaker): boolean {
  if (!silent?.problem.startsWith("connection refused") || lastSeen === undefined) return false;
  if (state.nodeVerdicts.get(node)?.state !== "speaker-lost") return false;
  const { container } = pod;
  if (!container?.isRunning || (container.lastEnd?.at ?? 0) >= lastSeen - podTimeStepMs) return false;
  return !hasLeft(state, node) && state.isPast(silent.at + graceMs.speakerStart);
}

/** Kubernetes stores the times of a Pod in whole seconds. */
const podTimeStepMs = 1_000;

/** When a speaker last stopped on the Pod's node without withdrawing its routes. */
function restartOf({ endsAt, container }: SpeakerPodView): WallMs | undefined {
  if (!container) return endsAt;
  const { lastEnd, createdAt } = container;
  if (!lastEnd) return createdAt;
  // A speaker that ends in order although its Pod stays has withdrawn them.
  return lastEnd.exitCode === 0 ? undefined : lastEnd.at;
}
