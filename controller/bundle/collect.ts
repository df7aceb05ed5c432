/** Collects the objects and Pod logs for a support bundle, with secrets removed. */
import { stringify } from "yaml";
import { type Connection, errorMessage, type KubeObject, type ResourceType, resources } from "#k8s/mod.ts";
import { redact, redactText } from "./redact.ts";

export type Source = Pick<Connection, "client" | "namespace" | "podLog">;

export interface Collected {
  /** The text of each file, by its path in the archive. */
  files: Record<string, string>;
  /** Sentences about what could not be read. */
  missing: string[];
}

/** The resources that are cluster-scoped, or are read from all namespaces. Secrets are never read. */
const everywhere: readonly ResourceType[] = [
  resources.nodes,
  resources.services,
  resources.endpointSlices,
  resources.validatingWebhookConfigurations,
  resources.clusterRoles,
  resources.clusterRoleBindings,
];

/** The resources that are read only from the namespace of the configuration. */
const own: readonly ResourceType[] = [
  ...Object.values<ResourceType>(resources).filter(({ group }) => group === "metallb.io"),
  resources.pods,
  resources.events,
  resources.deployments,
  resources.leases,
  resources.daemonSets,
  resources.configMaps,
  resources.roles,
  resources.roleBindings,
];

const logLinesMax = 5_000;
/** The size limit of all logs together, because the bundle is built in memory. */
const logBytesMax = 64 * 1024 * 1024;
/** This many objects are written in a row before other work gets a turn. */
const objectsAtOnce = 20;

/** Which objects of a resource belong in the bundle. Of any other resource, all objects do. */
const isOurs: Readonly<Record<string, (object: KubeObject) => boolean>> = {
  services: ({ spec }) => (spec as { type?: string } | undefined)?.type === "LoadBalancer",
  validatingwebhookconfigurations: ({ metadata }) => metadata.name.includes("metallb"),
  clusterroles: ({ metadata }) => metadata.name.includes("metallb"),
  clusterrolebindings: ({ metadata }) => metadata.name.includes("metallb"),
};

/**
 * Reads what is needed to diagnose a problem without access to the cluster. What cannot be read is listed and left out.
 */
export async function collect({ client, namespace, podLog }: Source): Promise<Collected> {
  const files: Collected["files"] = {};
  const missing: string[] = [];
  const lists = new Map<ResourceType, KubeObject[]>();
  for (const resource of [...everywhere, ...own]) {
    const scope = everywhere.includes(resource) ? {} : { namespace };
    try {
      lists.set(resource, (await client.list(resource, scope)).items);
    } catch (error) {
      missing.push(`${resource.plural}: ${errorMessage(error)}`);
    }
  }
  const served = (lists.get(resources.services) ?? []).filter((one) => isOurs.services?.(one));
  const names = new Set(served.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`));
  for (const [resource, objects] of lists) {
    const { plural, group } = resource;
    const kept = objects.filter((object) =>
      plural === "endpointslices" ? names.has(serviceOf(object)) : (isOurs[plural]?.(object) ?? true),
    );
    if (kept.length > 0) files[`objects/${group || "core"}/${plural}.yaml`] = await documents(kept);
  }
  let logBytes = 0;
  for (const { metadata } of lists.get(resources.pods) ?? []) {
    for (const previous of [false, true]) {
      const log = await podLog(namespace, metadata.name, { tailLines: logLinesMax, previous }).catch(
        (error: unknown) => {
          if (!previous) missing.push(`log of ${metadata.name}: ${errorMessage(error)}`);
          return "";
        },
      );
      logBytes += log.length;
      if (log !== "") files[`logs/${metadata.name}${previous ? ".previous" : ""}.log`] = redactText(log);
    }
    if (logBytes > logBytesMax) {
      missing.push(`logs after that of ${metadata.name}: all together they are too large`);
      break;
    }
  }
  return { files, missing };
}

function serviceOf({ metadata }: KubeObject): string {
  return `${metadata.namespace}/${metadata.labels?.["kubernetes.io/service-name"]}`;
}

async function documents(objects: readonly KubeObject[]): Promise<string> {
  const texts: string[] = [];
  for (const object of objects) {
    texts.push(stringify(redact(object), { lineWidth: 0 }));
    if (texts.length % objectsAtOnce === 0) await Bun.sleep(0);
  }
  return texts.join("---\n");
}
