/*
 * Decides what this node announces: its rank in the layer 2 election of each address, and its BGP routes. The part
 * "elections" feeds this class with changes, and the other parts use it to look up Services and their addresses.
 *
 * A Service is identified by its key, `namespace/name`. Services that share an address form a group, and are decided
 * together. The incumbent of a Service is the node that announced it last.
 *
 * The delivery check tests whether a node delivers a Service's traffic to a Pod.
 */
import type { BgpAnnouncement, RouteChange } from "#core/bgp/routes/mod.ts";
import { announceBgp, NodeRoutes, withoutReplacedRoutes } from "#core/bgp/routes/mod.ts";
import type { AddressGroup, AnnouncedService, NodeFacts } from "#core/cluster/mod.ts";
import {
  AddressGroups,
  AllocatedAddresses,
  allowedExternalIps,
  announcedServiceOf,
  EndpointHistory,
  endpointDelays,
  failureChange,
  isReadyOn,
  isServedOn,
  isTerminatingOn,
  NodeAddresses,
  noConfig,
  nodeChange,
  readyNodes,
  selectsPool,
  withExternalIps,
} from "#core/cluster/mod.ts";
import type { Config } from "#core/config/mod.ts";
import type { EndpointView, ExternalAddresses, ServiceView } from "#core/ipam/mod.ts";
import { Electorate, type Layer2Change, type Layer2Entry } from "#core/l2/election/mod.ts";
import type { AddressText } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { neverSame, type Rows, Table } from "#core/table/mod.ts";
import { type Moment, momentAt, proxyWaitMaxMs, type SteadyMs, type WallMs } from "#core/time/mod.ts";
import { type ProxyCheck, type ProxyCheckResult, ProxyWaits } from "./delivery/proxy_waits.ts";
import { type KnownService, unknownService } from "./known_service.ts";
import { KnownAddresses } from "./layer2/addresses.ts";
import { Layer2Ranks } from "./layer2/ranks.ts";
import { SkippedServices } from "./skipped_services.ts";

/** The usual time for a node with a new endpoint to announce its route, and for the routers to use it. */
const routeDelayMs = 2_000;

/**
 * How long a node with terminating endpoints keeps its route after another node has got a ready one. It cannot see
 * when that node announces, so it assumes the longest wait. The routers switch earlier, because the route is a fallback.
 */
const routeOverlapMs = proxyWaitMaxMs + routeDelayMs;

export interface AnnouncementsOptions {
  /** The name of this node. */
  readonly node: string;
  readonly ignoreExcludeLabel: boolean;
  readonly loadBalancerClass?: string;
  /** Whether the caller runs {@link Announcements.proxyChecks}. Otherwise a new endpoint counts as served at once. */
  readonly checksProxy?: boolean;
}

interface Sources {
  readonly services?: Rows<KnownService>;
  readonly config?: Config;
  readonly nodeFacts?: readonly NodeFacts[];
  /** Whether this node is drained, and withdraws the routes that other nodes announce too. */
  readonly withdrawsRoutes?: boolean;
  /** Whether the caches are complete, so that an endpoint which arrives now is a new one. */
  readonly isSynced?: boolean;
  /** In safe mode, no announcement waits for the service proxy or for ARP probes. */
  readonly isSafeMode?: boolean;
}

/** The result of {@link Announcements.decide}. */
export interface AnnouncementChanges {
  readonly layer2: readonly Layer2Change[];
  readonly routes: readonly RouteChange[];
  /** {@link Announcements.backups} may have changed. */
  readonly areBackupsChanged: boolean;
}

/** The nodes to which a drained node, or one with terminating Pods, leaves a Service. */
interface Succession {
  /** When this node's Pods began to terminate, if they have. */
  readonly since: WallMs | undefined;
  readonly successors: ReadonlySet<string>;
  /** When the next node will have had its endpoint for long enough to be a successor, or Infinity. */
  readonly nextAtMs: SteadyMs;
  /** The nodes that have had a ready endpoint since this node's Pods began to terminate. */
  readonly laterNodes: ReadonlySet<string>;
}

/**
 * The announcements of one node, updated as facts change. {@link follow} finds the affected Services; {@link decide}
 * decides these and returns the changes. A change of one Service costs its address group. A node that fails or returns
 * costs the groups in which this node is first, second or next. A change of the configuration, or of this node, costs
 * one pass over all Services.
 */
