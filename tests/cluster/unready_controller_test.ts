// @lane cluster
/** In a first installation, no controller becomes ready. `status` follows the chain from the waiting speakers to the cause. */
import { expect, onTestFinished, test } from "bun:test";
import { untilSaid } from "./harness/client.ts";
import { nodes } from "./harness/plan.ts";
import { provideImage, untilRolledOut } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { audit, cluster, system, terminal } from "./harness/shared.ts";

const install = "kubectl apply -f k8s/manifests/rendered/metallb-native.yaml";
const dropForwarded =
  "table inet host { chain forwarded { type filter hook forward priority 0; tcp dport 6443 drop; }; }";
const nftOnNodes = (script: string) => Promise.all(nodes.map((node) => cluster.exec(node, "nft", script)));
const openFirewalls = () => nftOnNodes("add table inet host; delete table inet host");

async function expectOnlyProblem(code: string, detail: RegExp): Promise<void> {
  const status = await untilSaid("status", new RegExp(`${detail.source}[\\s\\S]*#${code}`));
  expect(status.match(/problems\.md#\S+/g)).toEqual([`problems.md#${code}`]);
}

onCluster("a controller that does not become ready", {}, () => {
  test("is the one problem while it is Pending, cannot reach the API server, or lacks a permission", async () => {
    await provideImage();
    onTestFinished(() => Promise.all([openFirewalls(), cluster.kubectl("uncordon", ...nodes)]));
    await nftOnNodes(dropForwarded);
    await cluster.kubectl("cordon", ...nodes);
    await terminal().run(install);
    await expectOnlyProblem("pod.unschedulable", /0\/3 nodes are available/);

    await cluster.kubectl("uncordon", ...nodes);
    await expectOnlyProblem("pod.no-api-server", /wait for the Secret[\s\S]*API server https:\S+/);

    await audit.intend(/^controller .* 403 /);
    await cluster.kubectl("delete", "clusterrolebinding", "metallb-system:controller");
    await system("delete", "rolebinding", "controller");
    await openFirewalls();
    await expectOnlyProblem("pod.forbidden", /is forbidden/);

    await terminal().run(install);
    await untilRolledOut();
    await untilSaid("status", "Nothing needs attention");
  });

  test("check cluster names the kubelets that do not delay a shutdown", async () => {
    await untilSaid("check cluster", `the kubelet on ${nodes.join(", ")} has no shutdownGracePeriod`);
  });
});
