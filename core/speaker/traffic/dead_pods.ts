/*
 * The part "dead-pods" of the speaker. While a node is dead and Kubernetes still lists its Pods as ready, this part
 * requests nftables rules that send the requests for our addresses to the other Pods.
 */
import { isEqual } from "#core/equal/mod.ts";
import type { ReadyPods, ServiceView } from "#core/ipam/mod.ts";
import type { FlowSelection, KernelState } from "#core/kernel/mod.ts";
import { type Family, parsePrefix, prefixToRange } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { deadPodTables, type PodPort, type SteeredPort, selfTestPorts } from "#core/traffic/mod.ts";
import { podsIn, podsOn } from "../members/pods.ts";
import { hasNetAdmin, type Inputs, kernelStatus, optionalPart, type ViewOf, type Yields } from "../part.ts";
import type { ProvidedValues } from "../values.ts";

/** kubernetes.io "Well-Known Labels": kube-proxy leaves such a Service alone. */
const otherProxyLabel = "service.kubernetes.io/service-proxy-name";
/** kube-proxy may still choose a Pod for this long after Kubernetes has stopped listing it as ready. */
const proxyLagMs = 5_000;
/**
 * How long the rules outlast the hold-down. A Pod that the controller sets NotReady leaves the endpoints before its
 * connections are reset, and TCP retransmits after 6 and 13 s.
 */
const resetsMs = 10_000;
/** The pause before rules that the kernel has refused are tested again. */
const retestPauseMs = 60_000;
const protocols = ["tcp", "udp", "sctp"] as const;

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
    return this.#dead.reduce((at, { untilMs }) => Math.min(at, untilMs), this.#failure?.retryAt ?? Infinity);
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
    const ports = [...Map.groupBy(this.#dead, ({ service }) => service)].flatMap(([key, dead]) => {
      const slices = [...(view.readyPods.get(key) ?? []), ...dead.map(({ slice }) => slice)];
      const service = view.services.get(key)?.view;
      const addresses = view.announcements.addressesOf(key);
      return (
        view.skipped.attempt([key], () => service && steeredPorts(service, addresses, slices, deadNodes)) ??
        []
      );
    });
    const mayReturn = ports.length > 0 && !isHoldDownOver;
    this.#testing = isOn && deadNodes.size === 0 ? untested : new Set();
    ports.push(...[...this.#testing].flatMap(selfTestPorts));
    if (!isEqual([ports, mayReturn], this.#rules)) {
      this.#rules = [ports, mayReturn];
      this.kernel = deadPodTables(ports, mayReturn);
    } else if (!mayReturn && !isPending && error === undefined) yield* this.#deleteConntrackEntries(ports);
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

  #findDead({ readyPods, deadNodes, announcements, holdDownUntilMs, isHoldDownOver, now }: DeadPodsView) {
    const keptUntilMs = Math.max(now.steadyMs + proxyLagMs, isHoldDownOver ? 0 : holdDownUntilMs + resetsMs);
    const listedOf = (service: string) =>
      readyPods.get(service)?.flatMap((slice) => podsOn(deadNodes, slice)) ?? [];
    const former = this.#dead.flatMap(({ service, slice: before, untilMs }) =>
      podsOn(deadNodes, before)
        .filter((slice) => untilMs > now.steadyMs && !listedOf(service).some((each) => isEqual(each, slice)))
        .map((slice) => ({ service, slice, untilMs: untilMs < Infinity ? untilMs : keptUntilMs })),
    );
    const listed = [...announcements.services()].flatMap((service) =>
      listedOf(service).map((slice) => ({ service, slice, untilMs: Infinity })),
    );
    return [...former, ...listed];
  }

  /**
   * Deletes the conntrack entries of UDP flows to dead Pods. UDP has no reset, so a flow would stay there as long as it
   * sends.
   */
  *#deleteConntrackEntries(ports: readonly SteeredPort[]): Yields {
    const all = new Map<string, FlowSelection>();
    for (const { protocol, address: destination, dead } of ports) {
      if (protocol !== "udp") continue;
      for (const { address: replySource } of dead)
        all.set(`${destination} ${replySource}`, { protocol, destination, replySource });
    }
    const flows = [...all].flatMap(([key, flow]) => (this.#forgotten.has(key) ? [] : flow));
    this.#forgotten = new Set(all.keys());
    if (flows.length > 0) yield { do: "delete-flows", flows };
  }
}

/**
 * The limit for the source ranges times the ports of one Service. Above it, kube-proxy chooses the Pod, and a first
 * packet to a dead Pod is dropped.
 */
const rangesMax = 4_096;

/**
 * Returns the ports with both living and dead Pods. With the traffic policy Local, no request goes to another node's
 * Pods.
 */
function steeredPorts(
  view: ServiceView,
  addresses: readonly string[],
  slices: readonly ReadyPods[],
  deadNodes: ReadonlySet<string>,
): SteeredPort[] {
  if (view.externalTrafficPolicy === "Local" || otherProxyLabel in view.labels) return [];
  const pods = slices.flatMap((slice) => podsIn(slice).map((pod) => ({ ...pod, ports: slice.ports })));
  const areTooMany = (view.sourceRanges?.length ?? 0) * view.ports.length > rangesMax;
  const sources = areTooMany
    ? []
    : view.sourceRanges?.flatMap((text) => parsePrefix(text.trim()) ?? []).map(prefixToRange);
  return addresses.flatMap((address) =>
    view.ports.flatMap(({ name, protocol: written, port }) => {
      // A named target port may have another number in each slice.
      const on = (isDead: boolean): PodPort[] => {
        const found = pods
          .filter(
            (pod) =>
              deadNodes.has(pod.node) === isDead && pod.address.includes(":") === address.includes(":"),
          )
          .flatMap(({ address, ports }) =>
            ports
              .filter((each) => each.name === name && each.protocol === written)
              .map(({ port }) => ({ address, port })),
          );
        return [...new Map(found.map((pod) => [pod.address, pod])).values()];
      };
      const protocol = protocols.find((each) => each.toUpperCase() === written);
      const [living, dead] = [on(false), on(true)];
      if (!protocol || living.length === 0 || dead.length === 0) return [];
      return { address, protocol, port, living, dead, isSticky: view.hasSessionAffinity === true, sources };
    }),
  );
}
