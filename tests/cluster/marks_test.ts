// @lane cluster
/** docs/dead_nodes.md: the controller marks a dead node's Pods, and only then. */
import { beforeEach, expect, test } from "bun:test";
import { until, untilSaid } from "./harness/client.ts";
import { missingPrograms } from "./harness/control_plane.ts";
import { faults, healSwitch, victim } from "./harness/drill.ts";
import { appClusterIp, ingressAddress, ingressManifest, installIngress } from "./harness/ingress.ts";
import { apply, metallb, web } from "./harness/objects.ts";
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
const drop = (match: string) =>
  cluster.onSwitch(
    `nft 'table bridge drill { chain frames { type filter hook forward priority 0; ${match} drop; }; }'`,
  );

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

  test("after a silence of 4 s the kubelet takes the mark back", async () => {
    await faults["silent-4"].run(cluster);
    const returnedAt = performance.now();
    await until("the Pod is ready again", async () => readyOf(await podOn(victim)).status === "True");
    console.log(
      `The Pod was ready ${Math.round(performance.now() - returnedAt)} ms after its node's return.`,
    );
    expect(await cluster.kubectl("get", ...marks)).toContain(`pod/${victim}`);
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

  test("the controller's token can only mark a Pod that others can replace", async () => {
    const { metadata, status } = await podOn(victim);
    const as = ["--as=system:serviceaccount:metallb-system:controller", "--dry-run=server"];
    await cluster.kubectl("create", "role", "get", "--verb=get", "--resource=pods,pods/status");
    await cluster.kubectl(
      "create",
      "rolebinding",
      "get",
      "--role=get",
      "--serviceaccount=metallb-system:controller",
    );
    afterTest(() => cluster.kubectl("delete", "role,rolebinding", "get"));
    const outcome = (patch: object) =>
      cluster
        .kubectl(
          ...as,
          "patch",
          "pod",
          metadata.name,
          "--subresource=status",
          "--type=merge",
          "-p",
          JSON.stringify(patch),
        )
        .then(
          () => "allowed",
          ({ message }) => /the controller may.*/.exec(message)?.[0] ?? message,
        );
    const setting = (type: string, fields: object) => ({
      status: {
        conditions: status.conditions.map((each) => (each.type === type ? { ...each, ...fields } : each)),
      },
    });
    const mark = { status: "False", reason: "MetalLBNodeDead" };
    expect(await outcome(setting("Ready", mark))).toBe("allowed");
    for (const [patch, refusal] of [
      [{ metadata: { labels: { app: "other" } } }, "metadata"],
      [{ metadata: { labels: null } }, "metadata"],
      [{ metadata: { finalizers: ["example.com/stay"] } }, "metadata"],
      [{ status: { podIP: "10.0.0.1", podIPs: [{ ip: "10.0.0.1" }] } }, "only a Pod's conditions"],
      [{ status: { phase: "Failed" } }, "only a Pod's conditions"],
      [{ status: { conditions: status.conditions.slice(1) } }, "Ready to False"],
      [setting("Ready", { ...mark, status: "True" }), "Ready to False"],
      [setting("Initialized", mark), "Ready to False"],
    ])
      expect(await outcome(patch), JSON.stringify(patch)).toMatch(
        new RegExp(`^the controller may.*${refusal}`),
      );
    afterTest(() => cluster.kubectl("annotate", "namespace", "default", "metallb.io/mark-when-dead-"));
    await cluster.kubectl("annotate", "namespace", "default", "metallb.io/mark-when-dead=false");
    await until("the namespace has opted out", async () =>
      (await outcome(setting("Ready", mark))).includes("that others can replace"),
    );
  });
});
