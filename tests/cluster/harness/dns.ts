/** The cluster's DNS, which is CoreDNS. */
import { join } from "node:path";
import { condaProgram } from "../../packages/conda.ts";
import type { Cluster } from "./cluster.ts";
import { writeImages } from "./images.ts";
import { accountWithRole, listOf } from "./objects.ts";

const image = "localhost/coredns:1";
export const dnsAddress = "10.96.0.10";

/** The fields of a CoreDNS container. Its Pod needs {@link dnsPod}. */
export const dnsContainer = {
  image,
  volumeMounts: [{ name: "config", mountPath: "/config" }],
  startupProbe: { httpGet: { port: 8181, path: "/ready" }, periodSeconds: 1, failureThreshold: 100 },
};
export const dnsPod = {
  serviceAccountName: "coredns",
  volumes: [{ name: "config", configMap: { name: "coredns" } }],
};

/** Provides what the Pods of CoreDNS need in that namespace: the image, the account and the configuration. */
export async function prepareDns(cluster: Cluster, namespace: string): Promise<void> {
  const coredns = condaProgram("coredns");
  if (!coredns) throw new Error("CoreDNS is missing; ./run packages installs it");
  const archive = join(cluster.state, "coredns.tar");
  // ldd does not name its loader, which the second program brings.
  await writeImages(archive, { [image]: [coredns, "-conf", "/config/Corefile"] }, [coredns, "/bin/sleep"]);
  await cluster.importImages(archive);
  const configuration = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "coredns", namespace },
    data: { Corefile: ". {\n ready\n kubernetes cluster.local\n}" },
  };
  await cluster.apply(listOf([...accountWithRole("coredns", namespace, "view"), configuration]));
}

/** Installs one Pod, as K3s does. */
export async function installDns(cluster: Cluster): Promise<void> {
  const namespace = "kube-system";
  const labels = { "k8s-app": "kube-dns" };
  const spec = { ...dnsPod, containers: [{ name: "coredns", ...dnsContainer }] };
  const deployment = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "coredns", namespace },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
  const service = {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "kube-dns", namespace },
    spec: { clusterIP: dnsAddress, selector: labels, ports: [{ port: 53, protocol: "UDP" }] },
  };
  await prepareDns(cluster, namespace);
  await cluster.apply(listOf([deployment, service]));
  await cluster.kubectl("-n", namespace, "rollout", "status", "deployment/coredns");
}
