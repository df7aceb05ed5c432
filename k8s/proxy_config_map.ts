/** Finds the ConfigMap with kube-proxy's configuration, and the distribution that generates it. */
import type { V1ConfigMap, V1DaemonSet } from "@kubernetes/client-node";
import { ignoreMissing, type KubeClient, type KubeObject, type ObjectOf, resources } from "./types.ts";

const namespace = "kube-system";
const usualName = "kube-proxy";
/** Since version 1.14, Talos names the ConfigMap after a hash of its content. */
const talosName = /^kube-proxy-config-[0-9a-f]+$/;

/** Outdated ConfigMaps may remain on Talos, so the DaemonSet decides. A user who may not list DaemonSets gets the usual ConfigMap. */
export async function readProxyConfigMap(client: KubeClient): Promise<ObjectOf<V1ConfigMap> | undefined> {
  const options = { namespace, fieldSelector: `metadata.name=${usualName}`, mayLackPermission: true };
  const list = await client.list(resources.daemonSets, options).catch(() => undefined);
  const daemonSet: ObjectOf<V1DaemonSet> | undefined = list?.items[0];
  const mounted = daemonSet?.spec?.template.spec?.volumes?.flatMap(({ configMap }) => configMap?.name ?? []);
  const name = mounted?.find((each) => talosName.test(each)) ?? usualName;
  return await client.get(resources.configMaps, name, namespace).catch(ignoreMissing);
}

/** These distributions generate the ConfigMap from their own configuration, and overwrite any edit. */
export function proxyConfigGenerator({ metadata }: KubeObject): "k0s" | "talos" | undefined {
  if (talosName.test(metadata.name)) return "talos";
  return metadata.labels?.["k0s.k0sproject.io/stack"] ? "k0s" : undefined;
}
