/** Manifests that several tests apply. */
import { webImage } from "./images.ts";
import { addressesOf, type NodeName } from "./plan.ts";
import { afterTest, cluster } from "./shared.ts";

export function apply(...items: object[]): Promise<string> {
  return cluster.apply(listOf(items));
}

export function listOf(items: readonly object[]): string {
  return JSON.stringify({ apiVersion: "v1", kind: "List", items });
}

/** Until {@link endDrain} or the test's end. */
export function drain(node: NodeName): Promise<string> {
  afterTest(() => endDrain(node));
  return cluster.kubectl("annotate", "node", node, "metallb.io/drain=true");
}

export function endDrain(node: NodeName): Promise<string> {
  return cluster.kubectl("annotate", "node", node, "metallb.io/drain-");
}

export function metallb(kind: string, name: string, spec: object, annotations?: object): object {
  const apiVersion = kind === "BGPPeer" ? "metallb.io/v1beta2" : "metallb.io/v1beta1";
  return { apiVersion, kind, metadata: { name, namespace: "metallb-system", annotations }, spec };
}

/** The peers `ipv4` and `ipv6`. */
export function routerPeers(spec: object = {}): object[] {
  return Object.entries(addressesOf("router")).map(([family, peerAddress]) =>
    metallb("BGPPeer", family, { myASN: 64500, peerASN: 64501, peerAddress, ...spec }),
  );
}

/** An advertisement's `nodeSelectors`. */
export function allBut(node: NodeName): object[] {
  return [{ matchExpressions: [{ key: "kubernetes.io/hostname", operator: "NotIn", values: [node] }] }];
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

/** Like {@link web}, but `kubectl drain` takes the Pod away until the cordon ends. It serves until every proxy has given it up. */
export function drainable(node: NodeName, app = "web", container: object = {}, spec: object = {}): object {
  const labels = { app, on: node };
  const startupProbe = { tcpSocket: { port: 80 }, periodSeconds: 1, failureThreshold: 100 };
  const lifecycle = { preStop: { sleep: { seconds: 5 } } };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: `${node}-${app}` },
    spec: {
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: {
          nodeSelector: { "kubernetes.io/hostname": node },
          containers: [{ name: app, image: webImage, lifecycle, startupProbe, ...container }],
          ...spec,
        },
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
  spec: object = {},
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
      ...spec,
    },
  };
}

/** A ServiceAccount, and its binding to a ClusterRole. */
export function accountWithRole(name: string, namespace: string, role: string): object[] {
  const apiGroup = "rbac.authorization.k8s.io";
  return [
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { name, namespace } },
    {
      apiVersion: `${apiGroup}/v1`,
      kind: "ClusterRoleBinding",
      metadata: { name },
      roleRef: { apiGroup, kind: "ClusterRole", name: role },
      subjects: [{ kind: "ServiceAccount", name, namespace }],
    },
  ];
}
