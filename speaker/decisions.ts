import { isDraining, type NodeFacts, nodeFacts, ReportedFacts } from "#core/cluster/mod.ts";
import {
  type BfdProfile,
  type BgpPeer,
  type ConfigIssue,
  matchesAnySelector,
  overridePeers,
} from "#core/config/mod.ts";
import { type EndpointView, type ServiceView, serviceKey } from "#core/ipam/mod.ts";
import type { AddressRange } from "#core/net/mod.ts";
import { Announcements } from "#core/speaker/mod.ts";
import type { Logger } from "#io/mod.ts";
import type { Clock, KubeClient, SpeakerCaches } from "#k8s/mod.ts";
import type { AnnouncementDriver } from "./announcement_driver.ts";
import { SpeakerConfiguration } from "./configuration.ts";
import type { DataPlane } from "./data_plane/mod.ts";
import type { DhcpPools } from "./dhcp/mod.ts";
import type { L2Statuses } from "./l2_status/mod.ts";
import type { Members } from "./members.ts";
import type { SpeakerMetrics } from "./metrics.ts";
import type { SpeakerOptions } from "./options.ts";
import { peerSettings } from "./peer_settings.ts";
import type { Routes } from "./routes.ts";
import { ServingChecks } from "./serving_check.ts";

/**
 * Changes that may concern all Services, which are then decided again. "announcement" decides nothing; the node sends
 * its gratuitous frames again.
 */
export type Mark = "config" | "nodes" | "peers" | "announcement";

export interface DecisionParts {
  readonly options: Pick<SpeakerOptions, "nodeName" | "ignoreExcludeLabel" | "recordOnly">;
  readonly client: KubeClient;
  readonly cluster: SpeakerCaches;
  readonly members: Members;
  readonly announcements: AnnouncementDriver;
  readonly statuses: Pick<L2Statuses, "announcedBy" | "onIncumbent" | "onAnnounced" | "announcedOf">;
  readonly routes: Routes;
  readonly dhcp: Pick<DhcpPools, "follow">;
  readonly metrics: SpeakerMetrics;
  readonly log: Logger;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Undefined if announcements are only recorded. */
  readonly dataPlane: Pick<DataPlane, "backups"> | undefined;
  /** The BGPPeers of this node, and all BFDProfiles. */
  watchPeers(peers: readonly BgpPeer[], profiles: readonly BfdProfile[]): void;
  /** The configuration was read again; these are the issues that concern this node. */
  judged(issues: readonly ConfigIssue[]): void;
  /** The result of a decision changed. */
  changed(): void;
}

/**
 * After a decision about Services the next one waits, because the data plane's orders are compared as a whole: 1 ms for
 * each 40 Services of the cluster. A change of nodes or configuration never waits.
 */
const servicesPerPauseMs = 40;
const pauseMaxMs = 250;

/**
 * Passes facts to the election, and its decisions to the parts that apply them. Changes of one turn of the event loop
 * are decided together in the next. Nothing is decided before {@link start}.
 */
export class Decisions {
  readonly #parts: DecisionParts;
  readonly #election: Announcements;
  readonly #configuration: SpeakerConfiguration;
  readonly #facts: ReportedFacts;
  readonly #servingChecks: ServingChecks;
  readonly #marks = new Set<Mark>();
  /** Other speakers that failed or left since the last decision. */
  readonly #lost = new Set<string>();
  #phase: "waiting" | "running" | "stopped" = "waiting";
  #cancelTurn: (() => void) | undefined;
  /** When that turn is, and until when changes of Services wait; by the steady clock. */
  #turnAt = Infinity;
  #pausedUntil = 0;
  /** For changes that depend on time alone. */
  #cancelDeadline: (() => void) | undefined;
  #backups = "";
  #knownNodes: readonly NodeFacts[] = [];

