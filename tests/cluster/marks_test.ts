// @lane cluster
/** docs/dead_nodes.md: the controller marks a dead node's Pods, and only then. */

import { beforeEach, expect, test } from "bun:test";
import { until, untilSaid } from "./harness/client.ts";
import { missingPrograms } from "./harness/control_plane.ts";
import { faults, healSwitch, victim } from "./harness/drill.ts";
import { webImage } from "./harness/images.ts";
import { appClusterIp, ingressAddress, ingressManifest, installIngress } from "./harness/ingress.ts";
import { dropMatching } from "./harness/injections.ts";
import { apply, listOf, metallb, web } from "./harness/objects.ts";
import { nodes } from "./harness/plan.ts";
import { untilRolledOut } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, cluster, system } from "./harness/shared.ts";

const objects = [
  metallb("IPAddressPool", "ingress", { addresses: [`${ingressAddress}/32`] }),
  metallb("L2Advertisement", "all", {}),
  ...nodes.map((node) => web(node)),
];
const marks = ["events", "--all-namespaces", "--field-selector=reason=MetalLBNodeDead"];
const podOn = async (node: string) =>
  JSON.parse(await cluster.kubectl("get", "pods", "-l", `node=${node}`, "-o=json")).items[0];
const readyOf = ({ status }) => status.conditions.find(({ type }) => type === "Ready");
const drop = (match: string) => dropMatching(cluster, [match]);
const daemons = (name: string, service: object = {}): object[] => [
  {
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata: { name },
    spec: {
      selector: { matchLabels: { name } },
      updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
      template: {
        metadata: { labels: { name } },
        spec: {
          terminationGracePeriodSeconds: 1,
          containers: [{ name: "web", image: webImage, imagePullPolicy: "Never" }],
        },
      },
    },
  },
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name },
    spec: { selector: { name }, ports: [{ port: 80 }], ...service },
  },
];

onCluster("marked Pods", { rights: "marks", objects, lacking: missingPrograms("traefik") }, () => {
  beforeEach(async () => {
    await apply({
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "web" },
      spec: { selector: { app: "web" }, ports: [{ port: 80 }] },
    });
    afterTest(() => cluster.kubectl("delete", "service", "web"));
    afterTest(() => healSwitch(cluster));
    await cluster.kubectl("delete", ...marks);
    await untilSaid("status", "Nothing needs attention");
  });

  test("after a power cut of the leader's node, Traefik and a cluster IP avoid its Pod before Kubernetes notices", async () => {
    afterTest(() => cluster.kubectlWith(ingressManifest(), "delete", "--wait=false"));
    await installIngress(cluster);
    await untilSaid(`explain ${ingressAddress}`, "default/traefik");
    const [leader] = (
      await system("get", "lease", "metallb-controller", "-o=jsonpath={..holderIdentity}")
    ).split("_");
    const node = await system("get", "pod", leader, "-o=jsonpath={.spec.nodeName}");
    const before = await podOn(node);
    await cluster.stop(node);
    for (const [from, address] of [
      ["client", ingressAddress],
      [nodes.find((other) => other !== node), appClusterIp],
    ])
      await until(`${address} answers 40 times in a row`, () =>
        cluster.exec(
          from,
          "curl",
          "-fsSm1",
          "--fail-early",
          "-HConnection: close",
          "--noproxy",
          "*",
          `http://${address}/?[1-40]`,
        ),
      );
    expect(await cluster.kubectl("get", "node", node)).toContain(" Ready ");
    const after = await podOn(node);
    expect(readyOf(after)).toMatchObject({ status: "False", reason: "MetalLBNodeDead" });
    const rest = (pod) => ({
      ...pod.status,
      conditions: pod.status.conditions.filter((each) => each !== readyOf(pod)),
    });
    expect(rest(after)).toEqual(rest(before));
    await until("the Pod has its event", async () =>
      (await cluster.kubectl("get", ...marks)).includes(before.metadata.name),
    );
    await cluster.start(node);
    await until("the Pod is ready again", async () => readyOf(await podOn(node)).status === "True");
  });

  test("a silence of 10 s leaves no mark, and spares Services with a policy Local and a stuck rollout", async () => {
    const extras = listOf([
      ...daemons("agent", { internalTrafficPolicy: "Local" }),
      ...daemons("edge", { type: "NodePort", externalTrafficPolicy: "Local" }),
      ...daemons("stuck"),
    ]);
    afterTest(() => cluster.kubectlWith(extras, "delete"));
    await cluster.apply(extras);
    for (const name of ["agent", "edge", "stuck"])
      await cluster.kubectl("rollout", "status", `daemonset/${name}`);
    // With a surge, every node keeps its old Pod.
    await cluster.kubectl("set", "image", "daemonset/stuck", "web=localhost/typo:1");
    const before = await podOn(victim);
    // A kubelet that is first would hide the controller's write.
    const kubelet = (await cluster.exec(victim, "pgrep", "-x", "kubelet")).trim();
    const signalKubelet = (signal: string) => cluster.exec(victim, "kill", signal, kubelet);
    await signalKubelet("-STOP");
    try {
      // These speakers lack NET_ADMIN, so they wait for the failover delay of 5 s.
      await faults["silent-10"].run(cluster);
      await until("the Pod is ready again", async () => readyOf(await podOn(victim)).status === "True");
    } finally {
      await signalKubelet("-CONT");
    }
    expect((await podOn(victim)).status).toEqual(before.status);
    const marked = await cluster.kubectl("get", ...marks);
    expect(marked).toContain(`pod/${victim}`);
    expect(marked).not.toMatch(/pod\/(agent|edge|stuck)/);
    const address = await cluster.kubectl("get", "service", "web", "-o=jsonpath={.spec.clusterIP}");
    await until("the Pod gets requests again", async () =>
      (await cluster.exec(victim, "curl", "-fsSm1", "--noproxy", "*", address)).includes(
        before.metadata.name,
      ),
    );
  });

  test("a killed speaker, closed ports and a silent switch mark no Pod", async () => {
    cluster.setNote("fault", "none of which is a death");
    await cluster.exec(victim, "pkill", "-KILL", "-f", "^/usr/bin/metallb speaker");
    await Bun.sleep(3_000);
    await untilRolledOut();
    for (const direction of ["iifname", "oifname"])
      await drop(`${direction} ${victim} meta l4proto { tcp, udp } th dport { 7472, 7946, 7947 }`);
    await Bun.sleep(5_000);
    await healSwitch(cluster);
    await untilSaid("status", "Nothing needs attention");
    await faults["switch-5"].run(cluster);
    await Bun.sleep(7_000);
    expect(await cluster.kubectl("get", ...marks)).toBe("");
  });

  test("a node that still reaches the API server is marked once, and named as a problem", async () => {
    cluster.setNote("fault", "a node is isolated");
    // The controllers distrust the node from now on.
    afterTest(() => system("delete", "pods", "-l", "component=controller").then(untilRolledOut));
    const withControllers = await system(
      "get",
      "pods",
      "-l",
      "component=controller",
      "-o=jsonpath={..spec.nodeName}",
    );
    const node = nodes.find((each) => !withControllers.includes(each));
    await drop(`iifname ${node} oifname "node*" drop; oifname ${node} iifname "node*"`);
    await untilSaid("status", `cannot reach ${node}, but its kubelet reaches the API server`);
    await until("the Pod is ready again", async () => readyOf(await podOn(node)).status === "True");
    await Bun.sleep(5_000);
    expect((await cluster.kubectl("get", ...marks)).match(/pod\/node/g)).toHaveLength(1);
  });
});
