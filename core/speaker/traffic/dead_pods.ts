/*
 * The part "dead-pods" of the speaker. It keeps each Service's Pods and their nodes in nftables, so that new connections avoid a
 * node's Pods as soon as the node is in the set of dead nodes (core/traffic/dead_node_set.ts). That takes no work of this part.
 *
 * What cannot be undone waits for this part, and so for the TCP probes of the part "dead-nodes": resetting connections, and
 * ending UDP flows.
 */
import { canBeSteered } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { ReadyPods } from "#core/ipam/mod.ts";
import type { FlowSelection, KernelState } from "#core/kernel/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { DeadPodTables, familyOf, type SteeredService } from "#core/traffic/mod.ts";
import { podsOn } from "../members/pods.ts";
import {
  changedServices,
  type Handlers,
  hasNetAdmin,
  type Inputs,
  kernelStatus,
  optionalPart,
  type ViewOf,
  type Yields,
} from "../part.ts";
import type { ProvidedValues } from "../values.ts";
import { RemovedPods } from "./removed_pods.ts";
import { type ServiceWithPods, steeredService } from "./steered_ports.ts";

/**
 * The pause between two updates of the tables. Each transaction makes another program's `nft` read the ruleset again if it is just
 * doing so, and that takes longer with more Services. While a node is avoided, the tables are in use, and follow as
 * closely as kube-proxy does.
 */
const pauseMs = { atLeast: 1_000, perService: 0.5 } as const;

const inputs = {
  needs: [
    "deadNodes",
    "avoidedNodes",
    "areDeadNodesKnown",
    "netAdmin",
    "isHoldDownOver",
    "applied",
    "config",
    "beyondEndpointLimit",
    "decision",
  ],
  consults: ["announcements", "services", "readyPods", "holdDownUntilMs"],
} as const satisfies Inputs;
type DeadPodsView = ViewOf<typeof inputs>;

/** A Service as the tables have it. */
interface Listed extends ServiceWithPods {
  readonly isSteered: boolean;
  /** The dead nodes on which it has Pods. */
  readonly deadNodes: ReadonlySet<string>;
}

/** Declares the speaker's feature "dead-pods". core/speaker/part.ts explains parts and their inputs. */
export const deadPodsPart = optionalPart({
  inputs,
  provides: { removedPods: [], deadPodsError: undefined },
  requests: ["kernel"],
  from: "joining",
  isEnabled: hasNetAdmin,
  requires: ["kernel"],
  whenStopped: { kernel: new DeadPodTables().state(false) },
  create: () => new DeadPods(),
});

class DeadPods {
  kernel: KernelState | undefined;
  readonly #tables = new DeadPodTables();
  readonly #listed = new Map<string, Listed>();
  readonly #removed = new RemovedPods();
  /** The Services that may have changed since the last update. */
  readonly #changed = new Set<string>();
  #updatedAt: SteadyMs = -Infinity;
  #updateAt: SteadyMs = Infinity;
  #isOn = false;
  #beyondLimit: ReadonlySet<string> = new Set();
  #error: string | undefined;
  /** The UDP flows to dead Pods by the Service's address, and those among them whose conntrack entries are yet to be deleted. */
  readonly #udpFlows = new Map<string, readonly FlowSelection[]>();
  readonly #undeleted = new Set<FlowSelection>();

  readonly handles: Handlers<DeadPodsView> = {
    // The elections do not notice a Pod's new address or port.
    endpoints: ({ service }, view) => {
      this.#changed.add(service);
      if (this.kernel) this.#updateAt = this.#updatedAt + pauseAfterUpdate(view);
    },
  };

