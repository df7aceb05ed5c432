// @lane cluster
/** The manual's tasks that change how a Service in use is reached, judged by what its client gets meanwhile. */
import { expect, test } from "bun:test";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import {
  addressesOfService,
  ask,
  during,
  expectNoCut,
  holding,
  until,
  untilAnswered,
  untilRoutedTo,
  untilSaid,
} from "./harness/client.ts";
import { documented } from "./harness/docs.ts";
import { metallb, routerPeers, web } from "./harness/objects.ts";
import { addressesOf, nodes } from "./harness/plan.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, cluster, runDuringTest, system, terminal } from "./harness/shared.ts";

const demo = { app: "metallb-demo" };
const address = "192.168.1.240";
const objects = [
  metallb("IPAddressPool", "first-pool", { addresses: ["192.168.1.240-192.168.1.250"] }),
  metallb("L2Advertisement", "first-pool", { ipAddressPools: ["first-pool"] }),
  web("node1", demo),
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "metallb-demo" },
    spec: { type: "LoadBalancer", selector: demo, ports: [{ port: 80 }] },
  },
];
const setup = { rights: "default", objects } as const;
const moveBlock = (heading: string) => documented("docs/move_address.md", heading);

function untilAddressesAre(...wanted: string[]): Promise<true> {
  const path = "-o=jsonpath={.status.loadBalancer.ingress[*].ip}";
  return until(
    `the Service has the addresses [${wanted}]`,
    async () => (await cluster.kubectl("get", "service", "metallb-demo", path)).trim() === wanted.join(" "),
  );
}

onCluster("docs/addresses.md", setup, () => {
  const block = (text: string) => documented("docs/addresses.md", "Add IPv6 to a pool and a Service", text);
  const ipv6 = "fd00:1::f0";

  test("IPv6 is added and removed while the IPv4 address keeps its connections", async () => {
    using admin = terminal();
    await untilAnswered(address);
    const addAndRemove = async () => {
      await admin.run(block("ipaddresspool") + block("PreferDualStack"));
      await untilAddressesAre(address, ipv6);
      const output = await until("the IPv6 address answers", () => admin.run(block("curl")));
      expect(output).toContain(`${address},${ipv6}`);
      await admin.run(block("SingleStack"));
      await untilAddressesAre(address);
    };
    const held = await holding([address], 10, async () => {
      expect((await during([address], addAndRemove))[address]).toMatchObject({ failed: 0, cut: 0 });
    });
    expectNoCut("IPv6", held);
  });

  test("a larger pool gives a pending Service its address, and the other Service keeps its own", async () => {
    using admin = terminal();
    const enlarge = (text: string) => admin.run(documented("docs/addresses.md", "Enlarge a pool", text));
    await untilAddressesAre(address);
    await system(
      "patch",
      "ipaddresspool/first-pool",
      "--type=merge",
      `-p={"spec":{"addresses":["${address}/32"]}}`,
    );
    await admin.run("kubectl create service loadbalancer pending --tcp=80");
    await untilSaid("status", "pool.full");
    await enlarge("kubectl patch");
    await admin.run("kubectl wait service/pending --for=jsonpath={..ingress[0].ip}=192.168.1.220");
    expect(await addressesOfService("metallb-demo")).toEqual([address]);
    expect(await enlarge("get pools")).toContain("192.168.1.220-192.168.1.229");
  });

  test("before the pool is widened, the Service keeps its IPv4 address", async () => {
    using admin = terminal();
    // The setup cannot restore a Service's families.
    afterTest(() => cluster.kubectl("delete", "service", "metallb-demo"));
    await untilAddressesAre(address);
    await admin.run(block("PreferDualStack"));
    await untilSaid("explain default/metallb-demo", "IPv6");
    expect(await addressesOfService("metallb-demo")).toEqual([address]);
    await admin.run(block("PreferDualStack").replace("Prefer", "Require"));
    await untilSaid("status", "RequireDualStack");
    expect(await addressesOfService("metallb-demo")).toEqual([address]);
    await admin.run(block("ipaddresspool"));
    await untilAddressesAre(address, ipv6);
  });
});

onCluster("docs/move_address.md, to BGP", { ...setup, objects: [...objects, ...routerPeers()] }, () => {
  const onClient = (command: string) => cluster.exec("client", ...command.split(" "));

  test("a client behind the router keeps the address, and one in its subnet loses it until the switch is undone", async () => {
    using admin = terminal();
    const follow = (heading: string) =>
      admin.run(moveBlock("Switch an address from layer 2 to BGP") + moveBlock(heading));
    // With this route, the client reaches the address as a host in another subnet does.
    await onClient(`ip route add ${address} via ${addressesOf("router").ipv4}`);
    afterTest(() => onClient(`ip route flush ${address}`));
    await untilAnswered(address);

    const requests = await during([address], async () => {
      await follow("1. Add BGP");
      await untilRoutedTo(nodes.length, [address]);
      await follow("2. Remove layer 2");
      await until("no node answers ARP", async () => (await system("get", "servicel2statuses")) === "");
      await cluster.exec("router", "ip", "neighbour", "flush", "to", address);
      await ask(address, 20);
    });
    console.log(`to BGP: ${JSON.stringify(requests[address])}`);
    // A request that is open when the router changes its next hop may be reset.
    expect(requests[address].failed).toBe(0);

    await onClient(`ip route flush ${address}`);
    await onClient(`ip neighbour flush to ${address}`);
    await expect(ask(address)).rejects.toThrow();
    await follow("Return to layer 2");
    await untilRoutedTo(0, [address]);
    await untilAnswered(address);
  });
});

onCluster("docs/move_address.md, to a new cluster", setup, () => {
  const moved = "192.168.1.230";
  /** Longer than the first ten conflicts take, after which the probes back off. */
  const backOffMs = 14_000;
  const onOldHost = (verb: string) =>
    cluster.exec("control", "ip", "address", verb, `${moved}/32`, "dev", "eth0");

  test("the address stays with the old host, and moves within seconds of its release", async () => {
    await onOldHost("add");
    afterTest(() => onOldHost("delete").catch(() => "the test has released it"));
    const server = `Bun.serve({ hostname: "${moved}", port: 80, fetch: () => new Response("old") })`;
    await runDuringTest("old-cluster", "control", [process.execPath, "--eval", server]);
    await untilAnswered(moved);

    const kubeconfig = join(cluster.state, "two-clusters.kubeconfig");
    copyFileSync(cluster.kubeconfig, kubeconfig);
    using admin = terminal({ variables: { KUBECONFIG: kubeconfig } });
    await admin.run('kubectl config rename-context "$(kubectl config current-context)" new');
    const follow = (heading: string) =>
      admin.run(moveBlock("Move an address to a new cluster") + moveBlock(heading));

    await follow("1. Request the address in the new cluster");
    await untilSaid("status", "conflict.probe");
    await Bun.sleep(backOffMs);
    await cluster.exec("client", "ip", "neighbour", "flush", "to", moved);
    expect(await ask(moved)).toMatchObject([{ pod: "old" }]);

    const release = () => onOldHost("delete").then(() => untilAnswered(moved));
    const requests = await during([moved], release, { everyMs: 100, patienceMs: 900 });
    console.log(`to a new cluster: ${JSON.stringify(requests[moved])}`);
    expect(requests[moved].longestGapMs).toBeWithin(900, 10_000);
    expect(await follow("3. Verify the move")).toMatch(/metallb-demo.*node1-/s);
  });
});
