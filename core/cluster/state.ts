/*
 * Everything that the controller, or a command, knows about the cluster: the parsed objects, the allocated addresses, and what
 * each speaker reports.
 *
 * The state changes only in `apply`, one event at a time. Its facts are in tables, so that what is derived from them
 * (core/report) is recomputed only where they change. A Service's row in `ownServices` is touched whenever the allocations or an
 * index change for that Service. `after` applies events to a copy, which is how the effect of a change is predicted.
 */

import { assert } from "#core/bytes/mod.ts";
import type { Config, ConfigFinding } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import {
  type Decision,
  type EndpointView,
  type NodeView,
  poolAnnotation,
  ServiceAllocations,
  type ServiceView,
} from "#core/ipam/mod.ts";
import type { IpAddress } from "#core/net/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import { Cell, Index, Table } from "#core/table/mod.ts";
import { type Moment, type SteadyMs, type WallMs, WallOffset } from "#core/time/mod.ts";
import type { ValidatedConfiguration } from "./configuration.ts";
import { EndpointHistory, endpointDelays } from "./endpoint_history.ts";
import type { ApiStatus, ClusterEvent, LatestEvent, StateChanges } from "./events.ts";
import { AddressGroups } from "./groups.ts";
import { KnownFailures } from "./known_failures.ts";
import { type PodHistory, podLossAfter } from "./lost_pods.ts";
import { Moments } from "./moments.ts";
import { KnownNetwork } from "./network_addresses.ts";
import { isDead, judgeNodes, type NodeVerdict } from "./node_verdicts.ts";
import { peersOf } from "./nodes.ts";
import type { OwnPod } from "./own_pods.ts";
import { nextStart, startMaxMs } from "./phases.ts";
import { activeNodes } from "./quorum.ts";
import { dnsServices, servingNodes } from "./services.ts";
import type { Instant, SpeakerState } from "./shapes/mod.ts";
import { allocationStep, ServiceSkips } from "./skipped_services.ts";
import { type ReportEvent, reportOf, SpeakerReports } from "./speaker_reports.ts";
import { restartTimeSeconds } from "./types.ts";
import { WorkingSessions } from "./working_sessions.ts";

/**
 * How far a Service has got. "pending" means that it has no address, and "partial" that some node or peer lacks the announcement.
 */
export type ServiceStatus = "pending" | "unannounced" | "partial" | "announced";

/** What is known about a Service besides its object and its allocation decision, which `ClusterState.allocations` has. */
export interface ServiceRecord extends PodHistory {
  readonly key: string;
  endpoints: readonly EndpointView[];
  endpointsReady: number;
  /** `address`, `pods` and `ports` are those of the last event `endpoints`. */
  address?: string;
  pods?: readonly string[];
  ports?: readonly string[];
  /** The status is undefined if the Service needs no address from this load balancer. */
  status: ServiceStatus | undefined;
  since: Instant;
  /** Whether the Service has been unannounced or partial for longer than `graceMs.passing`. */
  isOverdue?: boolean;
  /** Since when the Service has had its current addresses. */
  addressesSince?: Instant;
  /** Since when this load balancer has served the Service. */
  ownSince?: Instant;
  /** The nodes of the Service's last ready Pods. This is set only while it has none. */
  lastNodes?: readonly string[];
  /** Since when the Service has waited for its first ready Pod, or Infinity while it is paused. */
  startsAt?: WallMs;
  /** Orders the Services by when they got their status. */
  order: number;
}

const recordTimes = ["since", "addressesSince", "ownSince", "startsAt", "selectorChangedAt"] as const;

/** All Services and their allocation decisions, in the same order. */
interface SettledServices {
  readonly decisions: readonly Decision[];
  readonly views: readonly ServiceView[];
  /** The settings that each Service's addresses do not follow. */
  readonly unmet: readonly (readonly Reason[])[];
}

export interface StateOptions {
  /** The value of `--lb-class`. An empty string selects the Services without a class. */
  readonly loadBalancerClass: string;
  /** Whether the cluster is read only once, as by a command. Nothing then waits for a grace period. */
  readonly isSnapshot?: boolean;
  /** Called when handling this Service has thrown an exception. See {@link ClusterState.skipped}. */
  readonly onSkipped?: (service: string, error: unknown) => void;
  /**
   * Called when storing data that allocation does not need has thrown an exception. The speakers' reports and the endpoints' ages
   * have been dropped, and must be read again. Without this callback, the exception is rethrown.
   */
  readonly onReportsDropped?: (error: unknown) => void;
}

