/** Kubernetes objects that the simulated clusters have in common. */
import { readFileSync } from "node:fs";
import { parseAllDocuments } from "yaml";
import type { KubeObject, ResourceType } from "#k8s/mod.ts";

export const ownNamespace = "metallb-system";

const manifests = new Map<string, KubeObject[]>();

/** The objects of a file below k8s/. */
export function readManifest(path: string): KubeObject[] {
  return structuredClone(manifests.getOrInsertComputed(path, parseManifest));
}

function parseManifest(path: string): KubeObject[] {
  const text = readFileSync(new URL(`../../k8s/${path}`, import.meta.url), "utf8");
  return parseAllDocuments(text).map((document) => document.toJS() as KubeObject);
}

/** For kinds whose plural adds an "s". */
export function resourceOf({ apiVersion = "", kind = "", metadata }: KubeObject): ResourceType {
  const [version = "", group = ""] = apiVersion.split("/").reverse();
  return {
    group,
    version,
    kind,
    plural: `${kind.toLowerCase()}s`,
    namespaced: metadata.namespace !== undefined,
  };
}

export function configObject(
  kind: string,
  name: string,
  spec: object,
  annotations?: Record<string, string>,
): KubeObject {
  const apiVersion = `metallb.io/${kind === "BGPPeer" ? "v1beta2" : "v1beta1"}`;
  return {
    apiVersion,
    kind,
    metadata: { name, namespace: ownNamespace, ...(annotations && { annotations }) },
    spec,
  };
}

/** One endpoint on each of the nodes. */
export function sliceOf(service: string, nodes: readonly string[], ready: boolean): KubeObject {
  return {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: { name: service, namespace: "default", labels: { "kubernetes.io/service-name": service } },
    addressType: "IPv4",
    endpoints: nodes.map((nodeName, index) => ({
      addresses: [`10.1.0.${index + 1}`],
      nodeName,
      conditions: { ready },
      targetRef: { kind: "Pod" },
    })),
    ports: [{ name: "", port: 80, protocol: "TCP" }],
  };
}
