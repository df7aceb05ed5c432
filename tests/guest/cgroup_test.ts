// @lane quiet
/** A node of tests/cluster, and the code that reads a container's limits, on cgroup v2, which this machine may not have. */

import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Cluster, patienceMs, projectRoot } from "../cluster/harness/cluster.ts";
import { configureNode } from "../cluster/harness/configuration.ts";
import { webImage, writeBaseImages } from "../cluster/harness/images.ts";
import { addressesOf } from "../cluster/harness/plan.ts";
import { condaProgram } from "../packages/conda.ts";
import { eventually } from "../support/eventually.ts";
import { bootGuest } from "./harness/guest.ts";
import { missingForGuest, provideKernel } from "./harness/kernel.ts";

const lacking = missingForGuest() ?? Cluster.missing();
setDefaultTimeout(3 * patienceMs);

/** Boots node1, cuts its power when the client connects to port 2222, and boots it again. */
const script = (state: string): string => `set -e
[ "$(stat -fc %T /sys/fs/cgroup)" = cgroup2fs ]
ip link set eth0 up
ip address add ${addressesOf("node1").ipv4}/24 dev eth0
ip address add ${addressesOf("node1").ipv6}/64 dev eth0
ip route add default via ${addressesOf("router").ipv4}
modprobe -a bridge veth
# An overlay cannot write to the host's files.
cp -a ${state}/node1 /run/node1
mount -t tmpfs disk ${state}/node1
cp -a /run/node1 ${state}
touch ${state}/node1/proxy-waits
for boot in 1 2; do
  socat -u TCP-LISTEN:2222,reuseaddr EXEC:"bash ${state}/power_cut.sh" &
  bash ${projectRoot}/tests/cluster/harness/node.sh ${state} node1 ${state}/kubelet kube-proxy || true
  [ -e /run/was-cut ]
  rm /run/was-cut
  ip link delete cni0
done`;

/** The kubelet does not start without the CPU's clock speed, which this kernel does not show. */
const kubelet = `#!/bin/sh
(cat /proc/cpuinfo; echo "cpu MHz : 1000.0") >/run/cpuinfo.$$
mount --bind /run/cpuinfo.$$ /proc/cpuinfo
exec ${condaProgram("kubelet")} "$@"`;

const mounted = { bun: process.execPath, project: projectRoot };

describe.skipIf(lacking !== undefined)(`on cgroup v2${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let cluster: Cluster;
  let watch: Disposable;
  const file = (name: string): string => join(cluster.state, name);

  beforeAll(async () => {
    await provideKernel({ withModules: false });
    cluster = await Cluster.withoutNodes("cgroup");
    configureNode(cluster.state, "node1");
    await writeBaseImages(file("images"));
    await cluster.kubectl("create", "serviceaccount", "default");
    await cluster.onSwitch("ip tuntap add tap mode tap; ip link set tap master lan up");
    writeFileSync(file("kubelet"), kubelet, { mode: 0o755 });
    writeFileSync(file("start.sh"), script(cluster.state));
    writeFileSync(file("power_cut.sh"), `touch /run/was-cut; kill -KILL $(<${file("node1.pid")})`);
    watch = await bootGuest(cluster, file("start.sh"), "tap");
  });
  afterAll(() => {
    watch?.[Symbol.dispose]();
    return cluster?.remove();
  });

  function createPod(name: string, container: object = {}, volumes: object[] = []): Promise<string> {
    const spec = {
      nodeName: "node1",
      automountServiceAccountToken: false,
      containers: [{ name, image: webImage, ...container }],
      volumes,
    };
    return cluster.apply(JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name }, spec }));
  }

  async function ask(name: string, path = ""): Promise<string> {
    const address = await cluster.kubectl("get", "pod", name, "-o=jsonpath={.status.podIP}");
    if (!address) throw new Error(`The Pod ${name} has no address yet.`);
    return cluster.exec("control", "curl", "-sf", "--noproxy", "*", "-m", "10", `http://${address}/${path}`);
  }

  async function expectPodToAnswer(name: string): Promise<void> {
    await createPod(name);
    const answer = await eventually(`the Pod ${name} answers`, () => ask(name), 2 * patienceMs, 2_000);
    expect(answer).toStartWith(`${name} `);
  }

  function resize(name: string, limits: object): Promise<string> {
    const patch = JSON.stringify({ spec: { containers: [{ name, resources: { limits } }] } });
    return cluster.kubectl("patch", "pod", name, "--subresource=resize", "--patch", patch);
  }

  /** The Pod runs harness/limits_server.ts. */
  async function untilReported(name: string, wanted: object, heldMiB = 0): Promise<void> {
    const check = async (): Promise<true> => {
      expect(JSON.parse(await ask(name, `${heldMiB}`))).toMatchObject(wanted);
      return true;
    };
    await eventually(`the Pod ${name} reports ${JSON.stringify(wanted)}`, check, patienceMs, 1_000);
  }

  test.each([
    ["its own cgroup namespace", "ordinary", false],
    ["the node's cgroup namespace", "privileged", true],
  ])("a container in %s notices the limits that it gets while it runs", async (_, name, privileged) => {
    const container = {
      command: ["/bun", "/project/tests/guest/harness/limits_server.ts"],
      securityContext: { privileged },
      // A resize must not change the Pod's QoS class, so the Pod has requests from its start.
      resources: { requests: { cpu: "100m", memory: "32Mi" } },
      volumeMounts: Object.keys(mounted).map((name) => ({ name, mountPath: `/${name}`, readOnly: true })),
    };
    const volumes = Object.entries(mounted).map(([name, path]) => ({ name, hostPath: { path } }));
    await createPod(name, container, volumes);
    await untilReported(name, { hasOwnNamespace: !privileged, millicores: null, isFull: false });
    await resize(name, { cpu: "900m", memory: "400Mi" });
    await untilReported(name, { millicores: 900, isFull: false });
    await untilReported(name, { isFull: true }, 365);
    await resize(name, { cpu: "500m", memory: "500Mi" });
    await untilReported(name, { millicores: 500, isFull: false }, 365);
    expect(await cluster.kubectl("get", "pod", name, "-o=jsonpath={..restartCount}")).toBe("0");
    await cluster.kubectl("delete", "pod", name, "--now");
  });

  test("a node runs a Pod, and again after a power cut", async () => {
    await expectPodToAnswer("first");
    const firstProcess = readFileSync(file("node1.pid"), "utf8");
    await cluster.exec("client", "socat", "-u", "/dev/null", `TCP:${addressesOf("node1").ipv4}:2222`);
    await cluster.kubectl("delete", "pod", "first", "--force");
    await expectPodToAnswer("second");
    expect(readFileSync(file("node1.pid"), "utf8")).not.toBe(firstProcess);
  });
});
