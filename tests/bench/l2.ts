/**
 * How long an ARP request or a Neighbor Solicitation waits for its answer. The client asks the data plane and a reference
 * on the same node in turn: for ARP the C program of l2/responder.c, for NDP the kernel. The reference has one address
 * and announces nothing. Times include the client's own wake-up. `--arp` leaves out NDP.
 */
import { rmSync } from "node:fs";
import { L2Client } from "../integration/harness/l2_client.ts";
import { L2Lan } from "../integration/harness/l2_lan.ts";
import { run } from "../integration/harness/netns_pair.ts";
import { LineProcess } from "../support/line_process.ts";
import { temporaryDirectory } from "../support/temporary.ts";
import { cleanUpOnSignal } from "./ending.ts";
import type { NodeCommand } from "./l2/node_child.ts";
import { median, quantile, table } from "./measure.ts";

/** As long as the burst of announcements. */
const phaseMs = 5_000;
const phases = [
  { name: "1 owned", count: 1, isBusy: false },
  { name: "taking 10,000, with their burst", count: 10_000, isBusy: false },
  { name: "10,000 owned", count: 10_000, isBusy: false },
  { name: "10,000 owned, main thread busy", count: 10_000, isBusy: true },
];
const addressOfC = "10.77.0.200";

const lan = new L2Lan(["node", "client"]);
const directory = temporaryDirectory("responder");
const client = new L2Client(lan, "client");
let responder: Bun.Subprocess | undefined;
let node: LineProcess | undefined;
cleanUpOnSignal(cleanUp);
try {
  run("cc", "-O2", "-o", `${directory}/responder`, `${import.meta.dir}/l2/responder.c`);
  responder = Bun.spawn(lan.command("node", `${directory}/responder`, "eth0", addressOfC));
  await measure("ARP", "10.88.0.0", { name: "C", address: addressOfC });
  if (!process.argv.includes("--arp"))
    await measure("NDP", "fd77::8:1", { name: "kernel", address: lan.address6("node") });
} finally {
  await cleanUp();
}

async function measure(
  protocol: string,
  first: string,
  reference: { name: string; address: string },
): Promise<void> {
  node = new LineProcess(lan.namespace("node"), `${import.meta.dir}/l2/node_child.ts`);
  const targets = [first, reference.address];
  await node.ask({ first, count: 1, isBusy: false } satisfies NodeCommand);
  await client.time(targets, 2_000);
  const rows: (string | number)[][] = [];
  for (const { name, count, isBusy } of phases) {
    const [answers] = await Promise.all([
      client.time(targets, phaseMs),
      node.ask({ first, count, isBusy } satisfies NodeCommand),
    ]);
    const [ours = 0, theirs = 0] = answers.map(({ tookUs }) => quantile(tookUs, 0.99));
    const cells = answers.flatMap(({ tookUs, lost }) => [
      median(tookUs),
      quantile(tookUs, 0.99),
      Math.max(...tookUs),
      lost,
    ]);
    rows.push([name, ...cells, ours / theirs]);
  }
  await node.end();
  const headings = ["ours", reference.name].flatMap((who) => [`${who} p50`, "p99", "max", "lost"]);
  table(`${protocol} over a bridge, in us`, ["while", ...headings, "ratio of p99"], rows);
}

async function cleanUp(): Promise<void> {
  responder?.kill();
  await Promise.all([client.end(), node?.end()]);
  lan.remove();
  rmSync(directory, { recursive: true, force: true });
}