export class Announcements {
  /** The records of all addresses. The elections and the layer 2 announcer share one record per address, to save memory. */
  readonly addresses = new KnownAddresses();
  readonly #options: AnnouncementsOptions;
  /** The Services with addresses. A row changes with the decision that follows a change of its Service. */
  readonly decided = new Table<true>(neverSame);
  /**
   * The Services as last read. If a status has addresses that are not announced, `view` omits them, and `stored` has
   * the original.
   */
  readonly #known = new Map<string, KnownService & { readonly stored?: ServiceView }>();
  #source: Rows<KnownService> = new Table();
  #sourceRevision = 0;
  #changed = new Set<string>();
  #config = noConfig;
  readonly #allocated = new AllocatedAddresses();
  #allowedExternalIps: ReadonlyMap<string, ExternalAddresses> = new Map();
  readonly #history = new EndpointHistory();
  /** When nodes with only terminating endpoints got a ready one. They announce their route again only then. */
  readonly #readyAgain = new EndpointHistory(readyNodes);
  readonly #proxyWaits = new ProxyWaits();
  readonly #groups = new AddressGroups();
  readonly #layer2: Layer2Ranks;
  readonly #routes = new NodeRoutes();
  /** The Services with the policy Local that this node leaves to others, because it is drained or its Pods are terminating. */
  readonly #successions = new Map<string, Succession>();
  /** The Services whose Pods use egress. Their routes depend on which nodes have those Pods. */
  readonly #usingEgress = new Set<string>();
  /** The Services that must be decided again. */
  readonly #undecided = new Set<string>();
  /** Addresses that a Service may have given up. */
  readonly #formerAddresses = new Set<string>();
  #nodes: readonly NodeFacts[] = [];
  #nodeAddresses = new NodeAddresses([]);
  #isSynced = false;
  #isSafeMode = false;
  #withdrawsRoutes = false;

  constructor(
    options: AnnouncementsOptions,
    private readonly skipped = new SkippedServices(),
  ) {
    this.#options = options;
    const services = {
      groups: this.#groups,
      skipped,
      announced: (key: string) => this.announced(key),
      incumbentOf: (key: string) => this.incumbentOf(key),
      isWaitingForProxy: (key: string) => this.#isWaitingForProxy(key),
      probesAddresses: () => !this.#isSafeMode,
    };
    this.#layer2 = new Layer2Ranks(options.node, services, this.addresses);
  }

