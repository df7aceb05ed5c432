// @lane cluster
/** docs/connections.md: with NET_ADMIN no planned move cuts a connection. */
import { describe, expect, test } from "bun:test";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { electionOrder } from "../e2e/support/election_order.ts";
import { holdConnections } from "../e2e/support/held_connections.ts";
import { inTurn } from "../run_all/runs.ts";
import {
  addressesOfService,
  ask,
  forgetUnanswered,
  holding,
  neighbourFor,
  nextHopsFor,
  until,
  untilAnswered,
} from "./harness/client.ts";
import { proxyModes } from "./harness/configuration.ts";
import { apply, dualStackService, metallb, web } from "./harness/objects.ts";
import { addressesOf, type NodeName, nodes } from "./harness/plan.ts";
import { cluster, onCluster, provideImage, terminal, uninstall, untilRolledOut } from "./harness/shared.ts";

const connections = 1_000;
const routed = "203.0.113.8";
const policies = ["Cluster", "Local"];

const service = (name: string, policy: string, ipv4: string, selector: object) =>
  dualStackService(
    name,
    { "metallb.io/loadBalancerIPs": `${ipv4},fd00:1::${ipv4.split(".")[3]}` },
    policy,
    selector,
  );
const advertisedWithout = (node: string) =>
  metallb("L2Advertisement", "lan", {
    ipAddressPools: ["lan"],
    nodeSelectors: [
      { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "NotIn", values: [node] }] },
    ],
  });
const drain = (node: NodeName, isDrained: boolean) =>
  cluster.kubectl("annotate", "node", node, isDrained ? "metallb.io/drain=true" : "metallb.io/drain-");

/** The sums of all nodes' metrics. */
async function counters(address: string): Promise<Record<string, number>> {
  const sums: Record<string, number> = {};
  for (const node of nodes) {
    const text = await cluster.exec(node, "curl", "-sf", "http://127.0.0.1:7472/metrics");
    for (const [, name = "", ip, value] of text.matchAll(
      /^metallb_traffic_(\w+)_total{ip="(.*?)".*} (\d+)$/gm,
    ))
      if (ip === address) sums[name] = (sums[name] ?? 0) + Number(value);
  }
  return sums;
}

/** A scrape may get figures that are a second old, and so lack the latest traffic. */
async function settledCounters(address: string): Promise<Record<string, number>> {
  await Bun.sleep(2_000);
  return await counters(address);
}

/** The same figures from a capture, without the 14 bytes of Ethernet. */
async function captured(file: string, address: string): Promise<Record<string, number>> {
  const sums = { received_packets: 0, received_bytes: 0, sent_packets: 0, sent_bytes: 0 };
  const text = await cluster.exec("client", "tcpdump", "-nqe", "-r", file, "tcp");
  for (const [, frame, source] of text.matchAll(/length (\d+): (\S+)\.\d+ >/g)) {
    const direction = source === address ? "sent" : "received";
    sums[`${direction}_packets`]++;
    sums[`${direction}_bytes`] += Number(frame) - 14;
  }
  return sums;
}

