/** Builders for tests of the state, and of what is derived from it. */

import { listOfKind, type Resource } from "#core/config/mod.ts";
import { none } from "#core/config/testing/mod.ts";
import type { NodeView, ServiceView } from "#core/ipam/mod.ts";
import { validateConfiguration } from "../configuration.ts";
import type { ClusterEvent } from "../events.ts";
import type { SpeakerState } from "../shapes/mod.ts";
import { ClusterState } from "../state.ts";
import { serviceOf, speakerState } from "./objects.ts";

export * from "./objects.ts";

interface Loop {
  readonly state: ClusterState;
  send(event: ClusterEvent): void;
}

/** Sends the events that watches and speakers would send: to the given loop, or else to a state of its own. */
export class TestCluster {
  readonly state: ClusterState;
  readonly #loop: Loop | undefined;
  #nowMs = 0;

  constructor(loop?: Loop) {
    this.#loop = loop;
    this.state = loop?.state ?? new ClusterState({ loadBalancerClass: "" }, { wallMs: 0, steadyMs: 0 });
  }

  send(event: ClusterEvent): this {
    if (this.#loop) this.#loop.send(event);
    else this.state.apply(event, { wallMs: this.#nowMs, steadyMs: this.#nowMs });
    return this;
  }

  pass(ms: number): this {
    this.#nowMs += ms;
    return this.send({ type: "tick" });
  }

  lead(): this {
    return this.send({ type: "role", role: "leader" });
  }

  configure(...objects: Resource[]): this {
    return this.send(this.configuration(...objects));
  }

  /** The event that replaces all objects of the configuration. */
  configuration(...objects: Resource[]): ClusterEvent {
    const resources = { ...none, ...Object.groupBy(objects, ({ kind }) => listOfKind[kind] ?? kind) };
    const { nodes, configuration } = this.state;
    return {
      type: "configuration",
      configuration: validateConfiguration(resources, [...nodes.values()], configuration?.config),
    };
  }

  node(name: string, more: Partial<NodeView> = {}): this {
    return this.send({
      type: "node",
      name,
      view: { name, labels: {}, networkUnavailable: false, internalIPs: [], ...more },
    });
  }

  /** The node's speaker reports this. Node and Pod are added if they are missing. */
  speaker(node: string, more: Partial<SpeakerState> = {}): this {
    const pod = `speaker-${node}`;
    if (!this.state.nodes.has(node)) this.node(node);
    this.send({ type: "speakerPod", pod, view: { name: pod, nodeName: node, podIP: node, ready: true } });
    return this.send({ type: "speakerState", pod, state: speakerState({ node, pod, ...more }) });
  }

  silence(node: string, problem = "connection refused"): this {
    return this.send({ type: "speakerSilent", pod: `speaker-${node}`, problem });
  }

  /** A Service with a Pod on each of these nodes. Its status is written as it is decided. */
  service(name: string, more: Partial<ServiceView> = {}, podNodes: readonly string[] = ["node2"]): this {
    const view = serviceOf({ name, uid: name, ...more });
    const service = `${view.namespace}/${name}`;
    const endpoints = podNodes.map((nodeName) => ({ addresses: [nodeName], nodeName, canServe: true }));
    this.send({ type: "endpoints", service, endpoints, ready: endpoints.length });
    this.send({ type: "service", service, view });
    const { addresses = [], pool, needsWrite } = this.state.allocations.decision(service) ?? {};
    if (!needsWrite || pool === undefined) return this;
    const annotations = { ...view.annotations, "metallb.io/ip-allocated-from-pool": pool };
    return this.send({ type: "service", service, view: { ...view, ingress: addresses, annotations } });
  }
}