  constructor(parts: DecisionParts) {
    this.#parts = parts;
    const { clock, signal, cluster } = parts;
    const { nodeName: node, ignoreExcludeLabel, recordOnly } = parts.options;
    this.#election = new Announcements({ node, ignoreExcludeLabel, checksServing: !recordOnly });
    this.#servingChecks = new ServingChecks({
      nodeAddresses: () => [...(cluster.nodes.get(node)?.internalIPs ?? []), "127.0.0.1"],
      found: (service, result) => {
        if (this.#election.setServingCheck(service, result)) this.#schedule();
      },
      ...{ signal, clock },
    });
    this.#facts = new ReportedFacts(node);
    const expired = () => this.mark("config");
    this.#configuration = new SpeakerConfiguration({ ...parts, node, expired });
    parts.statuses.onIncumbent((service, incumbent) => {
      if (this.#election.setIncumbent(service, incumbent)) this.#schedule();
    });
    parts.statuses.onAnnounced((service, addresses) => this.#announced(service, addresses));
  }

  /** Rejected objects that concern this node. */
  get issues(): readonly ConfigIssue[] {
    return this.#configuration.issues;
  }

  /** Addresses of all pools. */
  get ranges(): readonly AddressRange[] {
    return (this.#configuration.inForce?.pools ?? []).flatMap(({ ranges }) => ranges);
  }

  /** Undefined if it was deleted or belongs to another load balancer. */
  setService(key: string, view: ServiceView | undefined): void {
    this.#election.setService(key, view);
    // An object that names no addresses may be about earlier ones.
    for (const addresses of this.#parts.statuses.announcedOf(key))
      if (addresses) this.#announced(key, addresses);
    this.#schedule();
  }

  setEndpoints(service: string, endpoints: readonly EndpointView[]): void {
    this.#election.setEndpoints(service, endpoints);
    this.#schedule();
  }

  /** Sets the facts that a speaker reports about itself. */
  setFacts(node: string, bytes: Uint8Array): void {
    const news = this.#facts.receive(node, bytes);
    if (news === true) this.mark("nodes");
    else if (news !== false)
      this.#parts.log.warn("cannot read what a speaker says of itself", { member: node, fault: news });
  }

  /** The ring found that another speaker failed or left. */
  speakerLost(node: string): void {
    this.#lost.add(node);
    this.#parts.announcements.speakerLost();
    this.mark("nodes");
  }

  mark(...marks: Mark[]): void {
    for (const mark of marks) this.#marks.add(mark);
    this.#schedule();
  }

  /** All caches are complete: takes the first decision, and then decides after each change. */
  start(): void {
    this.mark("config", "nodes", "peers");
    this.#applyMarks(this.#parts.clock.now());
    this.#findAnnounced();
    this.#decide();
    this.#parts.announcements.started();
    this.#parts.changed();
    this.#phase = "running";
  }

  stop(): void {
    this.#phase = "stopped";
    this.#cancelTurn?.();
    this.#cancelDeadline?.();
    this.#configuration.stop();
  }

  #announced(service: string, addresses: readonly string[] | undefined): void {
    if (this.#election.setAnnounced(service, addresses)) this.#schedule();
  }

  /** What was announced before this speaker started. MetalLB's speakers never probe, and old ones write no status. */
  #findAnnounced(): void {
    const { cluster, members, statuses } = this.#parts;
    const isMetallbThere = members.list().some(({ gossip, isCapable }) => gossip && !isCapable);
    const isUnrecorded = isMetallbThere && cluster.l2Statuses.size === 0;
    for (const view of cluster.services.values()) {
      const key = serviceKey(view);
      for (const addresses of isUnrecorded ? [undefined] : statuses.announcedOf(key))
        this.#announced(key, addresses);
    }
  }

  #schedule(): void {
    const { clock, cluster } = this.#parts;
    const now = clock.steady();
    const at = this.#marks.size > 0 ? now : Math.max(now, this.#pausedUntil);
    if (at >= this.#turnAt || this.#phase !== "running") return;
    this.#cancelTurn?.();
    this.#turnAt = at;
    this.#cancelTurn = clock.after(at - now, () => {
      this.#turnAt = Infinity;
      this.#decide();
      const pauseMs = Math.floor(cluster.services.size / servicesPerPauseMs);
      this.#pausedUntil = clock.steady() + Math.min(pauseMaxMs, pauseMs);
    });
  }

