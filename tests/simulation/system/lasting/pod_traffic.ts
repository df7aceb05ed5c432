/** Follows requests from a node to a Pod: through kube-proxy, or directly as an ingress sends them. The speaker's rules can change either choice. */
import { backend, type InnerService, ingressApp } from "../../../lasting/workload.ts";
import { livingPods, redirectedPods } from "../invariants/requests.ts";
import type { Host } from "../os/lan.ts";
import type { Endpoints } from "./endpoints.ts";
import type { Node } from "./node.ts";

export type Outcome = "answered" | "lost" | "reset";

/** A connection from a node, or from one of its Pods, to the Pod with the label `app` on the node `to`. */
export interface PodConnection {
  readonly from: Host;
  readonly to: Node;
  readonly app: string;
}

/** Each method that opens a connection returns undefined if its first packet or the reply is lost. */
export class PodTraffic {
  constructor(
    private readonly nodes: readonly Node[],
    private readonly endpoints: Endpoints,
    private readonly random: () => number,
  ) {}

  /** Connects to a Service whose Pods may be on any node. */
  throughProxy(
    from: Host,
    { address, port, transport, app }: Omit<InnerService, "name">,
  ): PodConnection | undefined {
    const steered = livingPods(from, address, port, this.nodes, transport.toLowerCase());
    return this.toOneOf(from, steered ?? this.endpoints.choicesAt(from, app), app);
  }

  /** The ingress opens a new connection for each request, so no request meets an old connection of its pool. */
  fromIngress(ingress: Node): PodConnection | undefined {
    const chosen = this.#pick(this.endpoints.choicesAt(ingress.host, backend.app));
    if (!chosen) return undefined;
    const source = this.endpoints.addressOf(ingressApp, ingress);
    const destination = this.endpoints.addressOf(backend.app, chosen);
    const redirected = redirectedPods(ingress.host, source, destination, backend.port, this.nodes);
    return this.toOneOf(ingress.host, redirected ?? [chosen], backend.app);
  }

  toOneOf(from: Host, choices: readonly Node[], app: string): PodConnection | undefined {
    const to = this.#pick(choices);
    return to && sendToPod({ from, to, app }) === "answered" ? { from, to, app } : undefined;
  }

  #pick(choices: readonly Node[]): Node | undefined {
    return choices[Math.floor(this.random() * choices.length)];
  }
}

/** Sends one segment, and its answer. */
export function sendToPod({ from, to, app }: PodConnection): Outcome {
  if (to.stateOf(app) === "gone" || !from.hasPower) return "reset";
  return from.lan.transitMs(from, to.host) && from.lan.transitMs(to.host, from) ? "answered" : "lost";
}
