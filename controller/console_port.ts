import type { AddressConflict, BgpSessionRow, Move } from "#core/cluster/mod.ts";
import { type ConfigFinding, type ConfigIssue, isIgnored } from "#core/config/mod.ts";
import type { Decision, NodeView, ServiceBook, TraceStep } from "#core/ipam/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type {
  Contact,
  HistoryPage,
  HistoryQuery,
  Layer2Row,
  LeadershipView,
  MembershipSummary,
  Overview,
  Page,
  PeerRoutes,
  PoolDetail,
  PoolSummary,
  ServiceDetail,
  ServicePage,
  ServiceQuery,
  ServiceRow,
  SpeakerDetail,
  SpeakerRow,
  Topic,
} from "#core/report/mod.ts";
import type { ApiContact, Clock, EndpointIndex, Informer, VersionedService } from "#k8s/mod.ts";
import type { ConsolePort } from "#server/ports.ts";
import { attention, whyForeign } from "./attention.ts";
import { ApiWatch } from "./console/api_watch.ts";
import { explain, findingSteps } from "./explain.ts";
import type { Findings } from "./findings.ts";
import type { HistoryRecorder, HistoryStore } from "./history/mod.ts";
import { Layer2Table } from "./layer2_table.ts";
import { membershipOf } from "./membership.ts";
import type { OtherWriters } from "./other_writers.ts";
import { peerRoutes } from "./peer_routes.ts";
import { poolRow, poolRows } from "./pool_rows.ts";
import type { ServiceEvents } from "./service_events.ts";
import { type ServiceState, ServiceTable } from "./service_table.ts";
import type { Speakers, Touched } from "./speakers.ts";
import type { Topics } from "./topics.ts";
import { TroubleWatch } from "./troubles.ts";
import type { World } from "./world.ts";

export interface ConsoleParts {
  book: ServiceBook;
  services: Informer<VersionedService>;
  nodes: Informer<NodeView>;
  endpoints: EndpointIndex;
  events: ServiceEvents;
  otherWriters?: Pick<OtherWriters, "findings" | "stepsOf">;
  speakers: Speakers;
  world: World;
  findings: Findings;
  topics: Topics;
  /** Absent if it does not matter, as in a single reading. */
  contact?: Pick<ApiContact, "cachedSince" | "problem" | "denials">;
  issues(): readonly ConfigIssue[];
  /** The addresses of a pool as its author wrote them. */
  declaredRanges(pool: string): readonly string[] | undefined;
  /** Absent: the leader is not shown. */
  leadership?(): LeadershipView;
  clock: Clock;
  /** The cluster is read once: problems count at once. */
  isSingleReading?: boolean;
}

const overviewMoves = 20;
const noHistory: HistoryPage = {
  ...{ rows: [], total: 0, page: 1, pageSize: 1 },
  kept: { entriesMax: 0, ageMaxMs: 0, isLasting: false },
};

/**
 * {@link ConsolePort} on the controller's memory. After a change is reported, results are computed again on the next
 * request.
 */
export class ConsoleView implements ConsolePort {
  readonly #parts: ConsoleParts;
  readonly #services: ServiceTable;
  readonly #layer2: Layer2Table;
  readonly #troubles: TroubleWatch;
  readonly #findings: Findings;
  #apiWatch: ApiWatch | undefined;
  /** Between two changes all pages show the same result. */
  #overview: Overview | undefined;
  readonly #peerRoutes = new Map<string, PeerRoutes>();
  #history: { store: HistoryStore; recorder: HistoryRecorder } | undefined;

