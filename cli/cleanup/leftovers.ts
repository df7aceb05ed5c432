import type { V1CustomResourceDefinitionSpec, V1ServiceStatus } from "@kubernetes/client-node";
import { recordName } from "#controller/mod.ts";
import { poolAnnotation, takenOverAnnotation } from "#core/ipam/mod.ts";
import type { Json } from "#k8s/mod.ts";
import {
  configMaps,
  ignoreMissing,
  type KubeClient,
  type KubeObject,
  type ResourceType,
  resources,
} from "#k8s/mod.ts";
import type { Detail } from "./texts.ts";

export interface Leftover {
  /** `Service default/web`. */
  readonly object: string;
  readonly detail?: Detail;
  remove(): Promise<void>;
}

/** Annotations that controllers write to Services; the last one is MetalLB's old name of the first. */
const ownAnnotations = [poolAnnotation, takenOverAnnotation, "metallb.universe.tf/ip-allocated-from-pool"];
/** Pods of the manifests and of the chart. */
const podSelectors = [
  "app=metallb,component in (controller,speaker)",
  "app.kubernetes.io/name=metallb,app.kubernetes.io/component in (controller,speaker)",
];

/** Running controllers and speakers, which would write the removed objects again. */
export async function runningPods(client: KubeClient): Promise<string[]> {
  const lists = await Promise.all(
    podSelectors.map((labelSelector) => client.list(resources.pods, { labelSelector })),
  );
  return lists.flatMap(({ items }) => items.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`));
}

/** Everything that `kubectl delete -f` and `helm uninstall` leave, in the order of removal. */
export async function findLeftovers(client: KubeClient, namespace: string): Promise<Leftover[]> {
  const [webhooks, services, definitions, leases, records] = await Promise.all([
    client.list(resources.validatingWebhookConfigurations, {
      fieldSelector: "metadata.name=metallb-webhook-configuration",
    }),
    client.list(resources.services),
    client.list(resources.customResourceDefinitions),
    client.list(resources.leases, { namespace, fieldSelector: "metadata.name=metallb-controller" }),
    client.list(configMaps, { namespace, fieldSelector: `metadata.name=${recordName}` }),
  ]);
  const kinds = definitions.items.filter(({ metadata }) => metadata.name.endsWith(".metallb.io"));
  return [
    ...webhooks.items.map((object) => whole(client, resources.validatingWebhookConfigurations, object)),
    ...services.items
      .filter(({ metadata }) => ownAnnotations.some((name) => metadata.annotations?.[name] !== undefined))
      .map((service) => addressOf(client, service)),
    ...(await Promise.all(kinds.map((definition) => kindOf(client, definition)))),
    ...leases.items.map((object) => whole(client, resources.leases, object)),
    ...records.items.map((object) => whole(client, configMaps, object)),
  ];
}

function whole(client: KubeClient, resource: ResourceType, { metadata }: KubeObject): Leftover {
  const { name, namespace } = metadata;
  return {
    object: `${resource.kind} ${namespace ? `${namespace}/` : ""}${name}`,
    remove: () => client.remove(resource, name, namespace).catch(ignoreMissing),
  };
}

/** The Service stays; its address and MetalLB's annotations are removed. */
function addressOf(client: KubeClient, { metadata, status }: KubeObject): Leftover {
  const { name, namespace = "" } = metadata;
  const { loadBalancer } = (status ?? {}) as Json<V1ServiceStatus>;
  const addresses = (loadBalancer?.ingress ?? []).flatMap(({ ip }) => ip ?? []);
  return {
    object: `Service ${namespace}/${name}`,
    detail: { key: "address", values: { addresses: addresses.join(", ") } },
    async remove() {
      const annotations = Object.fromEntries(ownAnnotations.map((key) => [key, null]));
      try {
        const target = { name, namespace, subresource: "status" } as const;
        await client.patch(resources.services, target, "merge", { status: { loadBalancer: null } });
        await client.patch(resources.services, { name, namespace }, "merge", { metadata: { annotations } });
      } catch (error) {
        ignoreMissing(error);
      }
    },
  };
}

async function kindOf(client: KubeClient, definition: KubeObject): Promise<Leftover> {
  const { group, names, scope, versions, conversion } = definition.spec as V1CustomResourceDefinitionSpec;
  const { name } = definition.metadata;
  const version = versions.find(({ storage }) => storage)?.name ?? "";
  const { items } = await client.list({ group, version, ...names, namespaced: scope === "Namespaced" });
  const { remove, object } = whole(client, resources.customResourceDefinitions, definition);
  return {
    object,
    detail: { key: "objects", values: { count: items.length } },
    async remove() {
      // The API server converts the objects before it deletes them, but the conversion webhook no longer exists.
      if (conversion?.strategy === "Webhook") {
        const body = { spec: { conversion: { strategy: "None", webhook: null } } };
        await client.patch(resources.customResourceDefinitions, { name }, "merge", body).catch(ignoreMissing);
      }
      await remove();
    },
  };
}
