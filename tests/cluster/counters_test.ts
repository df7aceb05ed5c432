// @lane cluster
/** docs/connections.md: with NET_ADMIN the nodes count the traffic of each address. */
import { beforeEach, expect, test } from "bun:test";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { inTurn, isAll } from "../run_all/runs.ts";
import { ask, forgetUnanswered, until, untilRoutedTo } from "./harness/client.ts";
import { dualStackService, metallb, routerPeers, web } from "./harness/objects.ts";
import { nodes } from "./harness/plan.ts";
import { onCluster } from "./harness/setup.ts";
import { cluster, runDuringTest } from "./harness/shared.ts";

const announced = "192.168.1.199";
const routed = "203.0.113.8";
const objects = [
  metallb("IPAddressPool", "lan", { addresses: [`${announced}/32`] }),
  metallb("L2Advertisement", "lan", { ipAddressPools: ["lan"] }),
  metallb("IPAddressPool", "routed", { addresses: [`${routed}/32`] }),
  metallb("BGPAdvertisement", "routed", { ipAddressPools: ["routed"] }),
  ...routerPeers(),
  ...nodes.map((node) => web(node)),
  ...["lan", "routed"].map((pool) =>
    dualStackService(
      `counted-${pool}`,
      { "metallb.io/address-pool": pool },
      "Cluster",
      { node: "node1" },
      { ipFamilyPolicy: "SingleStack" },
    ),
  ),
];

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

onCluster("traffic figures", { rights: "profile", objects }, () => {
  beforeEach(async () => {
    await untilRoutedTo(3, [routed]);
    for (const address of [announced, routed])
      await until("every node's proxy has the Service", () => ask(address, 100));
    await forgetUnanswered();
  });

  test.each(
    inTurn(
      [
        ["over BGP", routed],
        ["at layer 2", announced],
      ],
      0,
    ),
  )("the nodes' counters %s agree with the client's capture", async (_, address) => {
    const requests = 2_000;
    const capture = join(cluster.state, `${crypto.randomUUID()}.pcap`);
    const before = await settledCounters(address);
    await runDuringTest("tcpdump", "client", [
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
  });

  if (isAll)
    test("the counters of an idle Service leave out the delivery check", async () => {
      const address = announced;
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
});
