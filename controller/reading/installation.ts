/** Finds the installation that a command is about. */
import { type Connection, connectKubernetes, type KubeClient, resources, speakerSelector } from "#k8s/mod.ts";

const usualNamespace = "metallb-system";
/** MetalLB's chart labels its speakers differently from its manifests. The Pods of our chart have both sets of labels. */
const chartSelector = "app.kubernetes.io/component=speaker";
export const notSpeakerSelector = "component!=speaker,app.kubernetes.io/component!=speaker";

export interface InstallationOptions {
  readonly kubeconfig?: string;
  readonly context?: string;
  /** If it is absent, the namespace is the one in which the speakers run. */
  readonly namespace?: string;
  readonly version: string;
}

export async function connectToInstallation(options: InstallationOptions): Promise<Connection> {
  const { kubeconfig, context, namespace, version } = options;
  const connection = await connectKubernetes({ kubeconfig, context, userAgent: `metallb/${version}` });
  return { ...connection, namespace: namespace ?? (await namespaceOfSpeakers(connection.client)) };
}

/** The label selector that finds the speakers' Pods. */
export async function speakerLabels(client: KubeClient, namespace: string): Promise<string> {
  const [ofManifests, ofChart] = await speakerNamespaces(client, namespace);
  return ofChart.length > ofManifests.length ? chartSelector : speakerSelector;
}

async function namespaceOfSpeakers(client: KubeClient): Promise<string> {
  if ((await speakerNamespaces(client, usualNamespace)).flat().length > 0) return usualNamespace;
  const [first = usualNamespace, ...others] = new Set((await speakerNamespaces(client)).flat().sort());
  if (others.length === 0) return first;
  throw new Error(
    `Speakers run in the namespaces ${[first, ...others].join(", ")}. Choose one with --namespace`,
  );
}

/** The namespace of each speaker Pod, for each set of labels. A refusal is reported later, by the request that needs the Pods. */
function speakerNamespaces(client: KubeClient, namespace?: string): Promise<[string[], string[]]> {
  const find = (labelSelector: string): Promise<string[]> =>
    client.list(resources.pods, { namespace, labelSelector }).then(
      ({ items }) => items.map(({ metadata }) => metadata.namespace ?? ""),
      () => [],
    );
  return Promise.all([find(speakerSelector), find(chartSelector)]);
}
