/** Manifests that several tests apply. */
import { webImage } from "./images.ts";
import type { NodeName } from "./plan.ts";
import { cluster } from "./shared.ts";

export function apply(...items: object[]): Promise<string> {
  return cluster.apply(JSON.stringify({ apiVersion: "v1", kind: "List", items }));
}

export function metallb(kind: string, name: string, spec: object): object {
  const apiVersion = kind === "BGPPeer" ? "metallb.io/v1beta2" : "metallb.io/v1beta1";
  return { apiVersion, kind, metadata: { name, namespace: "metallb-system" }, spec };
}

/** One Pod on the node, with the labels `app: web`, `node` and the given ones. */
export function web(node: NodeName, labels: object = {}): object {
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: node },
    spec: {
      selector: { matchLabels: { node } },
      template: {
        metadata: { labels: { app: "web", node, ...labels } },
        spec: { nodeName: node, containers: [{ name: "web", image: webImage }] },
      },
    },
  };
}

/** Port 80, in both families. */
export function dualStackService(
  name: string,
  annotations: object,
  policy: string,
  selector: object,
): object {
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name, annotations },
    spec: {
      type: "LoadBalancer",
      ipFamilyPolicy: "RequireDualStack",
      externalTrafficPolicy: policy,
      selector,
      ports: [{ port: 80 }],
    },
  };
}
