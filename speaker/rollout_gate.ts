/*
 * Keeps a rolling update from taking down all BGP sessions. A new speaker stays unready until it has the sessions that
 * its predecessor on the node had, so Kubernetes does not yet replace the next speaker.
 */
import { sleep } from "#clock/mod.ts";
import { isSessionAwaited, type SessionIdentity, type SpeakerState } from "#core/cluster/mod.ts";
import { type Resource, selectsNode } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { Speaker } from "#core/speaker/mod.ts";
import {
  createInformer,
  establishedOnOf,
  establishedSessionView,
  resources,
  whenAnswered,
} from "#k8s/mod.ts";
import type { BgpSpeaker } from "./bgp/mod.ts";
import type { Connection } from "./connection.ts";

const checkEveryMs = 500;

function reasonToWaitFor(peer: string): string {
  return `the BGP session with ${peer} is not established yet`;
}

function identityOf({ metadata, spec }: Resource): SessionIdentity {
  const { peerAddress = "", vrf } = Object(spec);
  return { peer: metadata.name, address: peerAddress, vrf };
}

/**
 * Records whether a new speaker still waits for BGP sessions. It outlives a {@link RolloutGate} that fails, and then
 * decides alone.
 */
export class Rollout {
  state: NonNullable<SpeakerState["rollout"]> = { isDone: false, awaitedPeers: [] };

  constructor(
    private readonly connection: Connection,
    private readonly speaker: Speaker,
    private readonly bgp: BgpSpeaker,
  ) {}

  /**
   * The reasons for `/readyz` while the gate is stopped. Nobody knows then which sessions the predecessor had, so the speaker
   * waits for all of them. That may hold an update up until the Pod is annotated, but it cannot take the last route away.
   */
  waitingWithoutGate(): string[] {
    if (this.state.isDone) return [];
    const peers = this.mayWait() ? this.#peersWithoutRoutes() : [];
    this.report(peers);
    return peers.map(reasonToWaitFor);
  }

  #peersWithoutRoutes(): string[] {
    const accepted = new Set(this.speaker.view.config.peers.map(({ name }) => name));
    const names = Array.from(this.connection.cluster.peers.values(), ({ metadata }) => metadata.name);
    const rejected = names.filter((name) => !accepted.has(name));
    const down = this.bgp
      .sessions()
      .filter(({ state, pending = 0 }) => state !== "Established" || pending > 0);
    return [...down.map(({ peer }) => peer), ...rejected].sort();
  }

  mayWait(): boolean {
    const { options, cluster, namespace } = this.connection;
    if (options.recordOnly || cluster.speakers.get(`${namespace}/${options.podName}`)?.skipsSessionWait)
      return false;
    // Speakers that cannot reach each other take an unready Pod for dead, so a second node would answer ARP for our addresses.
    const { members, config } = this.speaker.view;
    return config.l2Advertisements.length === 0 || members.list().some(({ by }) => by !== "pod");
  }

  report(awaitedPeers: string[]): void {
    const state = { isDone: awaitedPeers.length === 0, awaitedPeers };
    if (isEqual(state, this.state)) return;
    this.state = state;
    const { log, version } = this.connection;
    if (!state.isDone)
      log.info("the speaker becomes ready when it has its predecessor's BGP sessions", {
        peers: awaitedPeers.join(),
      });
    version.bump();
  }
}

/**
 * Keeps a new speaker unready until it has the BGP sessions of its predecessor; `core/cluster/rollout.ts` has the rules. The
 * speaker announces as usual while it waits. Once the wait is over, it never begins again.
 */
export class RolloutGate {
  constructor(
    private readonly connection: Connection,
    private readonly speaker: Speaker,
    private readonly bgp: BgpSpeaker,
    private readonly rollout: Rollout,
  ) {}

  /** The reasons for `/readyz`. Call this only after the speaker has taken its addresses. */
  waitingFor(): string[] {
    const { isDone, awaitedPeers } = this.rollout.state;
    if (isDone) return [];
    const peers = awaitedPeers.length > 0 ? awaitedPeers : this.#missingSessions().map(({ peer }) => peer);
    if (peers.length === 0) this.rollout.report([]);
    return peers.map(reasonToWaitFor);
  }

  async run(): Promise<void> {
    const { clock, signal } = this.connection;
    while (this.speaker.view.phase !== "running" && !signal.aborted) await sleep(clock, checkEveryMs, signal);
    if (signal.aborted || this.rollout.state.isDone) return;
    if (this.#missingSessions().length === 0) this.rollout.report([]);
    else await this.#awaitSessions();
  }

  /** The two watches run only during the wait, so a ready speaker does not follow the other nodes' sessions. */
  async #awaitSessions(): Promise<void> {
    const { options, client, namespace, cluster, log, clock } = this.connection;
    const { nodeName: node } = options;
    const finished = new AbortController();
    const signal = AbortSignal.any([this.connection.signal, finished.signal]);
    const common = { namespace, log, clock, signal };
    const peers = createInformer(client, {
      ...common,
      resource: resources.bgpPeers,
      project: establishedOnOf,
    });
    const sessions = createInformer(client, {
      ...common,
      resource: resources.bgpSessionStates,
      project: establishedSessionView,
    });
    await whenAnswered({ peers, sessions });
    const beganAt = clock.steady();
    while (!signal.aborted && !this.rollout.state.isDone) {
      // The status objects of a dead node still say "Established", but its Pod does not stay ready.
      const readyPods = [...cluster.speakers.values()].filter((pod) => pod.ready && pod.nodeName !== node);
      const readyNodes = new Set(readyPods.flatMap(({ nodeName }) => nodeName ?? []));
      const sessionsElsewhere = [...sessions.values()].filter((session) => readyNodes.has(session.node));
      const peersDownElsewhere = this.#peersDownOn([...readyNodes], sessionsElsewhere);
      const awaited = this.#missingSessions().filter((session) =>
        isSessionAwaited({
          node,
          session,
          establishedOn: peers.get(`${namespace}/${session.peer}`),
          sessionsElsewhere,
          peersDownElsewhere,
          waitedMs: clock.steady() - beganAt,
        }),
      );
      this.rollout.report(awaited.map(({ peer }) => peer).sort());
      await sleep(clock, checkEveryMs, signal);
    }
    finished.abort();
  }

  /** The BGPPeers that select one of these nodes, but have none of these sessions. */
  #peersDownOn(nodes: readonly string[], sessions: readonly SessionIdentity[]): SessionIdentity[] {
    const { cluster } = this.connection;
    const peersUp = new Set(sessions.map(({ peer }) => peer));
    return [...cluster.peers.values()]
      .filter(({ metadata }) => !peersUp.has(metadata.name))
      .filter((peer) => nodes.some((node) => selectsNode(peer, cluster.nodes.get(node)?.labels ?? {})))
      .map(identityOf);
  }

  /** The sessions that are down or have routes left to send. A BGPPeer that this speaker rejects has no session, and counts too. */
  #missingSessions(): SessionIdentity[] {
    if (!this.rollout.mayWait()) return [];
    const { options, cluster } = this.connection;
    const labels = cluster.nodes.get(options.nodeName)?.labels ?? {};
    const sessions = this.bgp.sessions();
    const rejected = [...cluster.peers.values()]
      .filter((object) => selectsNode(object, labels))
      .filter(({ metadata }) => !sessions.some(({ peer }) => peer === metadata.name))
      .map(identityOf);
    return [
      ...sessions.filter(({ state, pending = 0 }) => state !== "Established" || pending > 0),
      ...rejected,
    ];
  }
}