/** The grace periods: how long each condition may last before it is reported as a problem. */
export const graceMs = {
  /** An address that was just allocated is not announced yet. */
  unannounced: 5_000,
  /** Two nodes answer for an address during a handover. */
  twoAnnouncers: 2_000,
  /** A Pod has its address before its speaker listens, and a deleted Pod's successor may not exist yet. */
  speakerStart: 10_000,
  /** A speaker that has never answered may still be pulling its image. */
  firstReport: 300_000,
  /** The Pods of a node that was switched off stay ready until Kubernetes notices, by default after 40 to 55 s. */
  staleReadiness: 90_000,
  /** Routers have dropped the routes of a stopped speaker by this time, which allows for its Pod's grace period. */
  staleRoutes: (restartTimeSeconds + 5) * 1_000,
  /** A program that runs removes its finalizer from a deleted Service within this time. */
  deletion: 10_000,
  /** Another load balancer gives a Service of its class an address within this time. */
  otherClass: 10_000,
  /** The first Pod of a new Service usually has its address after this time. */
  firstPod: 20_000,
  /** BFD begins with one packet a second, and FRR may restart it once after BGP has come up. */
  bfd: 15_000,
  /** After this time nothing is "about to" be announced any more. */
  passing: 15_000,
  /** The speakers enter safe mode within 10 s, and the leader has published their reports after this time. */
  safeMode: 15_000,
  /** A speaker that starts has probed its paths after this time, and has counted its egress connections twice. */
  egress: 45_000,
  /** A kill for lack of memory is shown for this long, unless the Pod is replaced. */
  killed: 3_600_000,
} as const;

/** Pools that were missing at startup have this long to be restored, counted from when the first one is back. */
const restoreMs = 60_000;
/** Services that share an address have this long to change together. GitOps tools pause between their steps. */
const sharingGraceMs = 30_000;
/** The delay of `settledServices`. The objects of one `kubectl apply` arrive within the shorter one. */
const settleMs = { facts: 500, others: 2_000 };
/** Grace periods that end within this time share one tick. */
const tickStepMs = 500;

/** The empty configuration, which applies until the real one is read. */
export const noConfig: Config = {
  pools: [],
  l2Advertisements: [],
  bgpAdvertisements: [],
  peers: [],
  bfdProfiles: [],
};
const none: readonly never[] = [];
/** The events that affect allocation. An exception in any other event must not end the process. */
const allocationEvents: ReadonlySet<ClusterEvent["type"]> = new Set([
  "service",
  "namespace",
  "configuration",
  "addressRecord",
  "role",
] as const);

