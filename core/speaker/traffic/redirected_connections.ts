/*
 * Ends an ingress's redirected connections when the dead Pod's address goes to another application.
 *
 * The ingress believes that such a connection leads to the dead Pod's address, and keeps it in its pool after the fault. If a Pod of
 * another Service gets that address, the ingress would send that Service's requests through the connection, to the wrong application.
 * Until then the connection does no harm, so it is not ended earlier.
 */
import type { ReadyPods } from "#core/ipam/mod.ts";
import type { FlowSelection } from "#core/kernel/mod.ts";
import { podsIn } from "../members/pods.ts";
import type { Backend } from "./ingress_backends.ts";

interface Redirection {
  readonly services: ReadonlySet<string>;
  readonly substitutes: Set<string>;
}

export class RedirectedConnections {
  readonly #byAddress = new Map<string, Redirection>();

  /** Remembers that the rules may now send connections for this Pod to its substitutes. */
  note({ pod, services, substitutes }: Backend): void {
    const known = this.#byAddress.getOrInsert(pod.address, { services, substitutes: new Set() });
    for (const { address } of substitutes) known.substitutes.add(address);
  }

  /** Takes a Service's ready Pods, and returns the flows that would lead its requests to another Service's Pods. */
  takeMisleading(service: string, slices: readonly ReadyPods[]): FlowSelection[] {
    if (this.#byAddress.size === 0) return [];
    return slices.flatMap(podsIn).flatMap(({ address: destination }) => {
      const known = this.#byAddress.get(destination);
      if (!known || known.services.has(service)) return [];
      this.#byAddress.delete(destination);
      return Array.from(known.substitutes, (replySource) => ({ destination, replySource }));
    });
  }
}