  #decide(): void {
    const { announcements, routes, metrics, clock } = this.#parts;
    const now = clock.now();
    const isAnnouncedAgain = this.#marks.has("announcement");
    const isMarked = this.#marks.size > 0;
    this.#applyMarks(now);
    const decided = this.#election.decide(now);
    announcements.decided(decided.layer2);
    if (decided.areBackupsChanged) this.#sendBackups();
    // After a partition both sides may have announced.
    if (isAnnouncedAgain) announcements.announceAgain();
    routes.apply(decided.routes);
    this.#servingChecks.follow(this.#election.servingChecks());
    this.#findOrphans();
    metrics.updates.inc();
    // The record reports the changes of its own addresses.
    if (isMarked || decided.routes.length > 0) this.#parts.changed();
    this.#awaitDeadline(now);
  }

  /** Finds addresses that only a lost node could announce: no other node takes them over or reports the loss. */
  #findOrphans(): void {
    const { announcements, cluster, statuses } = this.#parts;
    for (const node of this.#lost) {
      for (const service of statuses.announcedBy(node)) {
        const next = this.#election.announcerOf(service);
        if (next && "blocked" in next)
          announcements.orphaned(cluster.services.get(service)?.ingress ?? [], node);
      }
    }
    this.#lost.clear();
  }

  #awaitDeadline(now: number): void {
    this.#cancelDeadline?.();
    const election = this.#election.nextDeadline() ?? Number.POSITIVE_INFINITY;
    const facts = this.#facts.nextDeadline(now) ?? Number.POSITIVE_INFINITY;
    const at = Math.min(election, facts);
    if (at === Number.POSITIVE_INFINITY || this.#phase === "stopped") return;
    // Timers may fire a millisecond early, and their delay is limited to 31 bits.
    const delayMs = Math.min(Math.max(0, at - now) + 1, 2 ** 31 - 1);
    this.#cancelDeadline = this.#parts.clock.after(delayMs, () => this.mark("nodes"));
  }

  /** Sends the list of backups, which a member that finds this node dead informs first. */
  #sendBackups(): void {
    const backups = this.#election.backups();
    const text = backups.join();
    if (text === this.#backups) return;
    this.#backups = text;
    this.#parts.dataPlane?.backups(backups);
  }

  #nodes(now: number): NodeFacts[] {
    const { cluster, members } = this.#parts;
    return [...cluster.nodes.values()].map((node) => {
      const { name } = node;
      const isAlive = members.isAlive(name);
      const { state, by } = members.get(name) ?? {};
      const hasFailed = state === "dead" && by !== "pod";
      const facts = this.#facts.of(name, { isAlive, hasFailed, isCapable: members.isCapable(name) }, now);
      return nodeFacts(node, { hasSpeaker: isAlive, facts });
    });
  }

  #applyMarks(now: number): void {
    const isConfigured = this.#marks.has("config");
    if (isConfigured) {
      this.#election.setConfig(this.#configuration.read());
      this.#parts.judged(this.issues);
    }
    if (this.#marks.has("nodes")) {
      this.#knownNodes = this.#nodes(now);
      this.#election.setNodes(this.#knownNodes);
    }
    const config = this.#configuration.inForce;
    if (config && this.#marks.size > 0 && !this.#parts.options.recordOnly)
      this.#parts.dhcp.follow(config, this.#knownNodes);
    if (isConfigured || this.#marks.has("peers")) this.#applyPeers();
    this.#marks.clear();
  }

  #applyPeers(): void {
    const { options, cluster, routes, watchPeers } = this.#parts;
    if (options.recordOnly) return;
    const { nodeName: name } = options;
    const { labels = {}, annotations = {} } = cluster.nodes.get(name) ?? {};
    const { peers: configured = [], bfdProfiles = [] } = this.#configuration.inForce ?? {};
    const { peers } = overridePeers(configured, { name, annotations });
    routes.setPeers(peerSettings(peers, labels));
    routes.setDraining(isDraining({ annotations }));
    watchPeers(
      peers.filter((peer) => matchesAnySelector(peer.nodeSelectors, labels)),
      bfdProfiles,
    );
  }
}
