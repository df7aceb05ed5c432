import { type KubeObject, type ResourceType, resources } from "#k8s/mod.ts";
import { speakerDaemonSet } from "#sandbox/cluster/base_objects.ts";
import { configObject, readManifest, resourceOf } from "../../objects.ts";
import { Injector } from "../bugs/injector.ts";
import { Host, type Lan } from "../os/lan.ts";
import type { Scheduler } from "../os/scheduler.ts";
import { Api, apiPort } from "./api.ts";
import { isOfPool, objectOf, routers, tenants } from "./changes.ts";
import { Disturbances } from "./disturbances.ts";
import { Operator } from "./operator.ts";
import { Pod } from "./pod.ts";
import { Router } from "./router.ts";
import { Stranger } from "./stranger.ts";

const definitions = Object.values<ResourceType>(resources).filter(({ group }) => group === "metallb.io");
export const installation = [
  ...definitions.flatMap(({ plural }) => readManifest(`crds/${plural}.yaml`)),
  ...readManifest("manifests/base/namespace.yaml"),
  ...readManifest("manifests/base/rbac.yaml"),
  { apiVersion: "apps/v1", kind: "DaemonSet", ...speakerDaemonSet("simulated") },
  ...tenants.map((name) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } })),
];

/** Everything in a run. The controllers are on the first nodes. */
export class World {
  readonly scheduler: Scheduler;
  readonly api: Api;
  readonly operator: Operator;
  readonly nodes: readonly Host[];
  readonly pods: readonly Pod[];
  readonly routers: readonly Router[];
  readonly stranger: Stranger;
  readonly disturbances = new Disturbances();
  readonly injector = new Injector();

  constructor(
    readonly lan: Lan,
    size: { nodes: number; controllers: number; strangerHas?: readonly string[] },
  ) {
    this.scheduler = lan.scheduler;
    this.api = new Api(lan.scheduler);
    this.operator = new Operator(this.api.server.client);
    this.routers = Object.entries(routers).map(
      ([name, { address, asn }]) => new Router(new Host(lan, name, address), asn),
    );
    this.nodes = Array.from(
      { length: size.nodes },
      (_, index) => new Host(lan, `node${index + 1}`, `192.168.1.${index + 1}`),
    );
    this.stranger = new Stranger(new Host(lan, "stranger", "192.168.0.3"), size.strangerHas ?? []);
    this.pods = [
      ...this.nodes.slice(0, size.controllers).map((host) => new Pod("controller", host, this.api)),
      ...this.nodes.map((host) => new Pod("speaker", host, this.api)),
    ];
  }

  get controlPlane(): Host {
    return this.lan.kernel.process.host;
  }

  async install(clusterIps: "served" | "dropped" | undefined, hasNodeAddresses = false): Promise<void> {
    process.env.KUBERNETES_SERVICE_HOST = this.controlPlane.address;
    process.env.KUBERNETES_SERVICE_PORT = String(apiPort);
    for (const object of [...installation, configObject("BFDProfile", "bfd", {})])
      await this.api.server.client.create(resourceOf(object), object);
    for (const [index, { name, address, hasNetAdmin }] of this.nodes.entries()) {
      await this.operator.apply({ set: "node", name, to: { zone: index % 2 === 0 ? "a" : "b" } });
      const status = { addresses: [{ type: "InternalIP", address }] };
      if (hasNetAdmin || hasNodeAddresses)
        await this.api.server.client.patch(resources.nodes, { name, subresource: "status" }, "merge", {
          status,
        });
    }
    for (const router of this.routers) router.start();
    if (!clusterIps) return;
    const objects = [
      ...readManifest("manifests/base/webhook.yaml").filter(({ kind }) => kind === "Service"),
      objectOf.endpoints("metallb-webhook-service", { nodes: ["node1"] }),
      objectOf.endpoints("kubernetes", { nodes: [this.controlPlane.name] }),
    ];
    for (const object of objects) await this.api.server.client.create(resourceOf(object), object);
    if (clusterIps === "dropped")
      this.lan.filters.add({ isAbout: (address) => !isOfPool(address), nodes: [] });
  }

  /** Calls back in the step in which an object is written. */
  async follow(
    resource: ResourceType,
    changed: (object: KubeObject, isDeleted: boolean) => void,
  ): Promise<void> {
    const options = { signal: new AbortController().signal, timeoutSeconds: 2_000_000 };
    for await (const { type, object } of this.api.server.client.watch(resource, "", options))
      if (type !== "BOOKMARK") changed(object, type === "DELETED");
  }
}
