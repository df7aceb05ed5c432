/** Reads the Pods and workloads that the forecast gives advice about, or that explain missing endpoints, with the rights of the user. */
import type { V1Deployment, V1Pod, V1PodSpec, V2HorizontalPodAutoscaler } from "@kubernetes/client-node";
import type { SelectorMatch, Workload, WorkloadDeployment } from "#core/cluster/mod.ts";
import { ownerOf, selectorText, servicesOnOneNode, servicesWithoutEndpoints } from "#core/report/mod.ts";
import {
  type Json,
  type KubeObject,
  type ListOptions,
  type ObjectOf,
  type ResourceType,
  resources,
} from "#k8s/mod.ts";
import type { ClusterReading } from "./read_cluster.ts";

/** Each Service costs up to three requests. The storage of further Services stays unknown. */
const servicesMax = 50;
const timeoutMs = 10_000;

/** Every other type of volume counts as storage, so that a type that Kubernetes adds later is treated with care. */
const temporaryVolumeTypes = ["configMap", "downwardAPI", "emptyDir", "image", "projected", "secret"];

/** The labels and annotations with which the addon manager, k0s, K3s or Fleet, and Talos or kpt track what they apply. */
const addonKeys = [
  "addonmanager.kubernetes.io/mode",
  "k0s.k0sproject.io/stack",
  "objectset.rio.cattle.io/hash",
  "config.k8s.io/owning-inventory",
];

/** Lists objects in the namespace of one Service. The result is undefined if the request fails. */
type List = (resource: ResourceType, options?: ListOptions) => Promise<KubeObject[] | undefined>;

type Selector = Readonly<Record<string, string>>;

/** Adds the workloads to the reading's state. A failed request is no error: the forecast then offers no command. */
export async function readWorkloads(
  { state, connection }: ClusterReading,
  only?: readonly string[],
): Promise<void> {
  const signal = AbortSignal.timeout(timeoutMs);
  const readEach = async <Found>(
    all: readonly string[],
    read: (list: List, selector: Selector) => Promise<Found | undefined>,
  ): Promise<Record<string, Found>> => {
    const services = all.filter((service) => only?.includes(service) ?? true).slice(0, servicesMax);
    const entries = services.map(async (service) => {
      const { namespace, selector = {} } = state.allocations.view(service) ?? {};
      const list: List = (resource, options) =>
        connection.client.list(resource, { ...options, namespace, signal, mayLackPermission: true }).then(
          ({ items }) => items,
          () => undefined,
        );
      const found = selectorText(selector) === "" ? undefined : await read(list, selector);
      return found ? [[service, found] as const] : [];
    });
    return Object.fromEntries((await Promise.all(entries)).flat());
  };
  const [byService, withoutEndpoints] = await Promise.all([
    readEach(servicesOnOneNode(state), readWorkload),
    readEach(servicesWithoutEndpoints(state), readMatch),
  ]);
  state.apply({ type: "workloads", byService, withoutEndpoints }, state.now);
}

async function readMatch(list: List, selector: Selector): Promise<SelectorMatch | undefined> {
  const pods = await list(resources.pods, { labelSelector: selectorText(selector), isCached: true });
  if (!pods) return undefined;
  if (pods.some(({ metadata }) => !metadata.deletionTimestamp)) return { hasPods: true };
  for (const resource of [resources.deployments, resources.statefulSets]) {
    const all: ObjectOf<V1Deployment>[] = (await list(resource, { isCached: true })) ?? [];
    const found = all.find(({ spec }) => {
      const labels = spec?.template.metadata?.labels ?? {};
      return (
        spec?.replicas === 0 && Object.entries(selector).every(([name, value]) => labels[name] === value)
      );
    });
    if (found)
      return { hasPods: false, scaledToZero: `${resource.kind.toLowerCase()}/${found.metadata.name}` };
  }
  return { hasPods: false };
}

async function readWorkload(list: List, selector: Selector): Promise<Workload | undefined> {
  const labelSelector = selectorText(selector);
  const pods: ObjectOf<V1Pod>[] = (await list(resources.pods, { labelSelector, isCached: true })) ?? [];
  if (pods.length === 0) return undefined;
  if (pods.some(({ spec }) => hasStorage(spec))) return { hasStorage: true };
  const [name, ...others] = new Set(pods.map(deploymentNameOf));
  if (name === undefined || others.length > 0) return { hasStorage: false };
  return { hasStorage: false, deployment: await readDeployment(list, name) };
}

/** A Deployment names each ReplicaSet after itself and the hash of the Pod template. */
function deploymentNameOf({ metadata }: KubeObject): string | undefined {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller);
  const hash = metadata.labels?.["pod-template-hash"];
  if (owner?.kind !== "ReplicaSet" || !hash || !owner.name.endsWith(`-${hash}`)) return undefined;
  return owner.name.slice(0, -`-${hash}`.length);
}

async function readDeployment(list: List, name: string): Promise<WorkloadDeployment | undefined> {
  const [deployments, autoscalers] = await Promise.all([
    list(resources.deployments, { fieldSelector: `metadata.name=${name}` }),
    list(resources.horizontalPodAutoscalers),
  ]);
  const deployment: ObjectOf<V1Deployment> | undefined = deployments?.[0];
  if (!deployment?.spec || !autoscalers) return undefined;
  const { replicas = 1, strategy, template } = deployment.spec;
  const targets = (autoscalers as ObjectOf<V2HorizontalPodAutoscaler>[]).map(
    ({ spec }) => spec?.scaleTargetRef,
  );
  return {
    name,
    replicas,
    mayNeedSinglePod: hasStorage(template.spec) || strategy?.type === "Recreate",
    hasPlacement: hasPlacement(template.spec),
    isManaged: isManaged(deployment),
    isAutoscaled: targets.some((target) => target?.kind === "Deployment" && target.name === name),
  };
}

function hasStorage({ volumes = [] }: Partial<Json<V1PodSpec>> = {}): boolean {
  return volumes.some((volume) => !temporaryVolumeTypes.some((type) => type in volume));
}

function hasPlacement(spec: Partial<Json<V1PodSpec>> = {}): boolean {
  const { nodeName, nodeSelector = {}, affinity, topologySpreadConstraints } = spec;
  const selectsNodes = Object.keys(nodeSelector).some((label) => label !== "kubernetes.io/os");
  return (
    selectsNodes ||
    Boolean(nodeName ?? affinity?.nodeAffinity ?? affinity?.podAffinity ?? topologySpreadConstraints)
  );
}

function isManaged(deployment: KubeObject): boolean {
  const { labels = {}, annotations = {}, ownerReferences = [] } = deployment.metadata;
  const isAddon = addonKeys.some((key) => key in labels || key in annotations);
  return isAddon || ownerReferences.length > 0 || ownerOf(deployment) !== undefined;
}
