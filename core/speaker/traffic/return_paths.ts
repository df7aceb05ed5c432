/*
 * The part "return-paths" of the speaker, which implements `metallb.io/return-via`. It requests the routes and rules
 * that send replies through a pool's gateways, and checks that those gateways answer ARP or NDP. Without NET_ADMIN, it
 * only reports the interfaces that need a return path.
 */
import type { ReturnGateway, ReturnPathState, SpeakerState } from "#core/cluster/mod.ts";
import { peersOfPool } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { isEmpty, type Routing } from "#core/kernel/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import {
  filteringBridges,
  type ReturnRules,
  returnPaths,
  returnRules,
  strayReplies,
} from "#core/traffic/mod.ts";
import type { KernelArea } from "../events.ts";
import { type Handlers, type Inputs, kernelStatus, optionalPart, type ViewOf, type Yields } from "../part.ts";
import type { ProvidedValues } from "../values.ts";

/** After a start, the previous speaker's rules stay for at most this time while sessions come up. */
const sessionsWaitMs = 30_000;
/** The interval between checks of the gateways. It is longer than the kernel's ARP and NDP retries take. */
const askEveryMs = 5_000;

/** Removes the interface from a link-local address such as `fe80::1%eth1`. */
const withoutZone = (address: string): string => address.replace(/%.*/, "");

const inputs = {
  needs: ["config", "interfaces", "found", "applied", "nodes", "bgp", "services"],
} as const satisfies Inputs;
type ReturnPathsView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "return-paths". core/speaker/part.ts explains parts and their inputs. */
export const returnPathsPart = optionalPart({
  inputs,
  provides: { returnPacketMarks: [] },
  requests: ["kernel", "kernelReads"],
  from: "waiting",
  pauseMs: 100,
  requires: ["kernel"],
  // Replies to clients would be lost without these rules.
  whenStopped: { kernel: "keep" },
  staysInSafeMode: true,
  create: () => new ReturnPaths(),
});

class ReturnPaths {
  kernelReads: readonly KernelArea[] = [];
  isIdle = true;
  #decideAt: SteadyMs = Infinity;
  #state: ReturnPathState | undefined;
  /** These rules have no rule timeout, because replies would be lost without them. */
  kernel: ReturnRules | undefined;
  #waitsUntil: SteadyMs | undefined;
  #askAt: SteadyMs = -Infinity;
  /** The gateways that had no MAC address at the last check. */
  #unresolved = new Set<string>();
  /** The gateways that had no MAC address at the last two checks. */
  #unreachable = new Set<string>();

  readonly handles: Handlers = {
    neighbours: (event) => {
      const unresolved = new Set(event.unresolved.map(({ address }) => address));
      this.#unreachable = unresolved.intersection(this.#unresolved);
      this.#unresolved = unresolved;
      this.#decideAt = -Infinity;
    },
  };

  results(): Pick<ProvidedValues, "returnPacketMarks"> {
    return { returnPacketMarks: this.kernel?.marks ?? [] };
  }