  results(): Pick<ProvidedValues, "removedPods" | "deadPodsError"> {
    return { removedPods: this.#removed.all, deadPodsError: this.#error };
  }

  nextDeadline(): SteadyMs {
    return Math.min(this.#updateAt, this.#removed.nextDeadline());
  }

  *decide(view: DeadPodsView): Yields {
    const now = view.now.steadyMs;
    const hasVerdict = view.takeChanged("deadNodes", "avoidedNodes");
    this.#collectChanges(view, hasVerdict);
    // The previous speaker's rules stay until this one knows which nodes are dead.
    if (!this.kernel && !view.areDeadNodesKnown) return;
    const dueAt = hasVerdict ? now : this.#updatedAt + pauseAfterUpdate(view);
    if (this.#changed.size > 0 && now >= dueAt) this.#update(view);
    this.#updateAt = this.#changed.size > 0 ? dueAt : Infinity;
    this.kernel = this.#tables.state(view.isHoldDownOver);
    const { isPending, error } = kernelStatus(view, this.kernel);
    this.#error = error;
    if (this.#undeleted.size === 0 || !view.isHoldDownOver || isPending || error !== undefined) return;
    // UDP has no reset, so a flow would stay with its dead Pod for as long as it sends.
    yield { do: "delete-flows", flows: [...this.#undeleted] };
    this.#undeleted.clear();
  }

  #collectChanges(view: DeadPodsView, hasVerdict: boolean): void {
    const { settings, netAdmin, beyondEndpointLimit, now } = view;
    const isOn = settings.netAdmin?.avoidsDeadNodes === true && !netAdmin?.ebpfProxy;
    const changes = [
      changedServices(view, this.#listed.keys()),
      hasVerdict || isOn !== this.#isOn ? this.#listed.keys() : [],
      beyondEndpointLimit === this.#beyondLimit
        ? []
        : beyondEndpointLimit.symmetricDifference(this.#beyondLimit),
      this.#removed.expire(now.steadyMs),
    ];
    for (const services of changes) for (const service of services) this.#changed.add(service);
    this.#isOn = isOn;
    this.#beyondLimit = beyondEndpointLimit;
  }

  #update(view: DeadPodsView): void {
    const addresses = new Set<string>();
    for (const key of this.#changed) {
      const before = this.#listed.get(key);
      const after = view.skipped.attempt([key], () => this.#list(key, before, view));
      if (isSameService(before, after)) continue;
      if (after) this.#listed.set(key, after);
      else this.#listed.delete(key);
      for (const each of [before, after]) for (const address of each?.addresses ?? []) addresses.add(address);
    }
    this.#changed.clear();
    if (addresses.size === 0) return;
    const byAddress = new Map(
      addresses.values().map((address) => [address, this.#servicesOn(address, view)]),
    );
    this.#tables.update(byAddress);
    for (const [address, services] of byAddress) this.#noteUdpFlows(address, services);
    this.#updatedAt = view.now.steadyMs;
  }

  #list(key: string, before: Listed | undefined, view: DeadPodsView): Listed | undefined {
    const service = view.services.get(key)?.view;
    const addresses = view.announcements.addressesOf(key);
    if (!service || addresses.length === 0) return undefined;
    const isListed = this.#isOn && !view.beyondEndpointLimit.has(key);
    const slices = (isListed && view.readyPods.get(key)) || noSlices;
    const removed = this.#removed.update(key, before?.slices ?? noSlices, slices, view);
    const hasPodOn = (node: string): boolean =>
      [...slices, ...removed].some((slice) => podsOn(new Set([node]), slice).length > 0);
    const deadNodes = new Set(view.deadNodes.values().filter(hasPodOn));
    return {
      view: service,
      addresses,
      slices,
      removed,
      deadNodes,
      isSteered: isListed && canBeSteered(service),
    };
  }

  /** If two Services claim the same port, nothing shows which of them kube-proxy serves. The address is then left to it. */
  #servicesOn(address: string, { announcements, skipped }: DeadPodsView): SteeredService[] {
    const services = [...announcements.holdersOf(address)].sort().flatMap((key) => {
      const listed = this.#listed.get(key);
      if (!listed?.isSteered) return [];
      return skipped.attempt([key], () => steeredService(listed, familyOf(address), listed.deadNodes)) ?? [];
    });
    const ports = services.flatMap(({ ports }) => ports.map(({ protocol, port }) => `${protocol} ${port}`));
    return new Set(ports).size === ports.length ? services : [];
  }

  #noteUdpFlows(destination: string, services: readonly SteeredService[]): void {
    const before = this.#udpFlows.get(destination) ?? [];
    const groups = services.flatMap(({ groups }) => groups).filter(({ protocol }) => protocol === "udp");
    const deadPods = new Set(groups.flatMap(({ dead }) => dead));
    const flows = before.filter(({ replySource = "" }) => deadPods.delete(replySource));
    for (const flow of before) if (!flows.includes(flow)) this.#undeleted.delete(flow);
    for (const replySource of deadPods) {
      const flow: FlowSelection = { protocol: "udp", destination, replySource };
      flows.push(flow);
      this.#undeleted.add(flow);
    }
    if (flows.length > 0) this.#udpFlows.set(destination, flows);
    else this.#udpFlows.delete(destination);
  }
}

const noSlices: readonly ReadyPods[] = [];

function pauseAfterUpdate({ avoidedNodes, announcements }: DeadPodsView): number {
  if (avoidedNodes.size > 0) return pauseMs.atLeast;
  return Math.max(pauseMs.atLeast, pauseMs.perService * announcements.serviceCount);
}

/** The view and the slices are compared by identity, because they can be large. */
function isSameService(a: Listed | undefined, b: Listed | undefined): boolean {
  const smallFields = (listed: Listed | undefined): unknown =>
    listed && [listed.addresses, listed.removed, listed.deadNodes, listed.isSteered];
  return a?.view === b?.view && a?.slices === b?.slices && isEqual(smallFields(a), smallFields(b));
}
