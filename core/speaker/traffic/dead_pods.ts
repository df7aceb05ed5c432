/*
 * The part "dead-pods" of the speaker. While a node is dead and Kubernetes still lists its Pods as ready, this part
 * requests nftables rules that send the requests for our addresses to the other Pods.
 *
 * Large Services must not delay the rules of the others. The first transaction after a death therefore has a limited
 * size, which the namespaces share, and the remaining Services follow when the kernel has applied it.
 */
import { isEqual } from "#core/equal/mod.ts";
import type { ReadyPods } from "#core/ipam/mod.ts";
import type { FlowSelection, KernelState } from "#core/kernel/mod.ts";
import type { Family } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { deadPodTables, type SteeredPorts, selfTestPorts } from "#core/traffic/mod.ts";
import { podCount, podsOn } from "../members/pods.ts";
import { hasNetAdmin, type Inputs, kernelStatus, optionalPart, type ViewOf, type Yields } from "../part.ts";
import type { ProvidedValues } from "../values.ts";
import { beyondFairShare } from "./fair_share.ts";
import { canBeSteered, type ServiceWithPods, steeredPorts } from "./steered_ports.ts";

/**
 * kube-proxy may still choose a Pod for this long after Kubernetes has stopped listing it as ready. It usually needs a second, but
 * it often has no CPU request, so it is the first to starve on a busy node.
 */
const proxyLagMs = 15_000;
/**
 * How long the rules outlast the hold-down. A Pod that the controller sets NotReady leaves the endpoints before its
 * connections are reset, and TCP retransmits after 6 and 13 s.
 */
const resetsMs = 10_000;
/** The pause before rules that the kernel has refused are tested again. */
const retestPauseMs = 60_000;
/** The most ports, Pods and source ranges that the first transaction after a death adds. */
const firstStepSize = 500;

const inputs = {
  needs: [
    "deadNodes",
    "areDeadNodesKnown",
    "netAdmin",
    "isHoldDownOver",
    "holdDownUntilMs",
    "applied",
    "config",
    "phase",
    "readyPods",
    "beyondEndpointLimit",
    "services",
    "decision",
  ],
  consults: ["announcements"],
} as const satisfies Inputs;
type DeadPodsView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "dead-pods". core/speaker/part.ts explains parts and their inputs. */
export const deadPodsPart = optionalPart({
  inputs,
  provides: { deadPods: [], deadPodsError: undefined },
  requests: ["kernel"],
  from: "joining",
  pauseMs: 100,
  isEnabled: hasNetAdmin,
  requires: ["kernel"],
  whenStopped: { kernel: deadPodTables([]) },
  create: () => new DeadPods(),
});

class DeadPods {
  kernel: KernelState | undefined;
  /** Whether the part is turned off, or no node is dead. */
  isIdle = true;
  /** The Pods on dead nodes. `untilMs` is Infinity while Kubernetes lists them as ready. */
  #dead: { service: string; slice: ReadyPods; untilMs: SteadyMs }[] = [];
  /** The ports of each Service with dead Pods, and what they were computed from. */
  #steered = new Map<string, { from: unknown; ports: readonly SteeredPorts[] }>();
  /** The Services that wait for the first transaction, and when they go on if no transaction is under way. */
  #deferred: ReadonlySet<string> = new Set();
  #continueAt: SteadyMs = Infinity;
  #rules: Parameters<typeof deadPodTables> | undefined;
  /** The UDP flows whose conntrack entries were deleted, as `address pod`. */
  #forgotten = new Set<string>();
  /** The IP families whose rules the kernel has accepted, and those that are being tested now. */
  #tested = new Set<Family>();
  #testing = new Set<Family>();
  #failure: { error: string; retryAt: SteadyMs } | undefined;