  report(): Partial<SpeakerState> {
    return { returnPath: this.#state };
  }

  nextDeadline(): SteadyMs {
    return this.#decideAt;
  }

  *decide(view: ReturnPathsView): Yields {
    const { interfaces = [], found, settings } = view;
    const isInUse =
      settings.netAdmin !== undefined && (isAnnotated(view) || !this.kernel || !isEmpty(this.kernel));
    this.kernelReads = isInUse ? ["links", "routes"] : interfaces.length > 1 ? ["links"] : [];
    this.isIdle = !isInUse;
    this.#decideAt = Infinity;
    const nodes = [...view.nodes.values()];
    const stray = found.links ? strayReplies({ links: found.links, interfaces, nodes }) : [];
    const bridges = filteringBridges(
      found.links?.routing ?? [],
      interfaces,
      nodes.flatMap(({ internalIPs }) => internalIPs),
    );
    const all = {
      filteringBridges: bridges.length > 0 ? bridges : undefined,
      strayReplies: stray.length > 0 ? stray : undefined,
      strictInterfaces: withoutDefaultRoute(view, found.links?.strict),
      filteringWithoutAddress: withoutDefaultRoute(view, found.links?.filteringWithoutAddress),
      ...(isInUse && this.#plan(view, view.now.steadyMs)),
    };
    const state = Object.values(all).some((value) => value !== undefined) ? all : undefined;
    this.#state = state;
    yield* this.#check(state?.gateways ?? [], view.now.steadyMs);
  }

  #plan(view: ReturnPathsView, now: SteadyMs): Pick<ReturnPathState, "gateways" | "problem"> {
    const numbers = view.settings.netAdmin?.returnNumbers;
    const { links, routes } = view.found;
    if (!links || !routes || !numbers) return {};
    if ("error" in routes) return isAnnotated(view) ? { problem: routes.error } : {};
    if (!this.kernel && this.#awaitsSessions(view, routes.policy, now)) return {};
    const { paths, gateways } = returnPaths(view.config, {
      labels: view.nodes.get(view.settings.nodeName)?.labels ?? {},
      interfaces: links.subnets,
      sessions: view.bgp?.sessions ?? [],
      services: () => [...view.services.values()].flatMap((each) => each.view ?? []),
    });
    const withReachability = gateways.map(
      (each): ReturnGateway =>
        !each.peer && this.#unreachable.has(withoutZone(each.address)) ? { ...each, isSilent: true } : each,
    );
    const reported = withReachability.length > 0 ? withReachability : undefined;
    const wanted = returnRules(paths, links.strict, this.kernel?.policy ?? routes.policy, numbers);
    if ("error" in wanted) return { gateways: reported, problem: wanted.error };
    if (!isEqual(wanted, this.kernel)) this.kernel = wanted;
    return { gateways: reported, problem: kernelStatus(view, this.kernel).error };
  }

  #awaitsSessions({ config, bgp }: ReturnPathsView, found: Routing, now: SteadyMs): boolean {
    this.#waitsUntil ??= now + sessionsWaitMs;
    const peers = config.pools.flatMap(({ name, policy }) =>
      policy?.returnVia === "peer" ? peersOfPool(config, name) : [],
    );
    const sessions = bgp?.sessions.filter(({ peer }) => peers.includes(peer)) ?? [];
    const areUp = sessions.length > 0 && sessions.every(({ state }) => state === "Established");
    if (found.routes.length === 0 || peers.length === 0 || areUp || now >= this.#waitsUntil) return false;
    this.#decideAt = this.#waitsUntil;
    return true;
  }

  /**
   * Asks the kernel to resolve the gateways. BGP peers are left out, because their sessions show that they are
   * reachable.
   */
  *#check(gateways: readonly ReturnGateway[], now: SteadyMs): Yields {
    const hops = gateways.flatMap(({ address, interface: name, peer }) =>
      name === undefined || peer !== undefined ? [] : { address: withoutZone(address), interface: name },
    );
    if (hops.length > 0 && now >= this.#askAt) {
      this.#askAt = now + askEveryMs;
      yield { do: "resolve-neighbours", hops };
    }
    if (hops.length > 0) this.#decideAt = this.#askAt;
  }
}

function isAnnotated({ config }: ReturnPathsView): boolean {
  return config.pools.some(({ policy }) => policy?.returnVia);
}

/** Returns those of the filtering interfaces that have no default route. They drop requests from remote clients. */
function withoutDefaultRoute(
  { interfaces = [], found }: ReturnPathsView,
  filtering: readonly string[] = [],
): string[] | undefined {
  const defaults = found.links?.defaults ?? [];
  const others = interfaces
    .map(({ name }) => name)
    .filter((name) => filtering.includes(name) && !defaults.includes(name));
  return defaults.length > 0 && others.length > 0 ? others : undefined;
}
