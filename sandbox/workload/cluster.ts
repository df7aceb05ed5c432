import {
  type Clock,
  createInformer,
  EventRecorder,
  hasCode,
  type KubeClient,
  type KubeObject,
  type Logger,
  type ResourceType,
  resources,
} from "#k8s/mod.ts";
import { type DeploymentView, deploymentView } from "./deployment.ts";
import {
  type OwnSliceView,
  ownSliceView,
  type SelectingServiceView,
  selectingServiceView,
} from "./endpoint_slices.ts";
import { Index, labelPair, labelPairs, Mirror, ownerUid } from "./mirror.ts";
import {
  type LeaseView,
  leaseView,
  nodeLeaseNamespace,
  type WorkerNodeView,
  workerNodeView,
} from "./node.ts";
import { leases, type ObjectView, replicaSets } from "./objects.ts";
import { type PodView, podView } from "./pod.ts";
import { type ReplicaSetView, replicaSetView } from "./replica_set.ts";
import { WorkQueue } from "./work_queue.ts";

export interface ClusterOptions {
  log: Logger;
  signal: AbortSignal;
  clock: Clock;
}

/**
 * Shared by all controllers: the copies of the kinds they read, indexes over them, and the client for writes.
 */
export class Cluster {
  readonly client: KubeClient;
  readonly clock: Clock;
  readonly deployments: Mirror<DeploymentView>;
  readonly replicaSets: Mirror<ReplicaSetView>;
  readonly pods: Mirror<PodView>;
  readonly nodes: Mirror<WorkerNodeView>;
  readonly services: Mirror<SelectingServiceView>;
  readonly slices: Mirror<OwnSliceView>;
  readonly leases: Mirror<LeaseView>;
  readonly setsByOwner: Index<ReplicaSetView>;
  readonly podsByOwner: Index<PodView>;
  /** Pods without a node are under the empty name. */
  readonly podsByNode: Index<PodView>;
  readonly podsByLabel: Index<PodView>;
  /** By the first pair of the selector; the others are compared afterwards. */
  readonly servicesByLabel: Index<SelectingServiceView>;
  readonly slicesByService: Index<OwnSliceView>;
  readonly #options: ClusterOptions;
  readonly #queues: WorkQueue[] = [];

  constructor(client: KubeClient, options: ClusterOptions) {
    this.client = client;
    this.clock = options.clock;
    this.#options = options;
    this.deployments = this.#mirror(resources.deployments, deploymentView);
    this.replicaSets = this.#mirror(replicaSets, replicaSetView);
    this.pods = this.#mirror(resources.pods, podView);
    this.nodes = this.#mirror(resources.nodes, workerNodeView);
    this.services = this.#mirror(resources.services, selectingServiceView);
    this.slices = this.#mirror(resources.endpointSlices, ownSliceView);
    this.leases = this.#mirror(leases, leaseView, nodeLeaseNamespace);
    this.setsByOwner = new Index(this.replicaSets, ownerUid);
    this.podsByOwner = new Index(this.pods, ownerUid);
    this.podsByNode = new Index(this.pods, (pod) => [pod.nodeName]);
    this.podsByLabel = new Index(this.pods, labelPairs);
    this.servicesByLabel = new Index(this.services, ({ namespace, selector }) => {
      const [first] = Object.entries(selector);
      return first ? [labelPair(namespace, ...first)] : [];
    });
    this.slicesByService = new Index(this.slices, ({ service }) => (service ? [service] : []));
  }

  /** A queue that opens when every copy is complete. */
  queue(name: string, workers: number, handle: (key: string) => Promise<number | undefined>): WorkQueue {
    const queue = new WorkQueue({ name, handle, workers, ...this.#options });
    this.#queues.push(queue);
    return queue;
  }

  recorder(component: string): EventRecorder {
    return new EventRecorder(this.client, { component, log: this.#options.log, clock: this.clock });
  }

  /** Deletes an object, which may already be gone. */
  async remove<T extends ObjectView>(resource: ResourceType, mirror: Mirror<T>, object: T): Promise<void> {
    try {
      await this.client.remove(resource, object.name, object.namespace || undefined);
    } catch (error) {
      if (!hasCode(error, 404)) throw error;
      mirror.lost(object);
    }
  }

  /** Changes an object. A deleted one leaves the copy, so that nothing more is written for it. */
  async patch<T extends ObjectView>(
    resource: ResourceType,
    mirror: Mirror<T>,
    object: T,
    change: { readonly type?: "merge" | "strategic"; readonly subresource?: "status"; readonly body: object },
  ): Promise<void> {
    const { type = "merge", subresource, body } = change;
    const target = {
      name: object.name,
      ...(object.namespace && { namespace: object.namespace }),
      ...(subresource && { subresource }),
    };
    try {
      mirror.written(await this.client.patch(resource, target, type, body));
    } catch (error) {
      if (!hasCode(error, 404)) throw error;
      mirror.lost(object);
    }
  }

  async open(): Promise<void> {
    const mirrors = [
      this.deployments,
      this.replicaSets,
      this.pods,
      this.nodes,
      this.services,
      this.slices,
      this.leases,
    ];
    await Promise.all(mirrors.map((mirror) => mirror.whenSynced()));
    for (const queue of this.#queues) queue.open();
  }

  #mirror<T extends ObjectView>(
    resource: ResourceType,
    project: (object: KubeObject) => T,
    namespace?: string,
  ): Mirror<T> {
    const { log, signal, clock } = this.#options;
    const scope = namespace ? { namespace } : {};
    return new Mirror(
      createInformer(this.client, { resource, project, log, signal, clock, ...scope }),
      project,
    );
  }
}
