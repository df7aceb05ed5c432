/* The Services as the part "dead-pods" last gave them to the kernel, and what the rules should do on each of their addresses. */
import { isIngress, type SteeringStart, steeringInside, steeringOutside } from "#core/cluster/mod.ts";
import { apiService } from "#core/delivery/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { NodeView, ReadyPods } from "#core/ipam/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { familyOf, type SteeredService } from "#core/traffic/mod.ts";
import { podsIn, podsOn } from "../members/pods.ts";
import type { View } from "../part.ts";
import { FormerPods } from "./former_pods.ts";
import { RemovedPods } from "./removed_pods.ts";
import { type ServiceWithPods, steeredService } from "./steered_ports.ts";

export type ListingView = View<
  | "announcements"
  | "services"
  | "readyPods"
  | "localPods"
  | "nodes"
  | "deadNodes"
  | "avoidedNodes"
  | "isHoldDownOver"
  | "holdDownUntilMs"
  | "beyondEndpointLimit"
>;

/** Which addresses the rules cover: none, those that the speakers announce, or also those inside the cluster. */
export type Coverage = "nothing" | "announced" | "inside";

interface Listed extends ServiceWithPods {
  readonly removed: readonly ReadyPods[];
  /** The Pods as Kubernetes lists them. Unlike `slices`, they include those from before a node's reboot. */
  readonly ready: readonly ReadyPods[];
  /** Whether the rules choose its Pods on the announced addresses. */
  readonly isSteered: boolean;
  /** The cluster IPs on which the rules choose its Pods. */
  readonly clusterIps: readonly string[];
  /** The dead nodes on which it has Pods. */
  readonly deadNodes: ReadonlySet<string>;
  /** Kubernetes has still listed one of these Pods after the reset delay. */
  readonly isOverdue: boolean;
}

const noSlices: readonly ReadyPods[] = [];

export class ListedServices {
  readonly removed = new RemovedPods();
  readonly former = new FormerPods();
  readonly #listed = new Map<string, Listed>();
  readonly #byClusterIp = new Map<string, string>();

  get all(): ReadonlyMap<string, ServiceWithPods> {
    return this.#listed;
  }

  /** Returns the Services whose rules wait for the end of the reset delay. */
  waiting(): string[] {
    return [...this.#listed].flatMap(([key, { view, deadNodes }]) =>
      view.hasSessionAffinity && deadNodes.size > 0 ? key : [],
    );
  }

  noteReboot(node: NodeView, now: SteadyMs): void {
    for (const [key, listed] of this.#listed) this.former.add(key, listed, node, now);
  }

  /** Reads a Service again, and returns the addresses whose rules may have changed. */
  update(key: string, coverage: Coverage, view: ListingView): string[] {
    const before = this.#listed.get(key);
    const after = view.skipped.attempt([key], () => this.#list(key, before, coverage, view));
    if (isSameService(before, after)) return [];
    if (after) this.#listed.set(key, after);
    else this.#listed.delete(key);
    for (const address of before?.clusterIps ?? [])
      if (this.#byClusterIp.get(address) === key) this.#byClusterIp.delete(address);
    for (const address of after?.clusterIps ?? []) this.#byClusterIp.set(address, key);
    return [before, after].flatMap((each) => (each ? [...each.addresses, ...each.clusterIps] : []));
  }

  /** If two Services claim the same port, nothing shows which of them kube-proxy serves. The address is then left to it. */
  servicesOn(address: string, { announcements, skipped }: ListingView): SteeredService[] {
    const owner = this.#byClusterIp.get(address);
    const services = (owner ? [owner] : [...announcements.holdersOf(address)].sort()).flatMap((key) => {
      const listed = this.#listed.get(key);
      if (!listed || !(owner || listed.isSteered)) return [];
      const service = skipped.attempt([key], () =>
        steeredService(listed, familyOf(address), listed.deadNodes),
      );
      if (!service) return [];
      return owner ? { ...service, inside: "cluster-ip" as const, sources: undefined } : service;
    });
    const ports = services.flatMap(({ ports }) => ports.map(({ protocol, port }) => `${protocol} ${port}`));
    return new Set(ports).size === ports.length ? services : [];
  }

  /** Returns the addresses of the ingress Pods on this node. */
  localIngresses({ localPods }: ListingView): string[] {
    const pods = [...this.#listed].flatMap(
      ([key, { view }]) => (isIngress(view) && localPods.get(key)) || [],
    );
    return [...new Set(pods.map(({ address }) => address))].sort();
  }

  #list(key: string, before: Listed | undefined, coverage: Coverage, view: ListingView): Listed | undefined {
    const service = view.services.get(key)?.view;
    const addresses = view.announcements.addressesOf(key);
    const isInside = coverage === "inside";
    if (!service || (addresses.length === 0 && !isInside)) return undefined;
    const isOutside = coverage !== "nothing" && !view.beyondEndpointLimit.has(key);
    const ready = isOutside || isInside ? readyPodsOf(key, view) : noSlices;
    const unlisted = this.removed.update(key, before?.ready ?? noSlices, ready, view);
    const { slices, removed } = this.former.separate(key, { slices: ready, removed: unlisted });
    const deadNodes = nodesWithPods(view.deadNodes, [...slices, ...removed]);
    const hasWaited = view.isHoldDownOver || before?.isOverdue === true;
    const isOverdue =
      service.hasSessionAffinity === true && hasWaited && nodesWithPods(deadNodes, slices).size > 0;
    const isDue = (start: SteeringStart): boolean =>
      start === "at-once" || (start === "after-reset-delay" && isOverdue);
    return {
      view: service,
      addresses,
      ready,
      slices,
      removed,
      deadNodes,
      isOverdue,
      isSteered: isOutside && isDue(steeringOutside(service)),
      clusterIps: isInside && isDue(steeringInside(service)) ? service.clusterIPs : [],
    };
  }
}

function nodesWithPods(nodes: ReadonlySet<string>, slices: readonly ReadyPods[]): Set<string> {
  const hasPodOn = (node: string): boolean =>
    slices.some((slice) => podsOn(new Set([node]), slice).length > 0);
  return new Set(nodes.values().filter(hasPodOn));
}

/** The API servers' endpoints name no nodes, so their addresses must tell. */
function readyPodsOf(key: string, { readyPods, nodes }: ListingView): readonly ReadyPods[] {
  const slices = readyPods.get(key) ?? noSlices;
  if (key !== apiService) return slices;
  const nodeOf = (address: string): string =>
    nodes.values().find(({ internalIPs }) => internalIPs.some((each) => each === address))?.name ?? "";
  return slices.map((slice) => ({
    ...slice,
    pods: podsIn(slice)
      .map(({ address }) => `${address} ${nodeOf(address)}`)
      .join(),
  }));
}

/** The view and the slices are compared by identity, because they can be large. */
function isSameService(a: Listed | undefined, b: Listed | undefined): boolean {
  const smallFields = (listed: Listed | undefined): unknown =>
    listed && { ...listed, view: undefined, ready: undefined, slices: undefined };
  return a?.view === b?.view && a?.ready === b?.ready && isEqual(smallFields(a), smallFields(b));
}
