// @lane quiet
/** The arm64 image on an arm64 kernel, as a client and a router see it. node1 is emulated, and node2 runs this machine's build. */
import {
  afterAll,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  setDefaultTimeout,
  test,
} from "bun:test";
import { hasDebianMirror } from "#tools/image/debian_sources.ts";
import { Cluster, patienceMs } from "../cluster/harness/cluster.ts";
import { missingPrograms } from "../cluster/harness/control_plane.ts";
import { metallb, routerPeers } from "../cluster/harness/objects.ts";
import { addressesOf, macOf, type NodeName } from "../cluster/harness/plan.ts";
import { onArm64Node, startArm64Node, startNativeNode } from "./harness/arm64.ts";
import { watchDaemons } from "./harness/guest.ts";
import { missingForGuest } from "./harness/kernel.ts";
import { Lab, until } from "./harness/lab.ts";

const lacking =
  missingForGuest("npm", "nft", "bird", "arping", "ndisc6", "ping") ??
  (hasDebianMirror() ? missingPrograms("etcd", "kube-apiserver") : "Debian");

const nodes = ["node1", "node2"] as const;
const layer2 = ["192.168.1.200", "fd00:1::200"];
const routed = ["203.0.113.10", "2001:db8::10"];
const arm64 = Object.values(addressesOf("node1"));
const dropForwarded =
  "nft 'table inet wall { chain packets { type filter hook forward priority -1; policy drop; }; }'";
/** The check cannot try a router over IPv6, so the routed Service is never shown as answering. */
const layer2Answers = /answering: 1 .* not checked: 1 default\/routed:/;

let cluster: Cluster;
let lab: Lab;
let watch: Disposable;

const birdc = (command: string) => cluster.exec("router", "birdc", "-s", "/run/bird.ctl", command);
const onNode2 = (script: string) => cluster.onSwitch(`ip netns exec node2 ${script}`);
const onNode1 = (script: string) => onArm64Node(cluster, script);

async function untilRoutedThroughArm64(isRouted: boolean): Promise<void> {
  for (const [at, address] of routed.entries())
    await until(
      `BIRD has ${isRouted ? "a" : "no"} route to ${address} through node1`,
      async () => (await birdc(`show route for ${address}`)).includes(`via ${arm64[at]} `) === isRouted,
    );
}

/** An answer alone would not show where the client sends its packets, because the nodes forward them to each other. */
async function untilServedBy(node: NodeName): Promise<void> {
  for (const address of layer2)
    await until(
      `${node} serves ${address}`,
      async () =>
        (await lab.send("tcp", address)) === node &&
        (await cluster.exec("client", "ip", "neighbour", "show", address)).includes(macOf(node)),
    );
}

const untilStatus = (wanted: RegExp) =>
  until(`status says ${wanted}`, async () => {
    expect((await lab.metallb("status")).stdout).toMatch(wanted);
    return true;
  });

const untilAnnouncedBy = (node: NodeName) =>
  until(`only ${node} answers ARP`, async () => (await lab.answerers(layer2[0])).join() === node);

setDefaultTimeout(3 * patienceMs);

describe.skipIf(lacking !== undefined)(`a speaker on arm64${lacking ? ` (needs ${lacking})` : ""}`, () => {
  beforeAll(async () => {
    cluster = await Cluster.withoutNodes("arm64");
    lab = new Lab(cluster, nodes);
    watch = watchDaemons(cluster);
    await lab.startWithoutNodes();
    await cluster.start("router");
    for (const node of nodes) await lab.setReady(node, Object.values(addressesOf(node)));
    await lab.serve("layer2", layer2);
    await lab.serve("routed", routed);
    await cluster.kubectl("delete", "l2advertisement", "routed", "--namespace=metallb-system");
    await cluster.kubectl("label", "node", "node1", "kubernetes.io/arch=arm64");
    const preference = { matchLabels: { "kubernetes.io/arch": "arm64" } };
    await lab.apply(
      metallb("L2Advertisement", "layer2", {
        ipAddressPools: ["layer2"],
        preferredNodeSelectors: [{ weight: 1, preference }],
      }),
      metallb("BGPAdvertisement", "routed", { ipAddressPools: ["routed"] }),
      metallb("BFDProfile", "slow", {
        transmitInterval: 1_000,
        receiveInterval: 1_000,
        detectMultiplier: 10,
      }),
      ...routerPeers({ bfdProfile: "slow" }),
    );
    await startArm64Node(cluster);
    expect(await until("the guest has booted", () => onNode1("uname -m"))).toBe("aarch64\n");
    // An emulated speaker misses heartbeats while it starts. Another speaker would count that against its node.
    await untilAnnouncedBy("node1");
    await startNativeNode(cluster);
  }, 20 * 60_000);

  afterAll(async () => {
    watch?.[Symbol.dispose]();
    await lab?.remove();
  });

  beforeEach(() => untilAnnouncedBy("node1"));

  test("it answers ARP and NDP, and the client reaches the Pod", async () => {
    const solicit = () => cluster.exec("client", "ndisc6", "--quiet", layer2[1], "eth0");
    await until("node1 answers NDP", async () => (await solicit()).trim().toLowerCase() === macOf("node1"));
    await untilServedBy("node1");
  });

  test("BIRD has its BGP routes and BFD sessions, in both families", async () => {
    await untilRoutedThroughArm64(true);
    for (const address of arm64)
      await until(`BFD with ${address} is up`, async () =>
        new RegExp(`^${address} +eth0 +Up `, "m").test(await birdc("show bfd sessions")),
      );
  });

  test("its nftables rules answer ping, and forward a connection to the node that had the address", async () => {
    for (const address of layer2)
      await until(`${address} answers ping`, () =>
        cluster.exec("client", "ping", "-c", "1", "-W", "3", address),
      );
    expect(await onNode1("nft list tables")).toContain("table ip metallb\n");

    onTestFinished(() => cluster.kubectl("uncordon", "node1"));
    await cluster.kubectl("cordon", "node1");
    await untilServedBy("node2");
    for (const address of layer2) expect(await lab.send("tcp", address, "held")).toBe("node2");
    await cluster.kubectl("uncordon", "node1");
    await untilServedBy("node1");
    for (const address of layer2) expect(await lab.send("tcp", address, "held")).toBe("node2");
  });

  test("the delivery check passes, and moves the addresses and routes when the node drops traffic", async () => {
    await untilStatus(layer2Answers);
    await untilRoutedThroughArm64(true);
    onTestFinished(() => onNode1("nft delete table inet wall"));
    await onNode1(dropForwarded);
    await untilStatus(/node1 does not deliver traffic/);
    await untilServedBy("node2");
    await untilRoutedThroughArm64(false);
  });

  test("its SYNs find another node that drops traffic", async () => {
    await untilStatus(layer2Answers);
    onTestFinished(() => onNode2("nft delete table inet wall"));
    await onNode2(dropForwarded);
    await untilStatus(/node2 does not deliver traffic.* SYNs from node1 /);
  });
});
