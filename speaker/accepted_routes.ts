/** Keeps the node's routing table in line with the routes that its BGPPeers may give it (`metallb.io/accept-routes`). */
import {
  type ClusterNetworks,
  type KernelRoutes,
  parseKernelRoutes,
  planRoutes,
  type RoutePlan,
  routeCommands,
} from "#core/bgp/accepted/mod.ts";
import { type AcceptedState, isEqual } from "#core/cluster/mod.ts";
import { formatAddress, formatPrefix, parseAddress, parsePrefix } from "#core/net/mod.ts";
import { type Reason, reason, reasonText } from "#core/reason/mod.ts";
import { listIp, runIp } from "#io/mod.ts";
import { type PeerImport, restartTimeSeconds } from "./bgp/mod.ts";
import type { Connection } from "./options.ts";
import { type KernelPart, Reconciler } from "./traffic/mod.ts";

/** The UPDATEs of this time become one change of the table. */
const pauseMs = 100;
/** For each peer, of the installed routes and of the refused ones. */
const listedMax = 50;

/** A failure of `ip` never stops the speaker: it is reported, and tried again. */
export class AcceptedRoutes implements KernelPart {
  readonly #connection: Connection;
  readonly #startedAt: number;
  readonly #reconciler: Reconciler;
  #isStopping = false;
  #peers: readonly PeerImport[] = [];
  /** Of the routes in `#peers` at the last plan. */
  #revision: string | undefined;
  /** Until the table is read, it may hold routes of the previous speaker. */
  #mayOwnRoutes: boolean;
  #inherited: ReadonlySet<string> | undefined;
  #states: AcceptedState[] = [];

  constructor(connection: Connection) {
    this.#connection = connection;
    this.#startedAt = connection.clock.steady();
    this.#mayOwnRoutes = this.#hasRight;
    this.#reconciler = new Reconciler(this, connection.clock, pauseMs);
  }

