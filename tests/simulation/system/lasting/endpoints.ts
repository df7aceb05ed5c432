/** What kube-controller-manager has last published about the Pods, and what each node's kube-proxy and ingress have last heard of it. */
import { dns, ingressApp } from "../../../lasting/workload.ts";
import type { Host } from "../os/lan.ts";
import type { ControlPlane } from "./control_plane.ts";
import type { Node, PodState } from "./node.ts";

const apps = ["web", ingressApp, dns.app];

export interface Endpoint {
  readonly node: Node;
  readonly address: string;
  readonly state: PodState;
  readonly isReady: boolean;
}

interface Knowledge {
  /** The endpoints, by the label `app` of their Pods. */
  readonly pods: ReadonlyMap<string, readonly Endpoint[]>;
  readonly apiServers: readonly Host[];
}

export class Endpoints {
  #published: Knowledge["pods"];
  readonly #known = new Map<Host, Knowledge>();

  constructor(
    private readonly controlPlane: ControlPlane,
    private readonly nodes: readonly Node[],
  ) {
    this.publish();
  }

  /** Takes the Pods' present states. Returns false if no kube-controller-manager works, so that nothing changes. */
  publish(): boolean {
    if (this.controlPlane.managedSinceMs === Infinity) return false;
    const endpointsOf = (app: string): Endpoint[] =>
      this.nodes
        .map((node) => ({
          node,
          address: this.addressOf(app, node),
          state: node.stateOf(app),
          isReady: node.isReady,
        }))
        .filter(({ state }) => state !== "gone");
    this.#published = new Map(apps.map((app) => [app, endpointsOf(app)]));
    this.spread();
    return true;
  }

  /** Tells the nodes that reach an API server. A control plane on its own machine is simplified, and tells isolated nodes too. */
  spread(): void {
    const { controlPlane } = this;
    for (const { host } of this.nodes)
      if (!controlPlane.isOnNodes || controlPlane.serves(host))
        this.#known.set(host, { pods: this.#published, apiServers: controlPlane.listed });
  }

  /** The last part of a Pod's address is the number of its node. */
  addressOf(app: string, node: Node): string {
    return `10.1.${apps.indexOf(app)}.${this.nodes.indexOf(node) + 1}`;
  }

  published(app: string): readonly Endpoint[] {
    return this.#published.get(app) ?? [];
  }

  /** The nodes of the Pods among which kube-proxy or the ingress chooses on that host. Terminating Pods are their last resort. */
  choicesAt(host: Host, app: string): Node[] {
    const serving = this.#known
      .get(host)
      .pods.get(app)
      .filter(({ isReady }) => isReady);
    const ready = serving.filter(({ state }) => state === "ready");
    return (ready.length > 0 ? ready : serving).map(({ node }) => node);
  }

  apiServersAt(host: Host): readonly Host[] {
    return this.#known.get(host).apiServers;
  }
}