/** The cluster as one process knows it. Change it with {@link ClusterState.apply}. */
export class ClusterState {
  readonly options: StateOptions;
  /** The real state, if this one is a prediction. */
  readonly basis: ClusterState | undefined;
  readonly speakers: SpeakerReports;
  /** A prediction shares the history of the real state, and treats its own new endpoints as old ones. */
  readonly endpointHistory: EndpointHistory;
  /** The Services that this load balancer serves. */
  readonly ownServices = new Table<ServiceRecord>(Object.is);
  readonly nodes = new Table<NodeView>();
  readonly namespaces = new Table<Readonly<Record<string, string>>>();
  /** The configuration warnings in the status of each pool. */
  readonly storedFindings = new Table<readonly ConfigFinding[]>();
  /** The Services whose status another program keeps overwriting, each with the evidence. */
  readonly otherWriters = new Table<Reason>();
  /** Since when several nodes answer for an address. */
  readonly contested = new Table<Instant>();
  /** Whether each node is alive. A prediction shares the verdicts of the real state. */
  readonly nodeVerdicts: Table<NodeVerdict>;
  /** A prediction shares this history with the real state. */
  readonly workingSessions: WorkingSessions;
  /** A prediction shares it with the real state. */
  readonly knownFailures: KnownFailures;
  readonly skipped: ServiceSkips;
  /** The nodes that a prediction assumes to have failed. */
  readonly failedNodes = new Set<string>();
  readonly #allocations: ServiceAllocations;
  /** A prediction shares it with the real state. */
  readonly #network: KnownNetwork;
  /** The revision of the network that the allocations have. */
  #networkRevision = 0;
  readonly #groups = new AddressGroups();
  readonly #services = new Map<string, ServiceRecord>();
  readonly #byStatus: Record<ServiceStatus, Set<ServiceRecord>> = {
    pending: new Set(),
    unannounced: new Set(),
    partial: new Set(),
    announced: new Set(),
  };
  /** Tracks the reads of the four fields above, which are modified in place. */
  readonly #index = new Index();
  /** Tracks the reads of the Services that are not ours. */
  readonly #othersIndex = new Index();
  readonly #configuration = new Cell<ValidatedConfiguration | undefined>(undefined, Object.is);
  /** The last event of each type. */
  readonly #latest = new Table<LatestEvent>();
  readonly #settled = new Cell<Partial<SettledServices>>({}, Object.is);
  readonly #moments: Moments;
  readonly #wallOffset = new WallOffset();
  #statusChanges = 0;
  /** The time of the last event. */
  now: Moment;
  /** When grace periods end. */
  readonly #ticks = new Set<SteadyMs>();
  #settleAt: SteadyMs = Infinity;

  constructor(options: StateOptions, now: Moment, basis?: ClusterState) {
    this.options = options;
    this.basis = basis;
    this.now = now;
    this.skipped = new ServiceSkips(basis ? undefined : options.onSkipped);
    this.#moments = new Moments(now.wallMs);
    this.#latest.put("contact", {
      type: "contact",
      contact: { api: { connected: true, since: now.wallMs }, denials: [] },
    });
    this.speakers = basis?.speakers ?? new SpeakerReports();
    this.#network = basis ? basis.#network : new KnownNetwork();
    this.nodeVerdicts = basis?.nodeVerdicts ?? new Table();
    this.workingSessions = basis?.workingSessions ?? new WorkingSessions();
    this.knownFailures = basis?.knownFailures ?? new KnownFailures();
    this.endpointHistory = basis?.endpointHistory ?? new EndpointHistory();
    const loadBalancerClass = options.loadBalancerClass || undefined;
    // A prediction shows how things end.
    this.#allocations = new ServiceAllocations(
      basis ? { loadBalancerClass } : { loadBalancerClass, restoreMs, sharingGraceMs },
      basis?.allocations,
    );
  }

  get allocations(): ServiceAllocations {
    return this.#index.read(this.#allocations);
  }

  /** The addresses that no host can have in the nodes' subnets, such as the broadcast address. */
  get subnetEdges(): IpAddress[] {
    return this.#index.read(this.#network).edges();
  }

  get groups(): AddressGroups {
    return this.#index.read(this.#groups);
  }

  /** All Services, including those of other types and classes, whose changes make no derived table recompute. */
  get services(): ReadonlyMap<string, ServiceRecord> {
    return this.#index.read(this.#services);
  }

  /** The same Services, for a derived value that must follow the changes of all of them. */
  get followedServices(): ReadonlyMap<string, ServiceRecord> {
    return this.#othersIndex.read(this.services);
  }

  /** The Services of each status, in the order in which they got it. */
  get byStatus(): Readonly<Record<ServiceStatus, ReadonlySet<ServiceRecord>>> {
    return this.#index.read(this.#byStatus);
  }

  /** All Services. This list follows changes with a delay, so that a check of all Services runs once for many changes. */
  get settledServices(): SettledServices {
    const settled = this.#settled.get();
    const decisions = settled.decisions ?? [...this.#allocations.decisions()];
    const views =
      settled.views ?? decisions.map(({ service }) => this.#allocations.view(service) as ServiceView);
    const unmet = settled.unmet ?? decisions.map(({ service }) => this.#allocations.unmetSettings(service));
    return Object.assign(settled, { decisions, views, unmet });
  }

  latest<Type extends LatestEvent["type"]>(type: Type): Extract<ClusterEvent, { type: Type }> | undefined {
    return this.#latest.get(type) as Extract<ClusterEvent, { type: Type }> | undefined;
  }

  get contact(): ApiStatus {
    const event = this.latest("contact");
    assert(event, "the constructor has stored the first contact");
    return event.contact;
  }

  /** The configuration is undefined until every kind of object has been listed. */
  get configuration(): ValidatedConfiguration | undefined {
    return this.#configuration.get();
  }

  get config(): Config {
    return this.configuration?.config ?? noConfig;
  }

  /** Whether a grace period that began at `since` is over. In a snapshot it always is. */
  hasLasted(since: Instant, durationMs: number): boolean {
    return this.options.isSnapshot === true || this.isPast(since + durationMs);
  }

  /** A derived table must read the time in this way, so that it is recomputed when the answer changes. */
  isPast(at: WallMs): boolean {
    return this.#moments.isPast(at);
  }

  /** When to apply a `tick`. */
  nextDeadline(): SteadyMs {
    // A sum of fractions may round down, and the tick would come too early.
    const agedAt = (this.endpointHistory.next ?? Infinity) + 1;
    const ownAt = Math.min(agedAt, this.#settleAt, ...this.#ticks);
    return Math.min(this.allocations.nextDeadline(), this.#network.nextDeadline(), ownAt);
  }

  apply(event: ClusterEvent, now: Moment): StateChanges {
    this.now = now;
    this.#moments.advance(now.wallMs);
    this.#shiftTimes(this.#wallOffset.follow(now));
    if (this.allocations.nextDeadline() <= now.steadyMs) this.#index.changed();
    for (const at of this.#ticks) if (at <= now.steadyMs) this.#ticks.delete(at);
    const due = this.allocations.tick(now.steadyMs);
    const {
      decisions = none,
      services = none,
      areFactsChanged = false,
      isOverwritten = false,
    } = allocationEvents.has(event.type) ? this.#store(event) : this.#storeOptional(() => this.#store(event));
    const decided = [...due, ...decisions, ...this.#followNetwork()];
    const isSettled = event.type === "role" || event.type === "ownFailures" || this.#settleAt <= now.steadyMs;
    if (isSettled || areFactsChanged) this.#settled.set({});
    if (isSettled) this.#settleAt = Infinity;
    else if (
      areFactsChanged ||
      decided.length > 0 ||
      (event.type !== "endpoints" && event.type !== "speakerState")
    ) {
      const at = now.steadyMs + (areFactsChanged ? settleMs.facts : settleMs.others);
      this.#settleAt = Math.min(this.#settleAt, at);
    }
    const { services: aged = none } = this.#storeOptional(() => ({ services: [...this.#agedEndpoints()] }));
    const losing = this.#allocations.allocator.record.memory.takeChangedLosses();
    const changed = new Set<string>();
    for (const service of [...services, ...aged, ...losing, ...decided.map(({ service }) => service)])
      this.skipped.attempt("record", service, () => this.#update(service, changed));
    return { event, decisions: decided, services: changed, areFactsChanged, isOverwritten, isSettled };
  }

  /** A copy in which a leader has started and the events have happened. This state is not changed. */
  after(...events: readonly ClusterEvent[]): ClusterState {
    const copy = new ClusterState(this.options, this.now, this);
    for (const event of [...this.#asEvents(), { type: "role", role: "leader" } as const, ...events])
      copy.apply(event, this.now);
    return copy;
  }

  /** When the wall clock has been set, the times that this state has taken from it keep their ages, so no grace period stops or ends. */
  #shiftTimes(byMs: number): void {
    if (byMs === 0) return;
    for (const record of this.#services.values())
      for (const field of recordTimes) if (record[field] !== undefined) record[field] += byMs;
    for (const service of [...this.ownServices.keys()]) this.ownServices.touch(service);
    for (const [address, since] of [...this.contested]) this.contested.put(address, since + byMs);
    for (const [node, verdict] of [...this.nodeVerdicts])
      this.nodeVerdicts.put(node, { ...verdict, since: verdict.since + byMs });
    this.speakers.shift(byMs);
    this.#index.changed();
  }

  /** An exception may leave the indexes of the reports half updated, so they are emptied. Allocations are not affected. */
  #storeOptional(store: () => Stored): Stored {
    const { onReportsDropped } = this.options;
    try {
      return store();
    } catch (error) {
      // A prediction shares these indexes with the real state.
      if (!onReportsDropped || this.basis) throw error;
      this.speakers.dropReports();
      this.endpointHistory.clear();
      this.nodeVerdicts.replace(new Map());
      this.contested.replace(new Map());
      onReportsDropped(error);
      return { services: [...this.ownServices.keys()], areFactsChanged: true };
    }
  }

  /** Nothing is decided before the first role, so the nodes' first list costs one update and not one for each node. */
  #followNetwork(): Decision[] {
    if (!this.basis) this.#network.tick(this.now.steadyMs);
    const isOutdated = this.#networkRevision !== this.#network.revision;
    return isOutdated && this.#allocations.phase !== "adopting" ? this.#setNetwork() : [];
  }

  #setNetwork(): Decision[] {
    this.#networkRevision = this.#network.revision;
    this.#index.changed();
    return this.#allocations.setNetwork(this.#network.addresses(this.config));
  }

  /** Endpoints that were listed at the start count as old, as for a speaker. */
  #agedEndpoints(): Iterable<string> {
    const { basis, allocations, endpointHistory, now } = this;
    if (basis || allocations.phase === "adopting") return none;
    return endpointHistory.tick(
      now,
      (service) => allocations.view(service)?.externalTrafficPolicy !== "Cluster",
    );
  }

  *#asEvents(): Iterable<ClusterEvent> {
    const { configuration, allocations } = this;
    if (configuration) yield { type: "configuration", configuration };
    for (const [name, labels] of this.namespaces) yield { type: "namespace", name, labels };
    for (const [name, view] of this.nodes) yield { type: "node", name, view };
    for (const [pool, findings] of this.storedFindings) yield { type: "storedFindings", pool, findings };
    for (const { key: service, endpoints, endpointsReady: ready, ports } of this.services.values()) {
      yield { type: "endpoints", service, endpoints, ready, ports };
      if (allocations.view(service)) yield { type: "service", service, view: allocations.view(service) };
    }
  }

  #store(event: ClusterEvent): Stored {
    const { allocations } = this;
    switch (event.type) {
      case "service":
        return this.#storeService(event.service, event.view);
      case "endpoints":
        this.skipped.attempt("endpoints", event.service, () => this.#storeEndpoints(event));
        return { services: [event.service] };
      case "endpointAges":
        this.endpointHistory.restore(event.ages, this.now);
        return { areFactsChanged: true };
      case "node":
        if (!event.view && !this.basis) this.workingSessions.forget(event.name);
        if (!this.basis) this.#network.setNode(event.name, event.view, this.now.steadyMs);
        return { areFactsChanged: this.nodes.put(event.name, event.view) };
      case "namespace":
        this.namespaces.put(event.name, event.labels);
        return { decisions: allocations.setNamespace(event.name, event.labels) };
      case "configuration": {
        const { config, heldPools, lostPools } = event.configuration;
        this.#configuration.set(event.configuration);
        this.#index.changed();
        if (!this.basis) this.endpointHistory.setDelays(endpointDelays(config));
        const decisions = [
          ...this.#setNetwork(),
          ...allocations.setPools(config.pools, heldPools, lostPools),
        ];
        return { decisions, areFactsChanged: true };
      }
      case "addressRecord":
        this.#index.changed();
        return { decisions: allocations.remember(event.entries) };
      case "storedFindings":
        this.storedFindings.put(event.pool, event.findings.length > 0 ? event.findings : undefined);
        return {};
      case "role":
        this.otherWriters.replace(new Map());
        this.#latest.put("apiAddress", undefined);
        this.#latest.put("helmValues", undefined);
        if (event.role === "leader") this.#latest.put("leaderFailures", undefined);
        this.#setNetwork();
        return {
          decisions: event.role === "leader" ? allocations.startAllocating() : allocations.becomeStandby(),
        };
      case "otherWriter":
        this.otherWriters.put(event.service, event.why);
        return { services: [event.service] };
      case "safeMode":
        if (event.since !== undefined)
          this.#tickAfter(Math.max(0, event.since + graceMs.safeMode - this.now.wallMs));
        this.#latest.put(event.type, event);
        return { areFactsChanged: true };
      case "ownFailures":
        this.#latest.put(event.type, event);
        return { areFactsChanged: true };
      case "settingNotReadyStopped":
        this.#latest.put("settingNotReady", undefined);
        this.#latest.put("livingKubelets", undefined);
        return {};
      case "nodeFailure":
        this.failedNodes.add(event.node);
        for (const record of this.services.values())
          record.endpoints = record.endpoints.filter(({ nodeName }) => nodeName !== event.node);
        return { areFactsChanged: true };
      case "starting":
        for (const [service, at] of event.services) this.#record(service).startsAt ??= at;
        return { services: event.services.map(([service]) => service) };
      case "podLosses":
        for (const [service, loss] of event.services) this.#record(service).podLoss = loss;
        return { services: event.services.map(([service]) => service) };
      case "overdue":
        return this.#storeOverdue(event.services.flatMap((service) => this.services.get(service) ?? []));
      case "tick": {
        const waiting = [...this.byStatus.unannounced, ...this.byStatus.partial];
        return this.#storeOverdue(
          waiting.filter(({ since, isOverdue }) => !isOverdue && this.now.wallMs - since >= graceMs.passing),
        );
      }
      case "speakerPod":
      case "speakerState":
      case "speakerRefused":
      case "speakerSilent":
        return this.#storeReport(event);
      default:
        this.#latest.put(event.type, event);
        for (const pod of event.type === "ownPods" ? event.controllers : none) this.#tickAfterKill(pod);
        return {};
    }
  }

  #storeEndpoints({
    service,
    endpoints,
    ready,
    address,
    pods,
    ports,
  }: Extract<ClusterEvent, { type: "endpoints" }>): void {
    const record = this.#record(service);
    if (!this.basis && this.allocations.phase !== "adopting")
      this.endpointHistory.changed(service, record.endpoints, endpoints);
    if (ready === 0 && record.endpointsReady > 0) record.lastNodes = [...servingNodes(record.endpoints)];
    else if (ready > 0 && record.lastNodes) record.lastNodes = undefined;
    if (!this.basis && !isEqual([record.endpointsReady, record.pods], [ready, pods]))
      this.knownFailures.forget(service);
    const podLoss = podLossAfter(record, endpoints, this.now.wallMs);
    Object.assign(record, { endpoints, endpointsReady: ready, address, pods, ports, podLoss });
  }

  #storeOverdue(records: readonly ServiceRecord[]): Stored {
    for (const record of records) record.isOverdue = true;
    return { services: records.map(({ key }) => key) };
  }

  #storeService(service: string, view: ServiceView | undefined): Stored {
    const { allocations } = this;
    const services = [service];
    const previous = allocations.view(service);
    if (view?.deletedAtMs !== undefined && previous?.deletedAtMs === undefined)
      this.#tickAfter(graceMs.deletion);
    if (view && !this.basis) this.#followSpec(service, previous, view);
    // The addresses of any Service count as used in their pool.
    const usedBy = (each: ServiceView | undefined): unknown => [each?.ingress ?? none, each?.externalIPs];
    if (!isEqual(usedBy(view), usedBy(previous))) this.#index.changed();
    if (!view) {
      this.otherWriters.put(service, undefined);
      this.skipped.clear(allocationStep, service);
      return { services, decisions: allocations.remove(service) };
    }
    const wasAsDecided = allocations.decision(service)?.needsWrite === false;
    const decisions = allocations.upsert(view, service);
    const skipped = allocations.skipped(service);
    if (skipped) {
      this.skipped.add(allocationStep, service, skipped.error);
      return { services, decisions };
    }
    this.skipped.clear(allocationStep, service);
    // When the type changes, the API server itself clears the status.
    const isEdit =
      previous?.type === view.type &&
      (view.hasIrregularIngress ||
        !isEqual(view.ingress, previous.ingress) ||
        view.annotations[poolAnnotation] !== previous.annotations[poolAnnotation]);
    return {
      services,
      decisions,
      isOverwritten: wasAsDecided && isEdit && allocations.decision(service)?.needsWrite,
    };
  }

  #followSpec(service: string, previous: ServiceView | undefined, view: ServiceView): void {
    const isOfOtherClass = (view.loadBalancerClass ?? "") !== this.options.loadBalancerClass;
    if (!previous && isOfOtherClass && view.type === "LoadBalancer") this.#tickAfter(graceMs.otherClass);
    // After a gap in the watch, a Service that was deleted and created again looks like a change.
    if (previous && previous.uid !== view.uid)
      Object.assign(this.#record(service), { ownSince: this.now.wallMs, startsAt: view.creationTimestampMs });
    const isSelectorChanged = previous && !isEqual(previous.selector, view.selector);
    if (isSelectorChanged || !previous) this.#record(service).podLoss = undefined;
    if (isSelectorChanged) this.#record(service).selectorChangedAt = this.now.wallMs;
    if (isSelectorChanged || !isEqual(previous?.ports, view.ports)) this.knownFailures.forget(service);
  }

  #storeReport(event: ReportEvent): Stored {
    const { speakers, contested, now } = this;
    const known = speakers.get(event.pod);
    const { addresses, services, areFactsChanged } = speakers.apply(event, now.wallMs);
    const failing = this.knownFailures.observe(reportOf(known), reportOf(speakers.get(event.pod)));
    if (areFactsChanged) this.#judgeNodes();
    if (event.type === "speakerState") this.#observeSessions(event.state);
    if (event.type === "speakerState" && !this.basis) this.#network.setReport(event.state, now.steadyMs);
    if (!speakers.get(event.pod)?.state) this.#tickAfter(graceMs.speakerStart);
    if (event.type === "speakerPod") this.#tickAfterKill(event.view);
    if (!known) this.#tickAfter(graceMs.firstReport);
    if (!known?.silent && speakers.get(event.pod)?.silent)
      for (const delayMs of [graceMs.speakerStart, graceMs.staleReadiness, graceMs.staleRoutes])
        this.#tickAfter(delayMs);
    for (const since of speakers.get(event.pod)?.egressFaults?.values() ?? none)
      if (since === now.wallMs) this.#tickAfter(graceMs.egress);
    for (const address of addresses) {
      if (speakers.announcers.answeringFor(address).length < 2) contested.put(address, undefined);
      else if (!contested.has(address)) {
        contested.put(address, now.wallMs);
        this.#tickAfter(graceMs.twoAnnouncers);
      }
    }
    const holders = [...addresses].flatMap((address) => [...this.groups.holdersOf(address)]);
    const unknown = known?.refusal && !speakers.get(event.pod)?.refusal ? this.#restartUnannounced() : [];
    return { services: [...services, ...holders, ...unknown, ...failing], areFactsChanged };
  }

  /** A speaker that refused to report may have announced these Services, so that time must not count as an outage. */
  #restartUnannounced(): string[] {
    const records = [...this.byStatus.unannounced];
    for (const record of records) Object.assign(record, { since: this.now.wallMs, isOverdue: false });
    for (const delayMs of [graceMs.unannounced, graceMs.passing]) this.#tickAfter(delayMs);
    return records.map(({ key }) => key);
  }

  #observeSessions({ node, sessions }: SpeakerState): void {
    const view = this.nodes.get(node);
    if (view) this.workingSessions.observe(node, sessions, peersOf(view, this.config.peers));
  }

  /** A snapshot ignores the previous verdicts, because the order in which it reads the reports says nothing about the past. */
  #judgeNodes(): void {
    const { speakers, nodeVerdicts, options, now } = this;
    const withPod = new Set(speakers.all().map(({ node }) => node));
    const before = options.isSnapshot ? new Table<NodeVerdict>() : nodeVerdicts;
    const [reports, refusing] = [speakers.announcers.states(), speakers.refusingNodes()];
    const living = speakers.all().filter(({ node }) => !isDead(nodeVerdicts.get(node)));
    nodeVerdicts.replace(judgeNodes(before, reports, withPod, activeNodes(this).size, now.wallMs, refusing));
    for (const { node, state: last } of living) {
      const verdict = nodeVerdicts.get(node);
      if (!verdict || !isDead(verdict)) continue;
      // After the reset delay, the speakers avoid its Pods for Services with session affinity too.
      if (last?.netAdmin?.resetDelayMs) this.#tickAfter(last.netAdmin.resetDelayMs);
      // Routers keep its routes until their hold timers expire.
      for (const { holdTimeMs = 0 } of last?.sessions ?? none)
        this.#tickAfter(Math.max(0, verdict.since + holdTimeMs - now.wallMs));
    }
  }

  /** Brings the Service's record up to date, and adds all Services that this concerns to `changed`. */
  #update(key: string, changed: Set<string>): void {
    const { groups } = this;
    const record = this.#record(key);
    const decision = this.allocations.announced(key);
    const status = decision && this.#statusOf(decision);
    const addresses = (status && decision?.addresses) ?? none;
    const held = groups.addressesOf(key);
    const areAddressesChanged = !isEqual(held, addresses);
    if (areAddressesChanged && !this.basis) {
      record.addressesSince = this.now.wallMs;
      for (const address of held) if (!addresses.includes(address)) this.speakers.traffic.release(address);
    }
    if (status || record.status || dnsServices.includes(key)) this.#index.changed();
    else this.#othersIndex.changed();
    if (status) this.#followStart(record);
    if (!this.basis) this.knownFailures.review(key, addresses, this.speakers.announcers);
    if (status !== record.status) {
      this.ownServices.put(key, status && record);
      if (record.status) {
        const wasListed = this.#byStatus[record.status].delete(record);
        assert(wasListed, "a Service is listed under its status");
      } else record.ownSince = this.now.wallMs;
      if (status) this.#byStatus[status].add(record);
      Object.assign(record, { status, order: ++this.#statusChanges });
      this.#beginGrace(record);
    }
    for (const service of groups.set(key, addresses)) {
      if (this.ownServices.has(service)) this.ownServices.touch(service);
      changed.add(service);
    }
    if (!status) this.skipped.clearReportSteps(key);
    if (!this.allocations.view(key) && record.endpoints.length === 0) this.#services.delete(key);
  }

  #beginGrace(record: ServiceRecord): void {
    Object.assign(record, { since: this.now.wallMs, isOverdue: false });
    if (record.status === "unannounced" || record.status === "partial")
      for (const delayMs of [graceMs.unannounced, graceMs.passing]) this.#tickAfter(delayMs);
  }

  #followStart(record: ServiceRecord): void {
    const { allocations, options, now } = this;
    const before = record.startsAt;
    // The first lists come in any order, so a Service without endpoints may not have paused.
    const isListed = allocations.phase === "adopting" || (options.isSnapshot === true && before === Infinity);
    const at = nextStart(
      record,
      allocations.view(record.key) as ServiceView,
      isListed || !record.status,
      now.wallMs,
    );
    // Only a controller knows whether a Pod was ready before.
    record.startsAt = options.isSnapshot && at !== Infinity && at !== before ? undefined : at;
    // The Service has stopped starting or pausing, so its announcement is due only from now on.
    if (before !== undefined && at === undefined) this.#beginGrace(record);
    for (const limitMs of at === before ? none : [graceMs.firstPod, startMaxMs]) {
      const leftMs = (record.startsAt ?? Infinity) + limitMs - now.wallMs;
      if (leftMs > 0 && leftMs < Infinity) this.#tickAfter(leftMs);
    }
  }

  #statusOf({ service, addresses, external }: Decision): ServiceStatus | undefined {
    const { type, loadBalancerClass = "" } = this.allocations.view(service) ?? {};
    const isServed =
      type === "LoadBalancer" ? loadBalancerClass === this.options.loadBalancerClass : external;
    if (!isServed) return undefined;
    if (addresses.length === 0) return "pending";
    const { announcers } = this.speakers;
    const isAnnounced =
      announcers.bgpOf(service).length > 0 ||
      addresses.some((one) => announcers.answeringFor(one).length > 0);
    if (!isAnnounced) return "unannounced";
    return announcers.missingOf(service).length > 0 ? "partial" : "announced";
  }

  #record(key: string): ServiceRecord {
    let record = this.services.get(key);
    if (!record) {
      record = { key, endpoints: none, endpointsReady: 0, status: undefined, since: 0, order: 0 };
      this.#services.set(key, record);
    }
    return record;
  }

  #tickAfterKill(pod: OwnPod | undefined): void {
    const end = pod?.container?.lastEnd;
    if (end?.reason === "OOMKilled") this.#tickAfter(Math.max(0, end.at + graceMs.killed - this.now.wallMs));
  }

  #tickAfter(delayMs: number): void {
    this.#ticks.add((Math.floor((this.now.steadyMs + delayMs) / tickStepMs) + 1) * tickStepMs);
  }
}

/** What storing an event has changed directly, before the Services' records are updated. */
type Stored = Partial<Omit<StateChanges, "services"> & { services: readonly string[] }>;