  /** Call it once the configuration is known, and whenever a session has changed. */
  set(peers: readonly PeerImport[]): void {
    if (this.#isStopping) return;
    this.#peers = peers;
    if (this.isInUse && revisionOf(peers) !== this.#revision) this.#reconciler.changed();
  }

  state(): AcceptedState[] | undefined {
    return this.#states.length > 0 ? this.#states : undefined;
  }

  /** The routes of peers without graceful restart end with their sessions. */
  async stop(sessionsEnded: Promise<unknown>, isUninstalled: () => Promise<boolean>): Promise<void> {
    this.#isStopping = true;
    await Promise.all([this.#reconciler.stop(isUninstalled), sessionsEnded]);
    if (this.#hasRoutes) await this.reconcile();
  }

  get isInUse(): boolean {
    return this.#peers.length > 0 || this.#mayOwnRoutes || this.#states.length > 0;
  }

  get isKept(): boolean {
    return this.#hasRoutes && this.#peers.some(({ isGraceful }) => isGraceful);
  }

  /** {@link stop} removes them once the sessions have ended. */
  async remove(): Promise<void> {
    this.#peers = [];
  }

  /** Before the first plan, the routes are still those of the previous speaker. */
  get #hasRoutes(): boolean {
    return this.#revision !== undefined && this.#mayOwnRoutes && this.#hasRight;
  }

  get #protocol(): number {
    return this.#connection.options.routeProtocol ?? 109;
  }

  get #hasRight(): boolean {
    return this.#connection.options.keepConnectionsMs !== undefined;
  }

  async reconcile(): Promise<void> {
    const peers = this.#peers;
    for (const peer of peers) peer.tick();
    this.#revision = revisionOf(peers);
    let plan: RoutePlan | undefined;
    let problem: string | undefined;
    try {
      const kernel = this.#hasRight ? await this.#read() : undefined;
      const offers = peers.map((peer) => ({ ...peer, routes: peer.received.routes.values() }));
      plan = kernel && planRoutes(offers, kernel.foreign, this.#clusterNetworks());
      if (kernel && plan) await this.#install(kernel, plan);
    } catch (error) {
      problem = error instanceof Error ? error.message : `${error}`;
      // Without a peer that needs it, a missing `ip` is nobody's problem.
      this.#mayOwnRoutes = peers.length > 0;
    }
    this.#report(peers.map((peer) => stateOf(peer, plan, this.#whyNot(peer, problem))));
  }

  async #read(): Promise<KernelRoutes> {
    const [ipv4, ipv6] = [await listIp("-4", "route", "show"), await listIp("-6", "route", "show")];
    return parseKernelRoutes({ ipv4, ipv6 }, this.#protocol);
  }

  /** RFC 4724 §4.1: after our own restart the old routes stay until the routers have sent theirs. */
  async #install({ own }: KernelRoutes, plan: RoutePlan): Promise<void> {
    const { clock } = this.#connection;
    const isAwaited = this.#peers.some(({ isGraceful, received }) => isGraceful && !received.isComplete);
    const isRestarting = isAwaited && clock.steady() - this.#startedAt < restartTimeSeconds * 1_000;
    const inherited = isRestarting ? (this.#inherited ?? new Set(own.keys())) : new Set<string>();
    this.#inherited = inherited;
    const wanted = new Map([...[...own].filter(([prefix]) => inherited.has(prefix)), ...plan.routes]);
    const commands = routeCommands(own, wanted, this.#protocol);
    if (commands !== "") await runIp(commands);
    this.#mayOwnRoutes = wanted.size > 0;
  }

  #clusterNetworks(): ClusterNetworks {
    const { nodes, services } = this.#connection.cluster;
    if (this.#peers.length === 0) return { pods: [], clusterIps: [] };
    const texts = [
      ...new Set(Array.from(services.values(), ({ clusterIpBlocks }) => clusterIpBlocks)),
    ].flatMap((blocks) => blocks ?? []);
    return {
      pods: [...nodes.values()].flatMap(({ podCIDRs = [] }) =>
        podCIDRs.flatMap((text) => parsePrefix(text) ?? []),
      ),
      clusterIps: texts.flatMap((text) => parseAddress(text) ?? []),
    };
  }

  #whyNot({ peer, received }: PeerImport, problem: string | undefined): Reason | undefined {
    if (!this.#hasRight) return reason("accept.no-right", { peer });
    if (problem !== undefined) return reason("accept.failed", { peer, problem });
    return received.isOverLimit
      ? reason("accept.limit", { peer, limit: received.import?.limit ?? 0 })
      : undefined;
  }

  #report(states: AcceptedState[]): void {
    if (isEqual(states, this.#states)) return;
    const { cluster, recorder, namespace, log, version } = this.#connection;
    for (const { peer, problem } of states) {
      if (!problem || problem.code === this.#states.find((state) => state.peer === peer)?.problem?.code)
        continue;
      log.warn(reasonText(problem), { protocol: "bgp", peer });
      const { uid } =
        [...cluster.peers.values()].find(({ metadata }) => metadata.name === peer)?.metadata ?? {};
      const object = { apiVersion: "metallb.io/v1beta2", kind: "BGPPeer", namespace, name: peer, uid };
      const event = problem.code === "accept.limit" ? "routeLimitReached" : "routesNotInstalled";
      recorder.record(object, "Warning", event, reasonText(problem));
    }
    this.#states = states;
    version.bump();
  }
}

function revisionOf(peers: readonly PeerImport[]): string {
  return peers
    .map(({ peer, received }) => [peer, received.revision, received.isComplete, received.isOverLimit])
    .join();
}

function stateOf(peer: PeerImport, plan: RoutePlan | undefined, problem: Reason | undefined): AcceptedState {
  const results = plan?.results.get(peer.peer) ?? [];
  const installed = problem?.code === "accept.failed" ? [] : results.filter(({ why }) => !why);
  const refused = [
    ...results.flatMap(({ route: { prefix }, why }) => (why ? { prefix, why } : [])),
    ...peer.received.refused.values(),
  ];
  return {
    peer: peer.peer,
    installed: installed.length,
    problem,
    routes: [
      ...refused.slice(0, listedMax).map(({ prefix, why }) => ({ prefix: formatPrefix(prefix), why })),
      ...installed.slice(0, listedMax).map(({ route: { prefix, path, isStale } }) => ({
        prefix: formatPrefix(prefix),
        nextHop: path.nextHops.map(formatAddress)[0],
        isStale: isStale || undefined,
      })),
    ],
  };
}
