import type { V1ConfigMap, V1CustomResourceDefinitionSpec, V1Secret } from "@kubernetes/client-node";
import {
  type ConfigKind,
  type ConfigObject,
  configKinds,
  configObject,
  configResources,
  hasCode,
  type KubeClient,
  KubeError,
  type KubeObject,
  type ObjectOf,
  type ResourceType,
  readProxyConfigMap,
  resources,
  serviceView,
  type VersionedService,
} from "#k8s/mod.ts";
import { ringSecretName } from "./installation.ts";
import { type CheckedNode, checkedNode } from "./nodes.ts";
import { installedIn } from "./workload.ts";

/** Undefined: it could not be read, and {@link ClusterFacts.unread} says why. */
type Read<T> = T | undefined;

/** An object as our code reads it, and as it is stored: MetalLB's definitions may have fields that ours lack. */
export interface InstalledObject extends ConfigObject {
  readonly stored: KubeObject;
}

export function installedObject(stored: KubeObject): InstalledObject {
  return { ...configObject(stored), stored };
}

/** The objects of the cluster that both checks need. */
export interface ClusterFacts {
  readonly namespace: string;
  /** The Deployments of all namespaces, or only of MetalLB's if the user may not list the others. */
  readonly deployments: Read<readonly KubeObject[]>;
  readonly daemonSets: Read<readonly KubeObject[]>;
  readonly definitions: Read<readonly KubeObject[]>;
  /** The ConfigMaps of kube-system that describe the network. For an upgrade, MetalLB's are included if they exist. */
  readonly configMaps: ReadonlyMap<string, ObjectOf<V1ConfigMap>>;
  readonly namespaces: Read<readonly KubeObject[]>;
  readonly nodes: Read<readonly CheckedNode[]>;
  /** The pools of Cilium and Calico. */
  readonly otherPools: readonly KubeObject[];
  readonly unread: readonly { readonly what: string; readonly why: string }[];
}

export interface UpgradeFacts extends ClusterFacts {
  readonly webhooks: Read<readonly KubeObject[]>;
  /** Roles, ClusterRoles and their bindings. */
  readonly rights: Read<readonly KubeObject[]>;
  readonly services: Read<readonly VersionedService[]>;
  readonly configuration: Readonly<Record<ConfigKind, readonly InstalledObject[]>>;
  /** Kinds of the configuration that could not be read; their list above is empty. */
  readonly unreadKinds: ReadonlySet<ConfigKind>;
  readonly frrConfigurations: Read<readonly KubeObject[]>;
  /** The Secret of the ring; null: there is none. */
  readonly ringSecret: Read<ObjectOf<V1Secret> | null>;
}

const otherPoolKinds = /^(ciliumloadbalancerippools\.cilium\.io|ippools\.(crd\.)?projectcalico\.org)$/;
const ownMaps = ["config", "bgpextras", "metallb-excludel2", "metallb-memberlist-config"];
const systemMaps = ["cilium-config", "calico-config"];

/** Reads by get and list only. A refused request is noted in `unread`, and the others continue. */
function readerOf(client: KubeClient) {
  const unread: { what: string; why: string }[] = [];
  const attempt = async <T>(what: string, ask: () => Promise<T>, absent: T): Promise<T | undefined> => {
    try {
      return await ask();
    } catch (error) {
      if (hasCode(error, 404)) return absent;
      if (!(error instanceof KubeError) || (error.code !== 403 && error.code !== 401)) throw error;
      unread.push({ what, why: error.message });
      return undefined;
    }
  };
  const list = (resource: ResourceType, inside?: string) =>
    attempt(
      inside === undefined ? resource.plural : `${resource.plural} of ${inside}`,
      async () => (await client.list(resource, { namespace: inside })).items,
      [] as KubeObject[],
    );
  const getMaps = async (names: readonly string[], inside: string) => {
    const maps = await Promise.all(
      names.map((name) =>
        attempt(
          `configmap ${inside}/${name}`,
          () => client.get(resources.configMaps, name, inside),
          undefined,
        ),
      ),
    );
    return maps.flatMap((map) => (map ? [[map.metadata.name, map] as const] : []));
  };
  return { unread, attempt, list, getMaps };
}

export async function readClusterFacts(client: KubeClient, namespace: string): Promise<ClusterFacts> {
  const { unread, attempt, list, getMaps } = readerOf(client);
  /** In all namespaces, or only in MetalLB's if the former is refused. */
  const wide = async (resource: ResourceType) => (await list(resource)) ?? (await list(resource, namespace));

  const [deployments, daemons, definitions, namespaces, nodes, maps, proxyMap] = await Promise.all([
    wide(resources.deployments),
    wide(resources.daemonSets),
    list(resources.customResourceDefinitions),
    list(resources.namespaces),
    list(resources.nodes),
    getMaps(systemMaps, "kube-system"),
    attempt("configmap kube-system/kube-proxy", () => readProxyConfigMap(client), undefined),
  ]);
  if (proxyMap) maps.push(["kube-proxy", proxyMap]);
  const otherPools = await Promise.all(
    (definitions ?? [])
      .filter(({ metadata }) => otherPoolKinds.test(metadata.name))
      .flatMap(servedType)
      .map((resource) => list(resource)),
  );
  return {
    namespace,
    deployments,
    daemonSets: daemons,
    definitions,
    configMaps: new Map(maps),
    namespaces,
    nodes: nodes?.map(checkedNode),
    otherPools: otherPools.flatMap((pools) => pools ?? []),
    unread,
  };
}

export async function readFacts(client: KubeClient, namespace: string): Promise<UpgradeFacts> {
  const cluster = await readClusterFacts(client, namespace);
  const { unread, attempt, list, getMaps } = readerOf(client);
  const [webhooks, services, frr, ...rights] = await Promise.all([
    list(resources.validatingWebhookConfigurations),
    list(resources.services),
    list(resources.frrConfigurations),
    list(resources.clusterRoles),
    list(resources.roles, namespace),
    list(resources.clusterRoleBindings),
    list(resources.roleBindings, namespace),
  ]);
  const maps = await getMaps(ownMaps, namespace);
  const configuration = {} as Record<ConfigKind, InstalledObject[]>;
  const unreadKinds = new Set<ConfigKind>();
  for (const kind of configKinds) {
    const found = await list(configResources[kind], namespace);
    configuration[kind] = found?.map(installedObject) ?? [];
    if (!found) unreadKinds.add(kind);
  }
  const secretName = ringSecretName(installedIn(cluster));
  const getSecret = (name: string) =>
    attempt<KubeObject | null>(`secret ${name}`, () => client.get(resources.secrets, name, namespace), null);
  const ringSecret = secretName === undefined ? null : await getSecret(secretName);
  return {
    ...cluster,
    webhooks,
    rights: rights.every((each) => each !== undefined) ? rights.flat() : undefined,
    configMaps: new Map([...maps, ...cluster.configMaps]),
    services: services?.map(serviceView),
    configuration,
    unreadKinds,
    frrConfigurations: frr,
    ringSecret,
    unread: [...cluster.unread, ...unread],
  };
}

/** The version depends on the release of the program. */
function servedType(definition: KubeObject): ResourceType[] {
  const { group, names, scope, versions } = definition.spec as V1CustomResourceDefinitionSpec;
  const version = versions.find(({ served }) => served)?.name;
  const { plural, kind } = names;
  return version === undefined ? [] : [{ group, version, plural, kind, namespaced: scope === "Namespaced" }];
}
