/*
 * The part "accepted-routes" of the speaker. It installs in the kernel the routes that BGP peers send to this node, as
 * far as `metallb.io/accept-routes` allows them, and reports which routes were installed or refused.
 */
import { type ClusterNetworks, type PeerImport, planRoutes, type RoutePlan } from "#core/bgp/accepted/mod.ts";
import type { AcceptedState, SpeakerState } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { type FoundRoutes, isEmpty, type KernelRoute, type KernelState } from "#core/kernel/mod.ts";
import { formatAddress, formatPrefix, parseAddresses, parsePrefix } from "#core/net/mod.ts";
import { type Reason, reason, reasonText } from "#core/reason/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { KernelArea } from "../events.ts";
import { clusterIpBlocksOf } from "../known_service.ts";
import { type Inputs, kernelStatus, optionalPart, type ViewOf, type Yields } from "../part.ts";

/** The report lists at most this many installed routes for each peer, and as many refused ones. */
const listedMax = 50;

const inputs = {
  needs: ["bgp", "found", "applied", "nodes", "services", "otherBlocks"],
} as const satisfies Inputs;
type AcceptedView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "accepted-routes". core/speaker/part.ts explains parts and their inputs. */
export const acceptedRoutesPart = optionalPart({
  inputs,
  requests: ["kernel", "kernelReads"],
  pauseMs: 100,
  requires: ["kernel"],
  // The node may reach its clients only by these routes.
  whenStopped: { kernel: "keep" },
  staysInSafeMode: true,
  create: () => new AcceptedRoutes(),
});

class AcceptedRoutes {
  kernelReads: readonly KernelArea[] = [];
  #decideAt: SteadyMs = Infinity;
  #states: readonly AcceptedState[] = [];
  kernel: KernelState | undefined;
  #startedAt: SteadyMs | undefined;
  /** The routes of the previous speaker, while the routers have yet to send theirs. */
  #inherited: readonly KernelRoute[] | undefined;
  #planWith: ((peers: readonly PeerImport[]) => RoutePlan) | undefined;
  #peers: readonly PeerImport[] = [];

  get isIdle(): boolean {
    return this.kernelReads.length === 0;
  }

  report(): Partial<SpeakerState> {
    return { accepted: this.#states.length > 0 ? [...this.#states] : undefined };
  }

  nextDeadline(): SteadyMs {
    return this.#decideAt;
  }

  /** Returns the routes that stay after shutdown. Those of peers without graceful restart end with their sessions. */
  leftBehind(): KernelState | undefined {
    return this.#planWith && this.#stateOf(this.#planWith(this.#peers.filter(({ restartMs }) => restartMs)));
  }

  *decide(view: AcceptedView): Yields {
    if (!view.bgp) return;
    const peers = view.bgp.imports ?? [];
    const isInUse = view.settings.netAdmin && (peers.length > 0 || !this.kernel || !isEmpty(this.kernel));
    this.kernelReads = isInUse ? ["routes"] : [];
    this.#decideAt = Infinity;
    const routes = isInUse ? view.found.routes : undefined;
    const plan =
      routes && !("error" in routes) ? this.#plan(peers, routes, view, view.now.steadyMs) : undefined;
    const { isPending, error } = kernelStatus(view, this.kernel);
    // Only what the kernel has been given is reported.
    if (isPending || (isInUse && !routes)) return;
    const problem = routes && "error" in routes ? routes.error : error;
    yield* this.#report(peers.map((peer) => stateOf(peer, plan, this.#whyNot(peer, problem, view))));
  }

  #plan(
    peers: readonly PeerImport[],
    { main, foreign }: FoundRoutes,
    view: AcceptedView,
    now: SteadyMs,
  ): RoutePlan {
    // RFC 4724 §4.1: after our own restart the old routes stay until the routers have sent theirs.
    this.#startedAt ??= now;
    const awaitedMs = Math.max(
      0,
      ...peers.map(({ isComplete, restartMs = 0 }) => (isComplete ? 0 : restartMs)),
    );
    this.#inherited = now < this.#startedAt + awaitedMs ? (this.#inherited ?? main.routes) : [];
    if (this.#inherited.length > 0) this.#decideAt = this.#startedAt + awaitedMs;
    const networks = clusterNetworks(view);
    this.#peers = peers;
    this.#planWith = (some) => planRoutes(some, foreign, networks);
    const plan = this.#planWith(peers);
    if (!isEqual(this.#stateOf(plan), this.kernel)) this.kernel = this.#stateOf(plan);
    return plan;
  }

  #stateOf({ routes }: RoutePlan): KernelState {
    const byPrefix = new Map([...(this.#inherited ?? []), ...routes].map((route) => [route.prefix, route]));
    return { main: { routes: [...byPrefix.values()], rules: [] } };
  }

  #whyNot(
    { peer, isOverLimit, limit }: PeerImport,
    problem: string | undefined,
    view: AcceptedView,
  ): Reason | undefined {
    if (!view.settings.netAdmin) return reason("accept.no-right", { peer });
    if (problem !== undefined) return reason("accept.failed", { peer, problem });
    return isOverLimit ? reason("accept.limit", { peer, limit }) : undefined;
  }

  *#report(states: AcceptedState[]): Yields {
    if (isEqual(states, this.#states)) return;
    for (const { peer, problem: why } of states)
      if (why && why.code !== this.#states.find((state) => state.peer === peer)?.problem?.code)
        yield* [
          { do: "log", level: "warn", message: reasonText(why), fields: { protocol: "bgp", peer } },
          { do: "report-routes-refused", peer, why },
        ];
    this.#states = states;
  }
}

function clusterNetworks(view: AcceptedView): ClusterNetworks {
  return {
    pods: [...view.nodes.values()].flatMap(({ podCIDRs = [] }) =>
      podCIDRs.flatMap((text) => parsePrefix(text) ?? []),
    ),
    clusterIps: parseAddresses(clusterIpBlocksOf(view)),
  };
}

function stateOf(peer: PeerImport, plan: RoutePlan | undefined, problem: Reason | undefined): AcceptedState {
  const results = plan?.results.get(peer.peer) ?? [];
  const installed = problem?.code === "accept.failed" ? [] : results.filter(({ why }) => !why);
  const refused = [
    ...results.flatMap(({ route: { prefix }, why }) => (why ? { prefix, why } : [])),
    ...peer.refused,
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
