import { noConfig } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { LocalPod, NodeView, ReadyPods } from "#core/ipam/mod.ts";
import { neverSame, Table } from "#core/table/mod.ts";
import { type EventOf, log } from "./events.ts";
import { type KnownService, updateService } from "./known_service.ts";
import { essentialPart, type Handlers, type Inputs, type ViewOf } from "./part.ts";

const inputs = { needs: [], consults: ["nodeFacts"] } as const satisfies Inputs;
type ObjectsView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "cluster-objects". core/speaker/part.ts explains parts and their inputs. */
export const clusterObjectsPart = essentialPart({
  inputs,
  provides: [
    "config",
    "isConfigured",
    "nodes",
    "services",
    "otherBlocks",
    "hasAllServices",
    "readyPods",
    "localPods",
    "isSynced",
  ],
  create: () => new ClusterObjects(),
});

class ClusterObjects {
  readonly #objects = {
    config: noConfig,
    isConfigured: false,
    nodes: new Table<NodeView>(),
    services: new Table<KnownService>(neverSame),
    /** The address blocks with the cluster IPs of those Services that are not in `services`. */
    otherBlocks: new Table<true>(),
    hasAllServices: false,
    readyPods: new Table<readonly ReadyPods[]>(),
    localPods: new Table<readonly LocalPod[]>(),
    isSynced: false,
  };

  readonly handles: Handlers<ObjectsView> = {
    config: ({ config }) => {
      this.#objects.config = config;
      this.#objects.isConfigured = true;
    },
    node: ({ name, view }) => {
      this.#objects.nodes.put(name, view);
    },
    service: ({ service, view, previous }) => {
      updateService(this.#objects.services, service, { view });
      const addresses = view?.unreadableIngress;
      if (!addresses || isEqual(addresses, previous?.unreadableIngress)) return;
      return [
        log("warn", "the status of a Service has an invalid address, which is not announced", {
          service,
          addresses,
        }),
      ];
    },
    incumbent: (event, view) => this.#setIncumbent(event, view),
    "cluster-ip-block": ({ block }) => {
      this.#objects.otherBlocks.put(block, true);
    },
    "service-scope": ({ hasAllServices }) => {
      this.#objects.hasAllServices = hasAllServices;
    },
    endpoints: ({ service, endpoints, pods, local }) => {
      updateService(this.#objects.services, service, { endpoints });
      this.#objects.readyPods.put(service, pods?.length ? pods : undefined);
      this.#objects.localPods.put(service, local?.length ? local : undefined);
    },
    synced: () => {
      this.#objects.isSynced = true;
    },
  };

  results() {
    return this.#objects;
  }

  /** Records a Service's incumbent: the node that announced it last, according to its ServiceL2Status objects. */
  #setIncumbent({ service, node }: EventOf<"incumbent">, { nodeFacts }: ObjectsView): void {
    const { services } = this.#objects;
    const last = services.get(service)?.incumbent;
    if (node === last) return;
    // A speaker's status objects are deleted with its Pod, perhaps before its stand-in (the speaker that answers for it
    // during the restart) has written its own.
    if (node === undefined && nodeFacts.some(({ name, standIn }) => standIn && name === last)) return;
    updateService(services, service, { incumbent: node });
  }
}
