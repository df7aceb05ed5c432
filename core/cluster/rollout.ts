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
 *
 * A router that is down must not block updates. If it has several nodes, their sessions show whether it is. In a data centre, each
 * node often has its own BGPPeer and router address, so two other rules apply:
 *
 * - If the previous speaker had already lost the session, the controller has removed the node from the list.
 * - Otherwise a router that has just failed looks like one that refuses new sessions. After ten minutes, the update tries one more
 *   node. If that node loses its session too, the fault is a common one, and the update stays there.
 */
import { type Resource, selectsNode } from "#core/config/mod.ts";
import { computed, type OfState } from "./derived.ts";
import type { BgpSessionRow } from "./shapes/mod.ts";
import { reportOf } from "./speaker_reports.ts";
import type { ClusterState } from "./state.ts";

/** Which sessions a running speaker has had. Peers are named by their BGPPeer. */
interface SessionHistory {
  readonly established: readonly string[];
  /**
   * Peers that the speaker never reached, or with whose router no node has a session now. The list is empty until the speaker is
   * ready, because it may be waiting for them.
   */
  readonly unreachable: readonly string[];
}

/** The history of each speaker that answers, by node. */
export const sessionHistories: OfState<ReadonlyMap<string, SessionHistory>> = computed((state) => {
  const histories = new Map<string, SessionHistory>();
  const sessions = state.speakers.all().flatMap((speaker) => reportOf(speaker)?.sessions ?? []);
  const sessionsUp = sessions.filter((session) => session.state === "Established");
  for (const speaker of state.speakers.all()) {
    const report = reportOf(speaker);
    if (!report || report.sessions.length === 0) continue;
    const { established = [], unreachable = [] } = Object.groupBy(report.sessions, (session) => {
      if (session.state === "Established") return "established";
      const isRouterUp = sessionsUp.some((other) => isSameRouter(session, other));
      return session.flaps > 0 && isRouterUp ? "established" : "unreachable";
    });
    const isReady = report.rollout?.isDone ?? speaker.pod.ready;
    histories.set(speaker.node, {
      established: established.map(({ peer }) => peer),
      unreachable: isReady ? unreachable.map(({ peer }) => peer) : [],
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
  if (!stored && histories.values().every(({ established }) => established.length === 0)) return undefined;
  const before = new Set(stored);
  const hasHadSession = (node: string): boolean => {
    const history = histories.get(node);
    if (history?.established.includes(peer.metadata.name)) return true;
    return before.has(node) && !history?.unreachable.includes(peer.metadata.name);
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
  readonly sessionsElsewhere: readonly (SessionIdentity & { readonly node: string })[];
  /** The BGPPeers that select some of those speakers, and have a session with none of them. */
  readonly peersDownElsewhere: readonly SessionIdentity[];
  readonly waitedMs: number;
}

/** How long the controller gets to write its first list. With MetalLB's CRDs or roles it never can. */
const firstListWithinMs = 60_000;
/** How long a speaker waits for a router that no other node uses, before the update may try the next node. */
const ownRouterWaitMs = 10 * 60_000;

/** Whether the speaker must stay unready until it has this session. */
export function isSessionAwaited(missing: MissingSession): boolean {
  const { node, session, establishedOn, sessionsElsewhere, peersDownElsewhere, waitedMs } = missing;
  const hadSession = establishedOn ? establishedOn.includes(node) : waitedMs < firstListWithinMs;
  if (!hadSession || sessionsElsewhere.length === 0) return false;
  if (sessionsElsewhere.some((other) => isSameRouter(session, other))) return true;
  // If the router's other nodes lack the session too, the update cannot take a route away, and may bring the fix.
  if (peersDownElsewhere.some((other) => isSameRouter(session, other))) return false;
  const nodesWithSessions = new Set(sessionsElsewhere.map((other) => other.node));
  const mayTryNextNode = peersDownElsewhere.length === 0 && nodesWithSessions.size > 1;
  return waitedMs < ownRouterWaitMs || !mayTryNextNode;
}

/** Some clusters have one BGPPeer for each node, all with the same router's address. An unnumbered BGPPeer has no address. */
function isSameRouter(a: SessionIdentity, b: SessionIdentity): boolean {
  return a.peer === b.peer || (a.address !== "" && a.address === b.address && a.vrf === b.vrf);
}
