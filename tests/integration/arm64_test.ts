/** The arm64 image on the oldest CPU of its kind: a Raspberry Pi 3 or 4 has nothing beyond ARMv8.0. */
import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { hasDebianMirror } from "#tools/image/debian_sources.ts";
import { Cluster, patienceMs, projectRoot } from "../cluster/harness/cluster.ts";
import { missingPrograms } from "../cluster/harness/control_plane.ts";
import { macOf } from "../cluster/harness/plan.ts";
import { eventually } from "../support/eventually.ts";
import { unpackedImage } from "./harness/unpacked_image.ts";

const lacking =
  process.getuid?.() !== 0 || !hasDebianMirror()
    ? "root on Debian"
    : (["qemu-aarch64", "npm", "arping"].find((name) => !Bun.which(name)) ??
      missingPrograms("etcd", "kube-apiserver"));

/** In the pool of the example. */
const address = "192.168.1.240";
const objects = `
apiVersion: v1
kind: Node
metadata: { name: pi }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { type: LoadBalancer, ports: [{ port: 80 }] }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: web, labels: { kubernetes.io/service-name: web } }
addressType: IPv4
ports: [{ port: 80 }]
endpoints: [{ nodeName: pi, addresses: [10.244.0.2], conditions: { ready: true } }]`;

test.skipIf(lacking !== undefined)(
  `a speaker on a Cortex-A53 reads its configuration, and answers ARP${lacking ? ` (needs ${lacking})` : ""}`,
  async () => {
    const cluster = await Cluster.withoutNodes("arm64");
    try {
      const { root, variables } = await unpackedImage(cluster.state, "--platform=linux/arm64");
      await cluster.kubectl("create", "namespace", "metallb-system");
      await cluster.kubectl("apply", "-k", join(projectRoot, "k8s/crds"));
      await cluster.kubectl("wait", "--for=condition=Established", "crd", "--all");
      await cluster.kubectl("apply", "-f", join(projectRoot, "docs/examples/layer2.yaml"));
      await cluster.apply(objects);
      const status = JSON.stringify({ status: { loadBalancer: { ingress: [{ ip: address }] } } });
      await cluster.kubectl("patch", "service", "web", "--subresource=status", "--type=merge", "-p", status);
      await cluster.startDaemon("speaker", "router", [
        ...["env", ...variables, "prlimit", "--core=0", "qemu-aarch64", "-cpu", "cortex-a53", "-L", root],
        ...[join(root, "usr/bin/metallb"), "speaker", "--kubeconfig", cluster.kubeconfig],
        ...["--namespace", "metallb-system", "--node-name", "pi"],
      ]);
      const answer = async (): Promise<string> =>
        cluster.isRunning("speaker")
          ? cluster.exec("client", "arping", "-r", "-c", "1", "-i", "eth0", address)
          : readFileSync(join(cluster.state, "logs/speaker.log"), "utf8");
      expect(await eventually("the speaker answers", answer, patienceMs, 500)).toStartWith(macOf("router"));
    } finally {
      await cluster.remove();
    }
  },
  4 * patienceMs,
);