onCluster("planned moves with NET_ADMIN", () => {
  test("the overlay installs the product", async () => {
    await provideImage();
    await terminal().run("kubectl apply -k k8s/manifests/with-net-admin");
    await untilRolledOut();
    await apply(
      metallb("IPAddressPool", "lan", {
        addresses: ["192.168.1.199-192.168.1.250", "fd00:1::200-fd00:1::250"],
      }),
      advertisedWithout("none"),
      metallb("IPAddressPool", "routed", { addresses: [`${routed}/32`], autoAssign: false }),
      metallb("BGPAdvertisement", "routed", { ipAddressPools: ["routed"] }),
      metallb("BGPPeer", "router", { myASN: 64500, peerASN: 64501, peerAddress: addressesOf("router").ipv4 }),
      ...nodes.map((node) => web(node)),
    );
    for (const node of nodes) await cluster.kubectl("rollout", "status", `deployment/${node}`);
  });

  // Each mode has its own first node, because one that fails three times is damped.
  describe.each(inTurn(proxyModes, 0).map((mode, index) => ({ mode, index })))(
    "kube-proxy in $mode mode",
    ({ mode, index }) => {
      const order = [...nodes.slice(index), ...nodes.slice(0, index)];
      const [first, second, third] = order as [NodeName, NodeName, NodeName];
      const addresses: string[] = [];

      const untilOn = async (node: NodeName): Promise<void> => {
        for (const address of addresses)
          await until(`${node} serves ${address}`, async () => {
            await ask(address);
            return (await neighbourFor(address)) === node;
          });
      };
      const expectNoCut = (move: string, results: Awaited<ReturnType<typeof holding>>): void => {
        const stallMs = Math.max(...Object.values(results).map(({ longestStallMs }) => longestStallMs));
        console.log(`${mode}, ${move}: longest stall ${stallMs} ms`);
        for (const address of addresses)
          expect(results[address], address).toMatchObject({ connections, cut: 0 });
      };

      test("a Service of each policy has both families on one node", async () => {
        await cluster.setProxyMode(mode);
        const ipv4 = Array.from({ length: 51 }, (_, at) => `192.168.1.${200 + at}`).filter(
          (address) => `${electionOrder(address, nodes)}` === `${order}`,
        );
        for (const [at, policy] of policies.entries()) {
          const name = `${mode}-${policy.toLowerCase()}`;
          // Kubernetes would send to the Pod of a node without power for another minute.
          await apply(
            service(name, policy, ipv4[at] ?? "", policy === "Local" ? { app: "web" } : { node: third }),
          );
          addresses.push(...(await addressesOfService(name)));
        }
        for (const address of addresses) await untilAnswered(address);
        await untilOn(first);
      });

      test("a drain, then a changed advertisement, and both undone", async () => {
        await using onFirst = await holdConnections(cluster, addresses, connections);
        await drain(first, true);
        await untilOn(second);
        await using onSecond = await holdConnections(cluster, addresses, 50);
        await apply(advertisedWithout(second));
        await untilOn(third);
        await until("status counts the connections of the drained node", async () =>
          (await terminal().tryRun("metallb status")).stdout.includes(
            `drained, connections: ${addresses.length * connections} `,
          ),
        );
        await apply(advertisedWithout("none"));
        await untilOn(second);
        await drain(first, false);
        await untilOn(first);
        expectNoCut("drain", await onFirst.end());
        for (const held of Object.values(await onSecond.end())) expect(held.cut).toBe(0);
      });

      test.each(["failback", "a new node"])("%s", async (move) => {
        await cluster.stop(first);
        if (move === "a new node") await cluster.kubectl("delete", "node", first);
        await untilOn(second);
        const results = await holding(addresses, connections, async () => {
          await cluster.start(first);
          await untilOn(first);
        });
        expectNoCut(move, results);
      });
    },
  );

  test.each([
    ["at layer 2", "192.168.1.199"],
    ["over BGP", routed],
  ])("the nodes' counters %s agree with the client's capture", async (_, address) => {
    const name = `counted-${address.replaceAll(".", "-")}`;
    await cluster.kubectl(
      "expose",
      "deployment/node1",
      "--port=80",
      "--type=LoadBalancer",
      `--name=${name}`,
      `--load-balancer-ip=${address}`,
    );
    await until("every node's proxy has the Service", () => ask(address, 100));
    if (address === routed)
      await until("all routes are there", async () => (await nextHopsFor(address)).length === 3);
    await forgetUnanswered();
    const requests = 2_000;
    const capture = join(cluster.state, `${name}.pcap`);
    const before = await settledCounters(address);
    await cluster.startDaemon(name, "client", [
      "tcpdump",
      "-Zroot",
      "-ieth0",
      "-s100",
      "-B16384",
      "-U",
      "-w",
      capture,
      "host",
      address,
    ]);
    try {
      await until("tcpdump listens", async () => existsSync(capture));
      await ask(address, requests);
      await until("both agree within 1 %", async () => {
        const after = await counters(address);
        const seen = { connections: requests, ...(await captured(capture, address)) };
        for (const [figure, count] of Object.entries(seen))
          expect(Math.abs((after[figure] - before[figure]) / count - 1), figure).toBeLessThan(0.01);
        console.log(
          address,
          Object.entries(seen)
            .map(([figure, count]) => `${figure} ${after[figure] - before[figure]} of ${count}`)
            .join(", "),
        );
        return true;
      });
    } finally {
      await cluster.stop(name);
    }
  });

  test("the counters of an idle Service leave out the delivery check", async () => {
    const address = "192.168.1.199";
    // The addresses of the sample take turns, so this can take half a minute.
    const checks = [
      "timeout",
      "90",
      "tcpdump",
      "-Zroot",
      "-nieth0",
      "-c2",
      `host ${address} and ip[8] == 77 and tcp[13] == 2`,
    ];
    const before = await settledCounters(address);
    await cluster.exec("node1", ...checks);
    expect(await settledCounters(address)).toEqual(before);
  });

  test("an uninstall during a move leaves no table on any node", async () => {
    const tables = async (): Promise<string> =>
      (await Promise.all(nodes.map((node) => cluster.exec(node, "nft", "list", "tables")))).join();
    expect(await tables()).toContain("table ip6 metallb");
    await uninstall(terminal(), "kubectl delete -k k8s/manifests/with-net-admin");
    await until("the tables are gone", async () => !(await tables()).includes("metallb"));
  });
});
