/*
 * The part "dead-pods" of the speaker. It keeps each Service's Pods and their nodes in nftables, so that new connections avoid a
 * node's Pods as soon as the node is in the set of dead nodes (core/traffic/dead_node_set.ts). That takes no work of this part.
 *
 * The rules cover the addresses that the speakers announce. Where an API server can die with a node, nobody may be left to set that
 * node's Pods NotReady. There the rules also cover cluster IPs, and the Pods to which an ingress connects (k8s/service_scope.ts).
 *
 * What cannot be undone waits for this part, and so for the TCP probes of the part "dead-nodes": resetting connections, and
 * ending UDP flows.
 */
import { isEqual } from "#core/equal/mod.ts";
import type { FlowSelection, KernelState } from "#core/kernel/mod.ts";
import { deadNodeTimeoutMs, type SteadyMs } from "#core/time/mod.ts";
import { DeadPodTables, type SteeredService } from "#core/traffic/mod.ts";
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
import { DeadUdpFlows } from "./dead_udp_flows.ts";
import { formerNode } from "./former_pods.ts";
import { backendsOf, steeredBackend } from "./ingress_backends.ts";
import { type Coverage, ListedServices } from "./listed_services.ts";
import { RedirectedConnections } from "./redirected_connections.ts";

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
    "hasAllServices",
  ],
  consults: ["announcements", "services", "readyPods", "localPods", "nodes", "holdDownUntilMs"],
} as const satisfies Inputs;
type DeadPodsView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "dead-pods". core/speaker/part.ts explains parts and their inputs. */
export const deadPodsPart = optionalPart({
  inputs,
  provides: { removedPods: [], deadPodsError: undefined, avoidsInsideCluster: false },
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
  readonly #listed = new ListedServices();
  /** What the tables have for the Pods that an ingress on this node may call, by their addresses. */
  #backends: ReadonlyMap<string, SteeredService> = new Map();
  /** The Services that may have changed since the last update. */
  readonly #changed = new Set<string>();
  #updatedAt: SteadyMs = -Infinity;
  #updateAt: SteadyMs = Infinity;
  #coverage: Coverage = "nothing";
  #beyondLimit: ReadonlySet<string> = new Set();
  #error: string | undefined;
  readonly #udpFlows = new DeadUdpFlows();
  readonly #redirected = new RedirectedConnections();
  /** The redirected connections that must end as soon as the rules no longer create such ones. */
  readonly #misleading: FlowSelection[] = [];
  /** When the Pods from before a reboot are next looked at. */
  #formerPodsAt: SteadyMs = Infinity;

  // The elections notice neither a Pod's new address or port, nor a Service that is not announced.
  readonly handles: Handlers<DeadPodsView> = {
    endpoints: ({ service, pods = [] }, view) => {
      this.#misleading.push(...this.#redirected.takeMisleading(service, pods));
      this.#serviceChanged(service, view);
    },
    service: ({ service }, view) => {
      if (this.#coverage === "inside") this.#serviceChanged(service, view);
    },
    node: ({ view: node, previous }, { now }) => {
      if (!node || !previous?.bootId || previous.bootId === node.bootId || this.#coverage !== "inside")
        return;
      this.#listed.noteReboot(node, now.steadyMs);
      for (const service of this.#listed.all.keys()) this.#changed.add(service);
      this.#formerPodsAt = now.steadyMs;
    },
  };

  results(): Pick<ProvidedValues, "removedPods" | "deadPodsError" | "avoidsInsideCluster"> {
    return {
      removedPods: this.#listed.removed.all,
      deadPodsError: this.#error,
      avoidsInsideCluster: this.#coverage === "inside",
    };
  }

  nextDeadline(): SteadyMs {
    return Math.min(this.#updateAt, this.#formerPodsAt, this.#listed.removed.nextDeadline());
  }

  *decide(view: DeadPodsView): Yields {
    if (view.now.steadyMs >= this.#formerPodsAt) yield* this.#reviewFormerPods(view.now.steadyMs);
    const hasVerdict = view.takeChanged("deadNodes", "avoidedNodes");
    const waiting = view.takeChanged("isHoldDownOver") ? this.#listed.waiting() : [];
    this.#collectChanges(view, hasVerdict ? this.#listed.all.keys() : waiting);
    // The previous speaker's rules stay until this one knows which nodes are dead.
    if (!this.kernel && !view.areDeadNodesKnown) return;
    const dueAt = hasVerdict || waiting.length > 0 ? view.now.steadyMs : this.#dueAt(view);
    if (this.#changed.size > 0 && view.now.steadyMs >= dueAt) this.#update(view);
    this.#updateAt = this.#changed.size > 0 ? dueAt : Infinity;
    this.kernel = this.#tables.state(view.isHoldDownOver);
    const { isPending, error } = kernelStatus(view, this.kernel);
    this.#error = error;
    if (isPending) return;
    const mayEndUdpFlows = view.isHoldDownOver && error === undefined;
    const flows = [...this.#misleading.splice(0), ...(mayEndUdpFlows ? this.#udpFlows.takeUndeleted() : [])];
    if (flows.length > 0) yield { do: "delete-flows", flows };
  }

  /** Keeps their node in the set of dead nodes for as long as there are any. */
  *#reviewFormerPods(now: SteadyMs): Yields {
    const { former } = this.#listed;
    for (const service of former.expire(now)) this.#changed.add(service);
    this.#formerPodsAt = former.isEmpty ? Infinity : now + deadNodeTimeoutMs / 3;
    yield { do: "avoid-node", node: formerNode, isAvoided: !former.isEmpty };
  }

  #serviceChanged(service: string, view: DeadPodsView): void {
    this.#changed.add(service);
    if (this.kernel) this.#updateAt = this.#dueAt(view);
  }

  #dueAt(view: DeadPodsView): SteadyMs {
    return this.#misleading.length > 0 ? view.now.steadyMs : this.#updatedAt + pauseAfterUpdate(view);
  }

  #collectChanges(view: DeadPodsView, affected: Iterable<string>): void {
    const { beyondEndpointLimit, now } = view;
    const coverage = coverageOf(view);
    const changes = [
      affected,
      changedServices(view, this.#listed.all.keys()),
      coverage === this.#coverage ? [] : [...this.#listed.all.keys(), ...view.services.keys()],
      beyondEndpointLimit === this.#beyondLimit
        ? []
        : beyondEndpointLimit.symmetricDifference(this.#beyondLimit),
      this.#listed.removed.expire(now.steadyMs),
    ];
    for (const services of changes) for (const service of services) this.#changed.add(service);
    this.#coverage = coverage;
    this.#beyondLimit = beyondEndpointLimit;
  }

  #update(view: DeadPodsView): void {
    const addresses = new Set([
      ...this.#changed.values().flatMap((key) => this.#listed.update(key, this.#coverage, view)),
      ...this.#updateBackends(view),
    ]);
    this.#changed.clear();
    if (addresses.size === 0 && this.#backends.size === 0) return;
    const byAddress = new Map(
      addresses.values().map((address) => [address, this.#servicesOn(address, view)]),
    );
    this.#tables.update(byAddress);
    for (const [address, services] of byAddress) this.#udpFlows.update(address, services);
    this.#updatedAt = view.now.steadyMs;
  }

  /** A Pod's substitutes depend on all Services, which are few wherever the rules cover them. Returns the addresses that have changed. */
  #updateBackends(view: DeadPodsView): string[] {
    const isInside = this.#coverage === "inside";
    const nodeAddresses = new Set<string>(
      isInside ? view.nodes.values().flatMap(({ internalIPs }) => internalIPs) : [],
    );
    const ingresses = isInside
      ? this.#listed.localIngresses(view).filter((each) => !nodeAddresses.has(each))
      : [];
    this.#tables.setIngresses(ingresses);
    const backends = ingresses.length > 0 ? backendsOf(this.#listed.all, nodeAddresses) : [];
    const isAvoided = (node: string): boolean => node === formerNode || view.avoidedNodes.has(node);
    for (const backend of backends) if (isAvoided(backend.pod.node)) this.#redirected.note(backend);
    const before = this.#backends;
    const after = new Map(backends.map((each) => [each.pod.address, steeredBackend(each, view.deadNodes)]));
    this.#backends = after;
    return [...before.keys(), ...after.keys()].filter(
      (address) => !isEqual(before.get(address), after.get(address)),
    );
  }

  /** An EndpointSlice can list a Service's address as a Pod's. The Service then keeps it. */
  #servicesOn(address: string, view: DeadPodsView): SteeredService[] {
    const services = this.#listed.servicesOn(address, view);
    const backend = this.#backends.get(address);
    return services.length === 0 && backend ? [backend] : services;
  }
}

function coverageOf({ settings, netAdmin, hasAllServices }: DeadPodsView): Coverage {
  if (!settings.netAdmin?.avoidsDeadNodes || netAdmin?.ebpfProxy) return "nothing";
  return hasAllServices ? "inside" : "announced";
}

function pauseAfterUpdate({ avoidedNodes, announcements }: DeadPodsView): number {
  if (avoidedNodes.size > 0) return pauseMs.atLeast;
  return Math.max(pauseMs.atLeast, pauseMs.perService * announcements.serviceCount);
}