  /** Reads what has changed in the sources that are given. Call it after each change of a Service, because their order matters. */
  follow({
    services = this.#source,
    config,
    nodeFacts,
    withdrawsRoutes = this.#withdrawsRoutes,
    isSynced = this.#isSynced,
    isSafeMode = this.#isSafeMode,
  }: Sources): void {
    this.#isSynced = isSynced;
    this.#source = services;
    const changed = services.changedSince(this.#sourceRevision) ?? [
      ...this.#known.keys(),
      ...services.keys(),
    ];
    this.#sourceRevision = services.revision;
    for (const key of changed) this.#readService(key, services.get(key) ?? unknownService);
    if (config && config !== this.#config) this.#readConfig(config);
    if (nodeFacts && nodeFacts !== this.#nodes) this.#readNodes(nodeFacts);
    if (withdrawsRoutes !== this.#withdrawsRoutes || isSafeMode !== this.#isSafeMode) this.#invalidateAll();
    this.#withdrawsRoutes = withdrawsRoutes;
    this.#isSafeMode = isSafeMode;
  }

  #readConfig(config: Config): void {
    this.#config = config;
    this.#history.setDelays(endpointDelays(config));
    this.#allocated.setPools(config.pools);
    this.#allowedExternalIps = allowedExternalIps(config.pools);
    for (const [key, row] of this.#source)
      if (row.view?.externalIPs || row !== this.#known.get(key)) this.#readService(key, row, true);
    this.#layer2.setAdvertisements(config.l2Advertisements);
    this.#invalidateAll();
  }

  #readNodes(nodes: readonly NodeFacts[]): void {
    const { node, ignoreExcludeLabel } = this.#options;
    const change = nodeChange(this.#nodes, nodes);
    const failures = failureChange(this.#nodes, nodes);
    this.#nodes = nodes;
    // The routes of a node that is drained or fails the delivery check depend on all other nodes.
    const { failsCheck, failingAddresses = [] } = nodes.find(({ name }) => name === node) ?? {};
    if (failsCheck || this.#withdrawsRoutes) this.#invalidateAll();
    for (const address of [...failures, ...failingAddresses])
      for (const service of this.holdersOf(address)) this.#invalidateGroup(service);
    for (const service of this.#usingEgress) this.#undecided.add(service);
    if (change === "any") this.#nodeAddresses = new NodeAddresses(nodes);
    else if (change.length + failures.length === 0) return;
    const isEverything = this.#layer2.setNodes(new Electorate({ nodes, ignoreExcludeLabel }), change);
    for (const service of this.#successions.keys()) this.#undecided.add(service);
    if (isEverything || change === "any" || change.some(({ name }) => name === node)) this.#invalidateAll();
  }

  /** A Service that is skipped counts as deleted. */
  #readService(key: string, row: KnownService, arePoolsNew = false): void {
    this.skipped.attempt([key], () => this.#setKnown(key, row, arePoolsNew));
    if (this.skipped.has(key)) this.#setKnown(key, unknownService, false);
  }

  #setKnown(key: string, row: KnownService, arePoolsNew: boolean): void {
    const before = this.known(key);
    const isViewNew = arePoolsNew || row.view !== (this.#known.get(key)?.stored ?? before.view);
    const view = isViewNew ? this.#announcedView(key, row.view, before.view) : before.view;
    if (row === unknownService) this.#known.delete(key);
    else this.#known.set(key, view === row.view ? row : { ...row, view, stored: row.view });
    if (isViewNew) this.#viewChanged(key, before.view, view);
    if (row.endpoints !== before.endpoints) this.#endpointsChanged(key, before.endpoints, row.endpoints);
    if (row.incumbent !== before.incumbent) {
      if (this.#layer2.dependsOnIncumbents) this.#invalidateGroup(key);
    } else if (!isPending(before.view) || !isPending(view)) this.#changed.add(key);
  }

  /**
   * Returns the Service with only the addresses that may be announced: those that the controller has allocated, and the
   * external IPs that a pool allows. Only Services of the type LoadBalancer have a class.
   */
  #announcedView(
    key: string,
    stored: ServiceView | undefined,
    before: ServiceView | undefined,
  ): ServiceView | undefined {
    const { loadBalancerClass = "" } = this.#options;
    const isOurs = stored?.type !== "LoadBalancer" || (stored.loadBalancerClass ?? "") === loadBalancerClass;
    const view = this.#allocated.filter(key, isOurs ? stored : undefined, before);
    return view?.externalIPs ? withExternalIps(view, this.#allowedExternalIps.get(key)) : view;
  }

  #viewChanged(key: string, before: ServiceView | undefined, view: ServiceView | undefined): void {
    for (const address of before?.ingress ?? []) this.#formerAddresses.add(address);
    // Endpoints that arrived before the Service started a check, which only the policy Local needs.
    if (!before && view?.externalTrafficPolicy === "Cluster") this.#proxyWaits.drop(key);
    const addresses = view?.type === "LoadBalancer" ? view.ingress : [];
    if (addresses.length === 0 && !before?.ingress.length) return;
    for (const touched of this.#groups.set(key, addresses)) this.#undecided.add(touched);
  }

  #endpointsChanged(key: string, before: readonly EndpointView[], after: readonly EndpointView[]): void {
    this.#history.changed(key, before, after);
    if (before.some(({ isTerminating }) => isTerminating)) this.#readyAgain.changed(key, before, after);
    this.#updateProxyCheck(key, before, after);
    this.#invalidateGroup(key);
  }

  get hasChanged(): boolean {
    return this.#changed.size > 0;
  }

  /** The Services whose object or endpoints have changed since the last call. */
  takeChanged(): ReadonlySet<string> {
    const changed = this.#changed;
    this.#changed = new Set();
    for (const key of changed) this.decided.put(key, this.addressesOf(key).length > 0 || undefined);
    return changed;
  }

  /** Records that some node has announced these addresses of the Service, or all, so the next node needs no ARP probe. */
  wasAnnounced(key: string, addresses?: readonly string[]): void {
    for (const address of this.#groups.addressesOf(key)) {
      if (addresses && !addresses.includes(address)) continue;
      const known = this.addresses.of(address);
      known.wasAnnounced = true;
      // As the address's backup node, this node would have sent ARP probes for it.
      if (known.entry?.rank === "second" && known.entry.needsProbe) this.#invalidateGroup(key);
    }
  }

  /** The Services with addresses. */
  services(): IterableIterator<string> {
    return this.#groups.services();
  }

  get serviceCount(): number {
    return this.#groups.serviceCount;
  }

  addressesOf(key: string): readonly AddressText[] {
    return this.#groups.addressesOf(key);
  }

  groupOf(key: string): AddressGroup | undefined {
    return this.#groups.groupOf(key);
  }

  /** Returns the Services that use the address. */
  holdersOf(address: string): ReadonlySet<string> {
    return this.#groups.holdersOf(address);
  }

  /** Returns what is known about a Service, even if it is not announced. */
  known(key: string): KnownService {
    return this.#known.get(key) ?? unknownService;
  }

  incumbentOf(key: string): string | undefined {
    return this.known(key).incumbent;
  }

  /** Whether the node has somewhere to send new connections to the address. */
  isServedBy(address: string, node: string): boolean {
    return [...this.#groups.holdersOf(address)].every(
      (key) => !this.#mayBeLocal(key) || isServedOn(this.known(key).endpoints, node),
    );
  }

  /** The addresses that the node announced last, and that have no announcer now. */
  *orphansOf(node: string): Generator<string> {
    for (const key of this.#groups.services()) {
      const next = this.incumbentOf(key) === node ? this.announcerOf(key) : undefined;
      if (next && "blocked" in next) yield* this.#groups.addressesOf(key);
    }
  }

  *layer2(): Generator<Layer2Entry> {
    for (const { entry } of this.addresses.values()) if (entry) yield entry;
  }

  /** The nodes that take over from this one, those with the most addresses first, at most 32. */
  backups(): string[] {
    return this.#layer2.backups();
  }

  /**
   * Returns the layer 2 announcer of a Service, or why there is none. The result is undefined for a Service without an
   * address. It costs a pass over the nodes, so do not call it for all Services.
   */
  announcerOf(key: string): { readonly node: string } | { readonly blocked: Reason } | undefined {
    const { winner, blocked } = this.#layer2.electionOf(key) ?? {};
    return winner === undefined ? blocked && { blocked } : { node: winner };
  }

  /** The node that announces the address at layer 2 while this one is missing. */
  backupOf(address: string): string | undefined {
    const [holder = ""] = this.holdersOf(address);
    return this.#layer2.electionOf(holder, address)?.winnerWithout(this.#options.node);
  }

  /**
   * Returns the nodes to which the network sends the packets for an address of the Service. It costs a pass over the
   * nodes.
   */
  receiversOf(key: string, address: string): string[] {
    const routing = this.#nodes.filter((node) => node.hasSpeaker && this.isRoutedBy(key, node));
    return [this.#layer2.electionOf(key, address)?.winner ?? [], routing.map(({ name }) => name)].flat();
  }

  isRoutedBy(key: string, node: NodeFacts): boolean {
    const ads = this.#config.bgpAdvertisements;
    const service = ads.length > 0 && this.announced(key);
    return (
      !!service &&
      announceBgp(service, ads, node, this.#options.ignoreExcludeLabel, this.#nodes).routes.length > 0
    );
  }

  /** Whether this node may announce the Service, at layer 2 or over BGP. It costs a pass over the nodes. */
  isCandidate(key: string): boolean {
    const { node: name, ignoreExcludeLabel } = this.#options;
    const [service, node] = [this.announced(key), this.#nodes.find((each) => each.name === name)];
    if (!service || !node || this.#isWaitingForProxy(key)) return false;
    if (announceBgp(service, this.#config.bgpAdvertisements, node, ignoreExcludeLabel).routes.length > 0)
      return true;
    return this.#layer2.electionOf(key)?.precedes(name, undefined) ?? false;
  }

  /**
   * Returns the checks of whether this node's service proxy already serves a new local endpoint. The caller repeats
   * them until {@link proxyChecked} or a time limit ends them.
   */
  proxyChecks(): ProxyCheck[] {
    return [...this.#proxyWaits.services()].flatMap((service) => {
      const { healthCheckNodePort, ingress = [], ports = [] } = this.known(service).view ?? {};
      const [address] = ingress;
      if (address === undefined || !this.#isWaitingForProxy(service)) return [];
      const port = ports.find(({ protocol }) => protocol === "TCP")?.port;
      return [{ service, address, healthCheckNodePort, port }];
    });
  }

  proxyChecked(service: string, result: ProxyCheckResult): void {
    const waits = result === "serves" && this.addressesOf(service).length > 1 && this.#hasOlderNode(service);
    if (this.#proxyWaits.checked(service, waits ? "serves-one-family" : result))
      this.#invalidateGroup(service);
  }

  /**
   * Whether another node has served the Service for a while, and still does. Clients then lose nothing while this one
   * waits.
   */
  #hasOlderNode(key: string): boolean {
    const since = this.#history.of(key);
    const oldAtMs = (since?.get(this.#options.node) ?? Infinity) - routeDelayMs;
    return readyNodes(this.known(key).endpoints)
      .values()
      .some((node) => node !== this.#options.node && (since?.get(node) ?? -Infinity) <= oldAtMs);
  }

  get hasUndecided(): boolean {
    return this.#undecided.size > 0;
  }

  /** When to decide again without another change. */
  nextDeadline(): SteadyMs {
    return Math.min(
      this.#layer2.nextDeadline(),
      this.#history.next ?? Infinity,
      this.#proxyWaits.next,
      this.#routes.nextBatchAtMs ?? Infinity,
      ...this.#successions.values().map(({ nextAtMs }) => nextAtMs),
    );
  }

  decide(now: Moment): AnnouncementChanges {
    for (const service of this.#history.tick(now, this.#mayBeLocal)) this.#invalidateGroup(service);
    for (const service of this.#readyAgain.tick(now)) this.#undecided.add(service);
    for (const service of this.#proxyWaits.tick(now.steadyMs)) this.#invalidateGroup(service);
    for (const [service, { nextAtMs }] of this.#successions)
      if (nextAtMs <= now.steadyMs) this.#undecided.add(service);
    const { isEverything, touched } = this.#layer2.tick(now);
    if (isEverything) this.#invalidateAll();
    const node = this.#nodes.find(({ name }) => name === this.#options.node);
    const routes: RouteChange[] = [];
    const isBgpInUse =
      this.#config.bgpAdvertisements.length > 0 || !this.#routes.isEmpty || this.#successions.size > 0;
    for (const key of isBgpInUse ? this.#undecided : []) {
      const announcement = this.skipped.attempt([key], () => this.#bgp(key, node, now)) ?? { routes: [] };
      const change = this.#routes.set(key, announcement, now.steadyMs);
      if (change) routes.push(change);
    }
    for (const change of this.#routes.takeBatch(now.steadyMs)) routes.push(change);
    for (const key of touched) this.#undecided.add(key);
    const layer2 = this.#layer2.decide(this.#undecided, this.#formerAddresses);
    this.#undecided.clear();
    this.#formerAddresses.clear();
    this.#dropSkipped();
    return { ...layer2, routes };
  }

  /** Forgets the Services that have caused an exception, so that the next decision withdraws their addresses. */
  #dropSkipped(): void {
    for (const key of this.skipped.keys()) {
      this.#successions.delete(key);
      if (this.#known.has(key)) this.#setKnown(key, unknownService, false);
    }
  }

  #bgp(key: string, node: NodeFacts | undefined, now: Moment): BgpAnnouncement {
    const previous = this.#successions.get(key);
    this.#successions.delete(key);
    const service = this.announced(key);
    if (service?.egressNodes) this.#usingEgress.add(key);
    else this.#usingEgress.delete(key);
    if (!service || !node) return { routes: [] };
    if (this.#isWaitingForProxy(key))
      return { routes: [], blocked: reason("announce.serving-unproven", { node: node.name }) };
    const { ignoreExcludeLabel } = this.#options;
    const [config, nodes] = [this.#config, this.#nodes];
    const isLeaving = isTerminatingOn(service, node.name) || (this.#withdrawsRoutes && this.#mayBeLocal(key));
    if (isLeaving) this.#successions.set(key, this.#successionOf(key, service, previous, now));
    const successors = this.#successions.get(key)?.successors;
    const offered = announceBgp(
      service,
      config.bgpAdvertisements,
      node,
      ignoreExcludeLabel,
      nodes,
      successors,
    );
    if (!this.#withdrawsRoutes) return offered;
    return withoutReplacedRoutes(offered, { node, nodes, service, config, ignoreExcludeLabel, successors });
  }

  /**
   * The successors are the nodes whose ready endpoint is old enough for their route to be in use. A node whose Pods
   * began to terminate later than this node's is a successor too, because this node's Pods stop first. A drained node
   * announces its route again only when it sees that this node's Pods terminate, so it becomes a successor a little later.
   */
  #successionOf(
    key: string,
    service: AnnouncedService,
    last: Succession | undefined,
    now: Moment,
  ): Succession {
    const { endpoints, endpointsSince } = service;
    const previous = last?.since === undefined ? undefined : last;
    const ready = readyNodes(endpoints);
    const laterNodes = new Set([...ready, ...(previous?.laterNodes ?? [])]);
    const readySince = this.#readyAgain.of(key);
    const since = isTerminatingOn(service, this.#options.node) ? (previous?.since ?? now.wallMs) : undefined;
    const drained = this.#nodes.filter(({ facts }) => facts?.withdrawsRoutes).map(({ name }) => name);
    const inUseAtMs = (name: string): WallMs => {
      const readyAt = Math.max(endpointsSince?.get(name) ?? -Infinity, readySince?.get(name) ?? -Infinity);
      const announcesAgainAt = since !== undefined && drained.includes(name) ? since : -Infinity;
      return Math.max(readyAt + routeOverlapMs, announcesAgainAt + routeDelayMs);
    };
    const young = [...ready].map(inUseAtMs).filter((atMs) => atMs > now.wallMs);
    const successors = new Set(
      [...laterNodes].filter((name) => !ready.has(name) || inUseAtMs(name) <= now.wallMs),
    );
    return { since, successors, laterNodes, nextAtMs: momentAt(Math.min(...young), now).steadyMs };
  }

  /** Whether a Service has the address, and an L2Advertisement selects its pool. */
  isOfLayer2(address: string): boolean {
    const [holder] = this.#config.l2Advertisements.length > 0 ? this.#groups.holdersOf(address) : [];
    const view = holder === undefined ? undefined : this.known(holder).view;
    const pool = view && this.#allocated.poolOf(view);
    return pool !== undefined && this.#config.l2Advertisements.some((each) => selectsPool(each, pool));
  }

  /** Returns the Service with its pool and endpoints, or undefined if it has no address. */
  announced(key: string): AnnouncedService | undefined {
    const { view, endpoints } = this.known(key);
    if (view?.type !== "LoadBalancer" || view.ingress.length === 0) return undefined;
    const pool = this.#allocated.poolOf(view);
    if (pool === undefined) return undefined;
    return announcedServiceOf(
      key,
      { view, pool, endpoints },
      this.#history,
      this.#nodeAddresses,
      this.#config.pools,
    );
  }

  /** Requires a proxy check for the first endpoint on this node, unless the endpoint existed when the speaker started. */
  #updateProxyCheck(key: string, before: readonly EndpointView[], after: readonly EndpointView[]): void {
    const { node, checksProxy = false } = this.#options;
    if (!checksProxy || this.#isSafeMode || !this.#isSynced || !this.#mayBeLocal(key)) return;
    if (!isServedOn(after, node)) this.#proxyWaits.drop(key);
    else if (!isServedOn(before, node) && isReadyOn(after, node)) this.#proxyWaits.require(key);
  }

  /** Endpoints may arrive before their Service. */
  readonly #mayBeLocal = (key: string): boolean => this.known(key).view?.externalTrafficPolicy !== "Cluster";

  #isWaitingForProxy(key: string): boolean {
    return this.#proxyWaits.isPending(key) && this.known(key).view?.externalTrafficPolicy === "Local";
  }

  #invalidateGroup(key: string): void {
    for (const member of this.#groups.groupOf(key)?.services ?? []) this.#undecided.add(member);
  }

  #invalidateAll(): void {
    for (const key of this.#groups.services()) this.#undecided.add(key);
  }
}

/** Nothing is decided about a Service that has yet to arrive, or to get its address. */
function isPending(view: ServiceView | undefined): boolean {
  return !view || (view.type === "LoadBalancer" && view.ingress.length === 0);
}
