import type {
  V1ClusterRoleBinding,
  V1CustomResourceDefinitionSpec,
  V1ServiceStatus,
} from "@kubernetes/client-node";
import { incidentsFormat, olderFormat, recentFormat } from "#controller/mod.ts";
import { safeModeName } from "#core/cluster/mod.ts";
import { addressRecord, poolAnnotation, takenOverAnnotation } from "#core/ipam/mod.ts";
import type { Json } from "#k8s/mod.ts";
import {
  hasCode,
  ignoreMissing,
  type KubeClient,
  type KubeObject,
  type ObjectOf,
  type ResourceType,
  resources,
  statusWriterOf,
} from "#k8s/mod.ts";
import { translate } from "./texts.ts";

export interface Leftover {
  /** `Service default/web`. */
  readonly object: string;
  readonly detail?: string;
  remove(): Promise<void>;
}

/** Annotations that controllers write to Services; the last one is MetalLB's old name of the first. */
const ownAnnotations = [poolAnnotation, takenOverAnnotation, "metallb.universe.tf/ip-allocated-from-pool"];

/** The definitions of frr-k8s and of MetalLB's operator also end with `metallb.io`, and those programs may still be in use. */
const ownDefinitions = Object.values(resources)
  .filter(({ group }) => group === "metallb.io")
  .map(({ plural }) => plural)
  .concat("addresspools") // MetalLB had this kind before version 0.14.
  .map((plural) => `${plural}.metallb.io`);
/** The right to patch Pods is removed before the policy that limits it. */
const accessKinds = [
  resources.clusterRoleBindings,
  resources.clusterRoles,
  resources.validatingAdmissionPolicyBindings,
  resources.validatingAdmissionPolicies,
];

/** Everything that `kubectl delete -f` and `helm uninstall` leave, in the order of removal. */
export async function findLeftovers(client: KubeClient, namespace: string): Promise<Leftover[]> {
  const named = async (resource: ResourceType, name: string): Promise<Leftover[]> => {
    const { items } = await client.list(resource, { namespace, fieldSelector: `metadata.name=${name}` });
    return items.map((object) => whole(client, resource, object));
  };
  const services = await client.list(resources.services);
  const definitions = await client.list(resources.customResourceDefinitions);
  const kinds = definitions.items.filter(({ metadata }) => ownDefinitions.includes(metadata.name));
  return [
    ...(await named(resources.validatingWebhookConfigurations, "metallb-webhook-configuration")),
    ...(await accessRules(client, namespace)),
    ...services.items
      .filter(({ metadata }) => ownAnnotations.some((name) => metadata.annotations?.[name] !== undefined))
      .map((service) => addressOf(client, service)),
    ...(await Promise.all(kinds.map((definition) => kindOf(client, definition)))),
    ...(await named(resources.leases, "metallb-controller")),
    ...(await named(resources.configMaps, addressRecord.configMap)),
    ...(await named(resources.configMaps, incidentsFormat.configMap)),
    ...(await named(resources.configMaps, recentFormat.configMap)),
    ...(await named(resources.configMaps, olderFormat.configMap)),
    ...(await named(resources.configMaps, safeModeName)),
  ];
}

/** An overlay's rules remain if the user uninstalls with another manifest. Deleting the namespace does not remove them. */
async function accessRules(client: KubeClient, namespace: string): Promise<Leftover[]> {
  const leftovers: Leftover[] = [];
  for (const resource of accessKinds) {
    // Kubernetes has admission policies since version 1.30.
    const { items = [] } = (await client.list(resource).catch(warnIfForbidden).catch(ignoreMissing)) ?? {};
    const own = items.filter((object) => isFromManifests(object) || isConsoleBinding(object, namespace));
    for (const object of own) {
      const leftover = whole(client, resource, object);
      leftovers.push({ ...leftover, remove: () => leftover.remove().catch(warnIfForbidden) });
    }
  }
  return leftovers;
}

/** An account that may not manage access rules can still remove everything else. */
function warnIfForbidden(error: unknown): undefined {
  if (!hasCode(error, 403)) throw error;
  console.warn(translate("skipped", { reason: (error as Error).message }));
}

function isFromManifests({ metadata: { name, labels } }: KubeObject): boolean {
  return labels?.app === "metallb" && name.startsWith("metallb-");
}

/** The login page and the manual tell the user to create this binding. */
function isConsoleBinding(
  { metadata, roleRef, subjects = [] }: ObjectOf<Partial<V1ClusterRoleBinding>>,
  namespace: string,
): boolean {
  const { name } = metadata;
  const hasConsoleRole = [`${name}-admin`, `${name}-viewer`].includes(roleRef?.name ?? "");
  const isForOwnAccount = subjects.every(
    (subject) => subject.name === name && subject.namespace === namespace,
  );
  return /metallb.*-console$/.test(name) && hasConsoleRole && isForOwnAccount;
}

function whole(client: KubeClient, resource: ResourceType, { metadata }: KubeObject): Leftover {
  const { name, namespace } = metadata;
  return {
    object: `${resource.kind} ${namespace ? `${namespace}/` : ""}${name}`,
    remove: () => client.remove(resource, name, namespace).catch(ignoreMissing),
  };
}

/** The Service stays; MetalLB's annotations are removed, and so is the address unless another load balancer wrote it. */
function addressOf(client: KubeClient, { metadata, status }: KubeObject): Leftover {
  const { name, namespace = "" } = metadata;
  const { loadBalancer } = (status ?? {}) as Json<V1ServiceStatus>;
  const keepsAddress = statusWriterOf({ metadata }) === "other";
  const addresses = (loadBalancer?.ingress ?? []).flatMap(({ ip }) => ip ?? []);
  return {
    object: `Service ${namespace}/${name}`,
    detail: translate(keepsAddress ? "foreignAddress" : "address", { addresses: addresses.join(", ") }),
    async remove() {
      const annotations = Object.fromEntries(ownAnnotations.map((key) => [key, null]));
      const patch = (body: object, subresource?: "status") =>
        client
          .patch(resources.services, { name, namespace, subresource }, "merge", body)
          .catch(ignoreMissing);
      if (!keepsAddress) await patch({ status: { loadBalancer: null } }, "status");
      await patch({ metadata: { annotations } });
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
    detail: translate("objects", { count: items.length }),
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