  constructor(parts: ConsoleParts) {
    this.#parts = parts;
    const { book, services, endpoints, speakers, world } = parts;
    this.#services = new ServiceTable({
      view: (key) => services.get(key),
      decision: (key) => book.announced(key),
      endpointsReady: (key) => endpoints.servingCount(key),
      announcers: (decision) => this.#announcers(decision.addresses, [decision.service]),
      isAnnounced: ({ addresses, service }) => speakers.announcers.announces(addresses, service),
      whyUnannounced: (decision) => this.#whyUnannounced(decision),
      missing: (key) => world.missingOf(key),
    });
    this.#layer2 = new Layer2Table({ world, announcers: speakers.announcers, held: () => held(book) });
    this.#findings = parts.findings;
    this.#troubles = new TroubleWatch({
      ...parts,
      findings: () => this.findings(),
      table: this.#services,
      due: () => parts.topics.poke("services", "layer2"),
    });
    parts.topics.subscribe(() => {
      this.#overview = undefined;
      this.#peerRoutes.clear();
    });
  }

  /** A Service, its addresses or its endpoints changed. */
  serviceChanged(service: string, topics: readonly Topic[] = ["services", "pools", "layer2"]): void {
    const { world } = this.#parts;
    this.#layer2.touch(world.addressesOf(service));
    for (const key of world.serviceChanged(service)) this.#touch(key);
    this.#layer2.touch(world.addressesOf(service));
    this.#findings.serviceChanged();
    this.#history?.recorder.serviceChanged(service);
    this.#parts.topics.poke(...topics);
  }

  /** Nodes or the configuration changed. */
  factsChanged(topics: readonly Topic[]): void {
    this.#parts.world.factsChanged();
    this.#troubles.factsChanged();
    this.#layer2.touchAll();
    this.#findings.touch();
    if (topics.includes("configuration")) this.#history?.recorder.configured();
    this.#parts.topics.poke(...topics);
  }

  speakersChanged(topics: readonly Topic[], touched: Touched): void {
    const { world, topics: hub } = this.#parts;
    if (touched.hasOtherNodes) world.factsChanged();
    if (touched.hasOtherNodes || topics.includes("bgp")) this.#troubles.factsChanged();
    if (touched.hasOtherNodes || topics.includes("configuration")) this.#findings.touch();
    for (const address of touched.addresses) {
      this.#troubles.announcementChanged(address);
      world.announcerChanged(address);
      for (const service of world.holdersOf(address)) touched.services.add(service);
    }
    for (const service of touched.services) this.#touch(service);
    this.#layer2.touch(touched.addresses);
    this.#history?.recorder.speakersChanged();
    hub.poke(...topics, ...(touched.services.size > 0 ? (["services", "pools"] as const) : []));
  }

  leadershipChanged(): void {
    this.#parts.topics.poke("services", "configuration", "speakers");
  }

  #touch(service: string): void {
    this.#services.touch(service);
    this.#troubles.serviceChanged(service);
  }

  now(): number {
    return this.#parts.clock.now();
  }

  /** Starts the history: events are recorded from now on. */
  keepHistory(store: HistoryStore, recorder: HistoryRecorder): void {
    this.#history = { store, recorder };
  }

  historyChanged(): void {
    this.#parts.topics.poke("history");
  }

  history(query: HistoryQuery): HistoryPage {
    const { store } = this.#history ?? {};
    return store?.query(query) ?? noHistory;
  }

  recordWriter(kind: string, name: string, username: string): void {
    this.#history?.recorder.recordWriter(kind, name, username);
  }

  /** Checks the API server while a console is open: one that hangs is reported within 3 s. */
  askWhileWatched(ask: () => Promise<unknown>): void {
    const { clock, topics } = this.#parts;
    this.#apiWatch = new ApiWatch({ ask, clock, changed: () => topics.poke("configuration") });
  }

  watched(isWatched: boolean): void {
    this.#apiWatch?.watched(isWatched);
    this.#parts.speakers.watched(isWatched);
  }

  contact(): Contact {
    const cachedSince = this.#parts.contact?.cachedSince ?? this.#apiWatch?.silentSince;
    return { api: this.#troubles.api, ...(cachedSince !== undefined && { cachedSince }) };
  }

  overview(): Overview {
    this.#overview ??= this.#makeOverview();
    return this.#overview;
  }

  #makeOverview(): Overview {
    const { speakers, leadership } = this.#parts;
    const sessions = this.sessions();
    const pools = this.pools();
    return {
      attention: attention(this.#troubles.now(pools, sessions)),
      pools,
      sessions,
      speakers: this.speakers(),
      leaders: this.speakers()
        .filter(({ announcedLayer2 }) => announcedLayer2 > 0)
        .map(({ node, announcedLayer2 }) => ({ node, addresses: announcedLayer2 })),
      moves: speakers.moves(overviewMoves),
      services: this.#troubles.counts(),
      issues: this.issues(),
      findings: this.findings(),
      ...this.contact(),
      ...(leadership && { leadership: leadership() }),
    };
  }

  pools(): PoolSummary[] {
    return poolRows(this.#poolSources()).map((pool) => this.#withForecast(pool));
  }

  pool(name: string): PoolDetail | undefined {
    const pool = poolRow(name, this.#poolSources());
    return pool && this.#withForecast(pool);
  }

  #withForecast<Pool extends PoolSummary>(pool: Pool): Pool {
    const fullAt = this.#history?.recorder.fullAt(pool.name);
    return fullAt === undefined ? pool : { ...pool, fullAt };
  }

  services(query: ServiceQuery): ServicePage {
    return this.#services.query(query);
  }

  async loadEvents(namespace: string, name: string): Promise<void> {
    const key = `${namespace}/${name}`;
    if (this.#services.stateOf(key)) await this.#parts.events.load(key);
  }

  service(namespace: string, name: string): ServiceDetail | undefined {
    const key = `${namespace}/${name}`;
    const { book, events, world, otherWriters } = this.#parts;
    const row = this.#services.row(key);
    const decision = book.announced(key);
    if (!row || !decision) return undefined;
    return {
      ...row,
      ...asksOf(this.#parts.services.get(key)?.annotations),
      trace: [
        ...explain(decision, world),
        ...this.#conflictSteps(decision),
        ...(otherWriters?.stepsOf(key) ?? []),
        ...findingSteps(decision, this.#findings.list(), world.config),
      ],
      events: events.of(key).map(({ at, type, reason, message, source, count }) => ({
        at,
        type,
        reason,
        message,
        source,
        count,
      })),
    };
  }

  layer2(query: { search: string; page: number; pageSize: number }): Page<Layer2Row> {
    return this.#layer2.query(query);
  }

  moves(limit: number): Move[] {
    return this.#parts.speakers.moves(limit);
  }

  sessions(): BgpSessionRow[] {
    return this.#parts.speakers.sessions();
  }

  peerRoutes(peer: string): PeerRoutes {
    const known = this.#peerRoutes.get(peer) ?? peerRoutes(this.#parts.speakers.announcers.states(), peer);
    this.#peerRoutes.set(peer, known);
    return known;
  }

  speakers(): SpeakerRow[] {
    const draining = this.#draining();
    return this.#parts.speakers
      .rows()
      .map((row) => (draining.has(row.node) ? { ...row, isDraining: true } : row));
  }

  speaker(node: string): SpeakerDetail | undefined {
    const detail = this.#parts.speakers.detail(node);
    return detail && this.#draining().has(node) ? { ...detail, isDraining: true } : detail;
  }

  membership(): MembershipSummary {
    const { world, speakers } = this.#parts;
    return membershipOf(world.cluster().nodes, speakers.announcers.states());
  }

  issues(): ConfigIssue[] {
    return [...this.#parts.issues()];
  }

  findings(): ConfigFinding[] {
    const { otherWriters, services } = this.#parts;
    const isShown = ({ name, why }: ConfigFinding): boolean =>
      !isIgnored(why, services.get(name)?.annotations);
    return [...this.#findings.list(), ...(otherWriters?.findings().filter(isShown) ?? [])];
  }

  subscribe(listener: (topic: Topic) => void): () => void {
    return this.#parts.topics.subscribe(listener);
  }

  servicesByState(): Record<ServiceState, number> {
    return this.#services.countsByState();
  }

  /** Creation times of all Services that wait for an address. */
  pendingSince(): number[] {
    return this.#troubles.pending().map(({ at }) => at);
  }

  #draining(): Set<string> {
    const { nodes } = this.#parts.world.cluster();
    return new Set(nodes.filter(({ isDraining }) => isDraining).map(({ name }) => name));
  }

  /** An address that another host uses is not announced until that host releases it. */
  #whyUnannounced(decision: Decision): Reason {
    const held = this.#conflictsOf(decision).find(({ phase }) => phase === "probe");
    return held ? whyForeign(held) : this.#parts.world.whyUnannounced(decision);
  }

  #conflictSteps(decision: Decision): TraceStep[] {
    return this.#conflictsOf(decision).map((conflict) => ({
      stage: "announcer",
      subject: conflict.address,
      verdict: "blocked",
      why: whyForeign(conflict),
    }));
  }

  #conflictsOf({ addresses }: Decision): (AddressConflict & { node: string })[] {
    const { announcers } = this.#parts.speakers;
    return announcers.conflicts().filter(({ address }) => addresses.includes(address));
  }

  #announcers(addresses: readonly string[], services: readonly string[]): ServiceRow["announcers"] {
    const { announcers } = this.#parts.speakers;
    const layer2 = new Set(addresses.flatMap((address) => announcers.answeringFor(address)));
    const bgp = new Set(services.flatMap((service) => [...announcers.bgpOf(service)]));
    return [
      ...[...layer2].sort().map((node) => ({ node, protocol: "layer2" as const })),
      ...[...bgp].sort().map((node) => ({ node, protocol: "bgp" as const })),
    ];
  }

  #poolSources() {
    const { book, world, services, declaredRanges, clock } = this.#parts;
    return {
      allocator: book.allocator,
      world,
      declared: declaredRanges,
      announcersOf: (address: string, holders: readonly string[]) => this.#announcers([address], holders),
      wallOf: (steadyMs: number) => Math.round(clock.now() + steadyMs - clock.steady()),
      portsOf: (key: string) =>
        services.get(key)?.ports.map(({ port, protocol }) => `${port}/${protocol}`) ?? [],
    };
  }
}

/** Both spellings count, as in core/service. */
function asksOf(annotations: Readonly<Record<string, string>> = {}): Pick<ServiceDetail, "asks"> {
  const asked = (name: string) =>
    annotations[`metallb.io/${name}`] ?? annotations[`metallb.universe.tf/${name}`];
  const [pool, addresses] = [asked("address-pool"), asked("loadBalancerIPs")];
  const isReserved = annotations["metallb.io/reserve"] === "true";
  if (!pool && !addresses && !isReserved) return {};
  return {
    asks: { ...(pool && { pool }), ...(addresses && { addresses }), ...(isReserved && { isReserved }) },
  };
}

function* held(book: ServiceBook): Iterable<{ address: string; pool: string }> {
  for (const { service } of book.decisions()) {
    const { addresses = [], pool } = book.announced(service) ?? {};
    if (pool === undefined) continue;
    for (const address of addresses) yield { address, pool };
  }
}
