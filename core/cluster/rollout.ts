/*
 * Stops a rolling update of the speakers at the first node that loses a BGP session by it.
 *
 * A router can keep its sessions and refuse new ones, for example after a password was changed on one side. If new speakers
 * became ready without their sessions, the DaemonSet would replace all of them and the router would lose every route.
 * Waiting for every configured session is wrong too: a first installation, or a node that the router does not know, would
 * never become ready.
 *
 * So a speaker waits only for the sessions that its predecessor had. A speaker's status objects are deleted with its Pod, so
 * the controller keeps that list, in `status.establishedOn` of each BGPPeer. For example, with the list [node1, node2], a new
 * speaker on node1 waits as long as node2 still has its session, and a new speaker on node3 does not wait.
 */
import { type Resource, selectsNode } from "#core/config/mod.ts";
import { computed, type OfState } from "./derived.ts";
import type { BgpSessionRow } from "./shapes/mod.ts";
import { reportOf } from "./speaker_reports.ts";
import type { ClusterState } from "./state.ts";

/** Which sessions a running speaker has had. Peers are named by their BGPPeer. */
interface SessionHistory {
  readonly established: readonly string[];
  /** Peers that the speaker never reached. The list is empty until the speaker is ready, because it may be waiting for them. */
  readonly neverEstablished: readonly string[];
  /** The speaker is of a release whose controller did not write `status.establishedOn`. */
  readonly isOfOlderRelease: boolean;
}

/** The history of each speaker that answers, by node. */
export const sessionHistories: OfState<ReadonlyMap<string, SessionHistory>> = computed((state) => {
  const histories = new Map<string, SessionHistory>();
  for (const speaker of state.speakers.all()) {
    const report = reportOf(speaker);
    if (!report || report.sessions.length === 0) continue;
    const { established = [], never = [] } = Object.groupBy(report.sessions, (session) =>
      session.state === "Established" || session.flaps > 0 ? "established" : "never",
    );
    const isReady = report.rollout?.isDone ?? speaker.pod.ready;
    histories.set(speaker.node, {
      established: established.map(({ peer }) => peer),
      neverEstablished: isReady ? never.map(({ peer }) => peer) : [],
      isOfOlderRelease: report.rollout === undefined,
    });
  }
  return histories;
});

/** The next value of a BGPPeer's `status.establishedOn`. It stays undefined until the cluster has its first session. */
export function nextEstablishedOn(
  state: ClusterState,
  peer: Resource,
  stored: readonly string[] | undefined,
): string[] | undefined {
  const histories = sessionHistories(state);
  const withSessions = [...histories.values()].filter(({ established }) => established.length > 0);
  if (!stored && withSessions.length === 0) return undefined;
  // In an update from an older release, the first speaker is replaced before anybody has recorded its sessions.
  const assumed = withSessions.some(({ isOfOlderRelease }) => isOfOlderRelease)
    ? state.speakers.all().map(({ node }) => node)
    : [];
  const before = new Set(stored ?? assumed);
  const hasHadSession = (node: string): boolean => {
    const history = histories.get(node);
    if (history?.established.includes(peer.metadata.name)) return true;
    return before.has(node) && !history?.neverEstablished.includes(peer.metadata.name);
  };
  return [...state.nodes.values()]
    .filter(({ name, labels }) => hasHadSession(name) && selectsNode(peer, labels))
    .map(({ name }) => name)
    .sort();
}

/** The fields that say to which router a BGP session leads. */
export type SessionIdentity = Pick<BgpSessionRow, "peer" | "address" | "vrf">;

/** What a new speaker knows about one BGPPeer whose session it lacks. */
export interface MissingSession {
  readonly node: string;
  readonly session: SessionIdentity;
  /** The BGPPeer's `status.establishedOn`. */
  readonly establishedOn: readonly string[] | undefined;
  /** The established sessions of the other speakers that are ready. */
  readonly sessionsElsewhere: readonly SessionIdentity[];
  readonly waitedMs: number;
}

/** How long the controller gets to write its first list. With the CRDs or roles of an older release it never can. */
const firstListWithinMs = 60_000;

/** Whether the speaker must stay unready until it has this session. */
export function isSessionAwaited(missing: MissingSession): boolean {
  const { node, session, establishedOn, sessionsElsewhere, waitedMs } = missing;
  const hadSession = establishedOn ? establishedOn.includes(node) : waitedMs < firstListWithinMs;
  // If no node has the session, the update cannot take a route away, and may bring the fix.
  return hadSession && sessionsElsewhere.some((other) => isSameRouter(session, other));
}

/** Some clusters have one BGPPeer for each node, all with the same router's address. */
function isSameRouter(a: SessionIdentity, b: SessionIdentity): boolean {
  return a.peer === b.peer || (a.address === b.address && a.vrf === b.vrf);
}
