/**
 * Throughput through a node with the speaker's nftables table, beside the same node without it. The node translates
 * the address to a Pod behind it, as kube-proxy does. The variants take turns, so that a change of the machine's load
 * concerns all of them. The kernel forwards a packet in the sender's thread, so a rate is by the sender's CPU time: then
 * other processes matter less. `--rounds N`.
 */

import { parseArgs } from "node:util";
import { formatAddress } from "#core/net/mod.ts";
import { noRules, trafficTables } from "#core/traffic/mod.ts";
import type { TrafficRules } from "#core/traffic/traffic_rules.ts";
import { KernelDriver } from "../integration/harness/kernel_driver.ts";
import { L2Lan } from "../integration/harness/l2_lan.ts";
import { eventually } from "../support/eventually.ts";
import { must } from "../support/run.ts";
import { wholeNumber } from "../whole_number.ts";
import { cleanUpOnSignal } from "./ending.ts";
import { cost, median, table } from "./measure.ts";

const { values } = parseArgs({ options: { rounds: { type: "string", default: "15" } } });
const rounds = wholeNumber(values.rounds);
const address = "10.88.0.0";
const loads = {
  "TCP, Gbit/s": { flags: [], bitsPerUnit: 1e9 },
  "UDP of 64 bytes, 1,000 packets/s": {
    flags: ["--udp", "--bitrate=0", "--length=64"],
    bitsPerUnit: 64 * 8e3,
  },
};

const lan = new L2Lan(["client", "node", "pod"]);
const nft = (input: string): Promise<string> => must(lan.command("node", "nft", "-f", "-"), { input });
const server = Bun.spawn(lan.command("pod", "iperf3", "--server"), { stdout: "ignore" });
const driver = await new KernelDriver(lan.namespace("node")).start();
cleanUpOnSignal(cleanUp);
try {
  await measure();
} finally {
  await cleanUp();
}

function rulesFor(count: number, isMoved = false): TrafficRules {
  const counted = Array.from({ length: count }, (_, at) =>
    formatAddress({ family: "ipv4", value: 0x0a58_0000n + BigInt(at) }),
  );
  const forwardTo = { gateway: "10.77.0.99", untilMs: Date.now() + 3_600_000 };
  return {
    counted,
    open: counted.map((each) => `${each} . tcp . 5201`),
    moved: isMoved ? counted.map((each) => ({ address: each, forwardTo })) : [],
  };
}

async function measure(): Promise<void> {
  lan.sysctl("node", "net.ipv4.ip_forward=1");
  for (const scope of ["all", "eth0"]) lan.sysctl("node", `net.ipv4.conf.${scope}.send_redirects=0`);
  lan.ip("client", "route", "add", address, "via", lan.address("node"));
  await nft(`table ip proxy {
    chain prerouting { type nat hook prerouting priority dstnat; ip daddr ${address} dnat to ${lan.address("pod")}; }
    chain postrouting { type nat hook postrouting priority srcnat; masquerade; }
  }`);
  const variants = Object.entries({
    "no table": noRules,
    "no table, again": noRules,
    "1 address": rulesFor(1),
    "10,000 addresses": rulesFor(10_000),
    "10,000, all just moved": rulesFor(10_000, true),
  }).map(([name, rules]) => ({ name, rules, loadMs: [] as number[], rates: [[], []] as number[][] }));
  for (let round = 0; round < rounds; round++) {
    const first = round % variants.length;
    for (const { rules, loadMs, rates } of [...variants.slice(first), ...variants.slice(0, first)]) {
      await driver.want({ counters: trafficTables(noRules, true) });
      loadMs.push((await cost(() => driver.want({ counters: trafficTables(rules, true) }))).wallMs);
      for (const [at, { flags, bitsPerUnit }] of Object.values(loads).entries())
        rates[at]?.push((await iperf(flags)) / bitsPerUnit);
    }
  }
  const [reference] = variants;
  table(
    `Medians of ${rounds} rounds; a share is that of the same round without a table`,
    ["", ...Object.keys(loads).flatMap((name) => [name, "%"]), "nft, ms"],
    variants.map(({ name, rates, loadMs }) => [
      name,
      ...rates.flatMap((each, at) => [
        median(each),
        median(each.map((rate, round) => (100 * rate) / (reference?.rates[at]?.[round] ?? Number.NaN))),
      ]),
      median(loadMs),
    ]),
  );
}

/** Bits for each second of CPU time. The server needs a moment between two tests. */
function iperf(flags: readonly string[]): Promise<number> {
  const command = lan.command("client", "iperf3", "--client", address, "--time=1", "--json", ...flags);
  return eventually("iperf3 has a result", async () => {
    const { sum_sent: sent, cpu_utilization_percent: cpu } = JSON.parse(await must(command)).end;
    return sent.bits_per_second / (cpu.host_total / 100);
  });
}

async function cleanUp(): Promise<void> {
  server.kill();
  await server.exited;
  await driver.end();
  lan.remove();
}