  results(): Pick<ProvidedValues, "deadPods" | "deadPodsError"> {
    return { deadPods: this.#dead, deadPodsError: this.#failure?.error };
  }

  nextDeadline(): SteadyMs {
    const first = Math.min(this.#continueAt, this.#failure?.retryAt ?? Infinity);
    return this.#dead.reduce((at, { untilMs }) => Math.min(at, untilMs), first);
  }

  *decide(view: DeadPodsView): Yields {
    const { netAdmin, deadNodes, isHoldDownOver } = view;
    // The previous speaker's rules stay until this one knows which nodes are dead.
    if (!this.kernel && !view.areDeadNodesKnown) return;
    const { isPending, error } = kernelStatus(view, this.kernel);
    const isOn = view.settings.netAdmin?.avoidsDeadNodes && !netAdmin?.ebpfProxy;
    if (!isPending && this.#rules?.[0].length) {
      this.#failure = error === undefined ? undefined : { error, retryAt: view.now.steadyMs + retestPauseMs };
      this.#tested = this.#failure ? new Set() : this.#tested.union(this.#testing);
    }
    const untested = this.#untested(view);
    this.isIdle = !isOn || deadNodes.size === 0;
    this.#dead = this.isIdle ? [] : this.#findDead(view);
    const ports = this.#steer(view, isPending);
    const mayReturn = ports.length > 0 && !isHoldDownOver;
    this.#testing = isOn && deadNodes.size === 0 ? untested : new Set();
    ports.push(...[...this.#testing].flatMap(selfTestPorts));
    if (!isEqual([ports, mayReturn], this.#rules)) {
      this.#rules = [ports, mayReturn];
      this.kernel = deadPodTables(ports, mayReturn);
    } else if (!mayReturn && !isPending && error === undefined) yield* this.#deleteConntrackEntries(ports);
    const canContinue = this.#deferred.size > 0 && !kernelStatus(view, this.kernel).isPending;
    this.#continueAt = canContinue ? view.now.steadyMs : Infinity;
  }

  /** Returns the ports that need rules now. A Service that has rules is never deferred, because outdated ones do harm. */
  #steer(view: DeadPodsView, isPending: boolean): SteeredPorts[] {
    const services = new Map(this.#servicesWithDeadPods(view));
    const before = this.#steered;
    if (view.takeChanged("deadNodes")) {
      const added = services.entries().filter(([key]) => !before.has(key));
      const sizes = new Map(added.map(([key, service]) => [key, roughSize(service)]));
      this.#deferred = beyondFairShare(sizes, firstStepSize);
    } else if (!isPending) this.#deferred = new Set();
    this.#steered = new Map();
    for (const [key, service] of services) {
      if (this.#deferred.has(key)) continue;
      const known = before.get(key);
      const from = [service, view.deadNodes];
      const ports = isEqual(from, known?.from)
        ? known?.ports
        : view.skipped.attempt([key], () => steeredPorts(service, view.deadNodes));
      if (ports) this.#steered.set(key, { from, ports });
    }
    return [...this.#steered.values()].flatMap(({ ports }) => ports);
  }

  *#servicesWithDeadPods({
    services,
    readyPods,
    announcements,
    beyondEndpointLimit,
  }: DeadPodsView): Generator<[string, ServiceWithPods]> {
    for (const [key, dead] of Map.groupBy(this.#dead, ({ service }) => service)) {
      const view = services.get(key)?.view;
      if (!view || !canBeSteered(view) || beyondEndpointLimit.has(key)) continue;
      const unlisted = dead.filter(({ untilMs }) => untilMs < Infinity).map(({ slice }) => slice);
      const slices = [...(readyPods.get(key) ?? []), ...unlisted];
      yield [key, { view, addresses: announcements.addressesOf(key), slices }];
    }
  }

  /**
   * Returns the IP families whose rules have yet to be tested. These rules are needed only in a fault, so they are
   * installed once at the start, to reveal a missing kernel module early.
   */
  #untested({ config, phase, now }: DeadPodsView): Set<Family> {
    if (this.#failure && now.steadyMs >= this.#failure.retryAt) this.#failure.retryAt = Infinity;
    if (phase !== "running" || Number.isFinite(this.#failure?.retryAt)) return new Set();
    return new Set(config.pools.flatMap(({ ranges }) => ranges.map(({ first }) => first.family))).difference(
      this.#tested,
    );
  }

  #findDead({
    beyondEndpointLimit,
    readyPods,
    deadNodes,
    announcements,
    holdDownUntilMs,
    isHoldDownOver,
    now,
  }: DeadPodsView) {
    const keptUntilMs = Math.max(now.steadyMs + proxyLagMs, isHoldDownOver ? 0 : holdDownUntilMs + resetsMs);
    const services = [...announcements.services()].filter((service) => !beyondEndpointLimit.has(service));
    const listed = services.flatMap((service) =>
      (readyPods.get(service) ?? [])
        .flatMap((slice) => podsOn(deadNodes, slice))
        .map((slice) => ({ service, slice, untilMs: Infinity })),
    );
    const byPods = Map.groupBy(listed, ({ service, slice }) => `${service} ${slice.pods}`);
    const isListed = (service: string, slice: ReadyPods) =>
      byPods.get(`${service} ${slice.pods}`)?.some((each) => isEqual(each.slice, slice));
    const former = this.#dead
      .filter(({ service, slice, untilMs }) => untilMs > now.steadyMs && !isListed(service, slice))
      .flatMap(({ service, slice: before, untilMs }) =>
        podsOn(deadNodes, before)
          .filter((slice) => !isListed(service, slice))
          .map((slice) => ({ service, slice, untilMs: untilMs < Infinity ? untilMs : keptUntilMs })),
      );
    return [...former, ...listed];
  }

  /**
   * Deletes the conntrack entries of UDP flows to dead Pods. UDP has no reset, so a flow would stay there as long as it
   * sends.
   */
  *#deleteConntrackEntries(ports: readonly SteeredPorts[]): Yields {
    const all = new Map<string, FlowSelection>();
    for (const { protocol, address: destination, dead } of ports) {
      if (protocol !== "udp") continue;
      for (const replySource of dead)
        all.set(`${destination} ${replySource}`, { protocol, destination, replySource });
    }
    const flows = [...all].flatMap(([key, flow]) => (this.#forgotten.has(key) ? [] : flow));
    this.#forgotten = new Set(all.keys());
    if (flows.length > 0) yield { do: "delete-flows", flows };
  }
}

/** The size is estimated, because counting it exactly would itself delay the first transaction. */
function roughSize({ view, addresses, slices }: ServiceWithPods): number {
  return addresses.length * (view.ports.length + (view.sourceRanges?.length ?? 0)) + podCount(slices);
}
