/*
 * Decides whether a speaker watches all Services and their endpoints, or only its own (own_slices.ts).
 *
 * With all of them, it can keep cluster IPs and ingresses away from a dead node's Pods. That is needed where an API server can die with
 * one of the speakers' nodes, because nobody may then be able to set these Pods NotReady. Every node pays for it in memory and CPU time,
 * so it ends at a size. Both findings last until the speaker restarts: a server that has just died must not end the watch, and a
 * cluster at the limit must not list its endpoints again and again.
 */
import { apiService } from "#core/delivery/mod.ts";
import type { NodeView } from "#core/ipam/mod.ts";
import type { Informer } from "./informer.ts";
import type { EndpointSliceView, PodView } from "./views/mod.ts";

/** docs/dead_nodes.md states these sizes. An endpoint counts once for each of its ports. */
const limits = { services: 500, endpoints: 2_000 } as const;
/** An API server may advertise another address than its node's InternalIP. */
const controlPlaneLabel = "node-role.kubernetes.io/control-plane";

interface Watched {
  readonly slices: Informer<EndpointSliceView>;
  readonly nodes: Informer<NodeView>;
  readonly speakers: Informer<PodView>;
}

export class ServiceScope {
  #isSmall = true;
  #hasServer = false;
  readonly #listeners: (() => void)[] = [];

  /** Only a speaker that `avoidsDeadPods` has a use for the other Services. */
  constructor(private readonly avoidsDeadPods: boolean) {}

  /** The Services are few and rarely change, so they are kept before it is known whether their endpoints are needed. */
  get keepsAllServices(): boolean {
    return this.avoidsDeadPods && this.#isSmall;
  }

  get keepsAllSlices(): boolean {
    return this.keepsAllServices && this.#hasServer;
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Takes the number of Services that are kept. */
  countServices(count: number): void {
    if (count > limits.services) this.#exceed();
  }

  follow(watched: Watched): void {
    let endpoints = 0;
    let apiServers: readonly string[] = [];
    const lookForServer = (): void => {
      if (!this.keepsAllServices || this.#hasServer || !hasServerOnSpeakerNode(watched, apiServers)) return;
      this.#hasServer = true;
      this.#tell();
    };
    watched.slices.subscribe({
      changed: (slice, before) => {
        endpoints += sizeOf(slice) - sizeOf(before);
        if (endpoints > limits.endpoints) this.#exceed();
        if (slice.service !== apiService) return;
        apiServers = slice.servingAddresses?.split(",") ?? [];
        lookForServer();
      },
      removed: (slice) => {
        endpoints -= sizeOf(slice);
      },
    });
    for (const each of [watched.nodes, watched.speakers])
      each.subscribe({ changed: lookForServer, removed() {} });
  }

  #exceed(): void {
    if (!this.keepsAllServices) return;
    this.#isSmall = false;
    this.#tell();
  }

  #tell(): void {
    for (const listener of this.#listeners) listener();
  }
}

function hasServerOnSpeakerNode({ nodes, speakers }: Watched, apiServers: readonly string[]): boolean {
  return [...speakers.values()].some(({ nodeName = "" }) => {
    const { labels = {}, internalIPs = [] } = nodes.get(nodeName) ?? {};
    return controlPlaneLabel in labels || internalIPs.some((address) => apiServers.includes(address));
  });
}

function sizeOf(slice: EndpointSliceView | undefined): number {
  const { ports = [], pods } = slice?.ready ?? {};
  return pods ? pods.split(",").length * Math.max(1, ports.length) : 0;
}
