/*
 * Remembers the addresses that a node's Pods had before the node rebooted.
 *
 * When the only API server reboots, its node is back long before kube-proxy and the ingress have reconnected, and learnt that its Pods have
 * new addresses. The rules must keep avoiding the old addresses, but not the node. The former Pods are therefore listed on a node of their
 * own, which does not exist, and which is in the set of dead nodes for as long as it has Pods.
 */
import type { NodeView, ReadyPods } from "#core/ipam/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { podsIn } from "../members/pods.ts";

/** No real node has this name, because it is no DNS name. */
export const formerNode = "(rebooted)";

/** Kubernetes' clients wait up to a minute between two attempts to reconnect, and kube-controller-manager must first regain its Lease. */
const reconnectingProxyDelayMs = 120_000;

interface FormerPod {
  readonly ports: ReadyPods["ports"];
  readonly untilMs: SteadyMs;
  /** Kubernetes has stopped listing the address. If it lists it again, a new Pod has it. */
  isUnlisted: boolean;
}

interface Pods {
  readonly slices: readonly ReadyPods[];
  readonly removed: readonly ReadyPods[];
}

export class FormerPods {
  /** The Pods of each Service, by their addresses. */
  readonly #byService = new Map<string, Map<string, FormerPod>>();

  get isEmpty(): boolean {
    return this.#byService.size === 0;
  }

  /** Takes a Service's Pods at the moment at which the node's reboot becomes known. Those on the host network keep their address. */
  add(service: string, { slices, removed }: Pods, node: NodeView, now: SteadyMs): void {
    const untilMs = now + reconnectingProxyDelayMs;
    for (const slice of [...slices, ...removed])
      for (const { address } of podsIn(slice).filter((pod) => pod.node === node.name))
        if (!node.internalIPs.some((each) => each === address))
          this.#byService
            .getOrInsert(service, new Map())
            .set(address, { ports: slice.ports, untilMs, isUnlisted: false });
  }

  /** Returns the Service's Pods with the former ones moved to {@link formerNode}, as removed Pods. */
  separate(service: string, pods: Pods): Pods {
    const former = this.#byService.get(service);
    if (!former) return pods;
    const listed = new Set(pods.slices.flatMap(podsIn).map(({ address }) => address));
    for (const [address, pod] of former)
      if (!listed.has(address)) pod.isUnlisted = true;
      else if (pod.isUnlisted) former.delete(address);
    const moved = Array.from(former, ([address, { ports }]) => ({ ports, pods: `${address} ${formerNode}` }));
    return { slices: without(pods.slices, former), removed: [...without(pods.removed, former), ...moved] };
  }

  /** Forgets the Pods whose time is over, and returns their Services. */
  expire(now: SteadyMs): string[] {
    return [...this.#byService].flatMap(([service, former]) => {
      const { size } = former;
      for (const [address, { untilMs }] of former) if (untilMs <= now) former.delete(address);
      if (former.size === 0) this.#byService.delete(service);
      return former.size < size ? service : [];
    });
  }
}

function without(slices: readonly ReadyPods[], addresses: ReadonlyMap<string, unknown>): ReadyPods[] {
  return slices.flatMap((slice) => {
    const pods = podsIn(slice).flatMap(({ address, node }) =>
      addresses.has(address) ? [] : `${address} ${node}`,
    );
    return pods.length > 0 ? { ...slice, pods: pods.join() } : [];
  });
}
