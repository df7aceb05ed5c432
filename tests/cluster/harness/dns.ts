/** CoreDNS with one Pod, as K3s has it. */
import { join } from "node:path";
import { condaProgram } from "../../packages/conda.ts";
import type { Cluster } from "./cluster.ts";
import { writeImages } from "./images.ts";
import { nodes } from "./plan.ts";

const image = "localhost/coredns:1";
export const dnsAddress = "10.96.0.10";

const manifest = `
apiVersion: v1
kind: List
items:
  - { apiVersion: v1, kind: ServiceAccount, metadata: { name: coredns } }
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: { name: coredns }
    roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view }
    subjects: [{ kind: ServiceAccount, name: coredns, namespace: kube-system }]
  - apiVersion: v1
    kind: ConfigMap
    metadata: { name: coredns }
    data: { Corefile: ". {\\n ready\\n kubernetes cluster.local\\n}" }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: coredns }
    spec:
      selector: { matchLabels: { k8s-app: kube-dns } }
      template:
        metadata: { labels: { k8s-app: kube-dns } }
        spec:
          serviceAccountName: coredns
          volumes: [{ name: config, configMap: { name: coredns } }]
          containers:
            - name: coredns
              image: ${image}
              volumeMounts: [{ name: config, mountPath: /config }]
              startupProbe: { httpGet: { port: 8181, path: /ready }, periodSeconds: 1, failureThreshold: 100 }
  - apiVersion: v1
    kind: Service
    metadata: { name: kube-dns }
    spec: { clusterIP: ${dnsAddress}, selector: { k8s-app: kube-dns }, ports: [{ port: 53, protocol: UDP }] }
`;

export async function installDns(cluster: Cluster): Promise<void> {
  const coredns = condaProgram("coredns");
  const archive = join(cluster.state, "coredns.tar");
  // ldd does not name its loader, which the second program brings.
  await writeImages(archive, { [image]: [coredns, "-conf", "/config/Corefile"] }, [coredns, "/bin/sleep"]);
  for (const node of nodes) await cluster.exec(node, "ctr", "-n", "k8s.io", "images", "import", archive);
  await cluster.kubectlWith(manifest, "-n=kube-system", "apply");
  await cluster.kubectl("-n=kube-system", "rollout", "status", "deployment/coredns");
}
