/*
 * The part "accepted-routes" of the speaker. It installs in the kernel the routes that BGP peers send to this node, as
 * far as `metallb.io/accept-routes` allows them, and reports which routes were installed or refused.
 */

import { type ClusterNetworks, type PeerImport, planRoutes, type RoutePlan } from "#core/bgp/accepted/mod.ts";
import type { AcceptedState, SpeakerState } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { type FoundRoutes, isEmpty, type KernelRoute, type KernelState } from "#core/kernel/mod.ts";
import { parseAddresses, parsePrefix } from "#core/net/mod.ts";
import { reasonText } from "#core/reason/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { KernelArea } from "../events.ts";
import { clusterIpBlocksOf } from "../known_service.ts";
import { type Inputs, kernelStatus, optionalPart, type ViewOf, type Yields } from "../part.ts";
import { acceptedStateOf, type Outcome } from "./accepted_report.ts";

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

/** The routes of the previous speaker. They stay until the routers have sent theirs, or the restart time ends (RFC 4724 §4.1). */
class InheritedRoutes {
  routes: readonly KernelRoute[] = [];
  /** When the routes end if a router stays silent. */
  endAt: SteadyMs = Infinity;
  #startedAt: SteadyMs | undefined;

  update(peers: readonly PeerImport[], inKernel: readonly KernelRoute[], now: SteadyMs): void {
    if (this.#startedAt === undefined) this.routes = inKernel;
    this.#startedAt ??= now;
    const awaitedMs = peers.map(({ isComplete, restartMs = 0 }) => (isComplete ? 0 : restartMs));
    const endAt = this.#startedAt + Math.max(0, ...awaitedMs);
    if (now >= endAt) this.routes = [];
    this.endAt = this.routes.length > 0 ? endAt : Infinity;
  }
}

class AcceptedRoutes {
  kernelReads: readonly KernelArea[] = [];
  kernel: KernelState | undefined;
  #decideAt: SteadyMs = Infinity;
  #states: readonly AcceptedState[] = [];
  readonly #inherited = new InheritedRoutes();
  /** The input of the last plan. */
  #planned:
    | { peers: readonly PeerImport[]; foreign: FoundRoutes["foreign"]; networks: ClusterNetworks }
    | undefined;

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
    if (!this.#planned) return undefined;
    const { peers, foreign, networks } = this.#planned;
    const restarting = peers.filter(({ restartMs }) => restartMs);
    return this.#kernelStateOf(planRoutes(restarting, foreign, networks));
  }

  *decide(view: AcceptedView): Yields {
    if (!view.bgp) return;
    const peers = view.bgp.imports ?? [];
    const hasNetAdmin = view.settings.netAdmin !== undefined;
    // A new speaker looks for routes that its predecessor has left, even if no peer wants any.
    const mayHaveRoutes = peers.length > 0 || !this.kernel || !isEmpty(this.kernel);
    this.kernelReads = hasNetAdmin && mayHaveRoutes ? ["routes"] : [];
    this.#decideAt = Infinity;
    const outcome = this.isIdle ? {} : this.#install(peers, view);
    const { isPending, error } = kernelStatus(view, this.kernel);
    // Only what the kernel has been given is reported.
    if (outcome && !isPending)
      yield* this.#report(peers.map((peer) => acceptedStateOf(peer, { hasNetAdmin, error, ...outcome })));
  }

  /** Requests the peers' routes from the kernel. Returns undefined until the kernel's present routes have been read. */
  #install(peers: readonly PeerImport[], view: AcceptedView): Partial<Outcome> | undefined {
    const found = view.found.routes;
    if (!found) return undefined;
    if ("error" in found) return { error: found.error };
    this.#inherited.update(peers, found.main.routes, view.now.steadyMs);
    this.#decideAt = this.#inherited.endAt;
    this.#planned = { peers, foreign: found.foreign, networks: clusterNetworks(view) };
    const plan = planRoutes(peers, found.foreign, this.#planned.networks);
    const wanted = this.#kernelStateOf(plan);
    if (!isEqual(wanted, this.kernel)) this.kernel = wanted;
    return { plan };
  }

  #kernelStateOf({ routes }: RoutePlan): KernelState {
    const byPrefix = new Map([...this.#inherited.routes, ...routes].map((route) => [route.prefix, route]));
    return { main: { routes: [...byPrefix.values()], rules: [] } };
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
