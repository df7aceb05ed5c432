/**
 * How late a real speaker is while a host of its LAN floods it: the longest gap between its KEEPALIVEs (due after at most
 * 1,000 ms), BFD packets (100 ms) and heartbeats (150 ms) by the kernel's time stamps, and the wait for an ARP answer.
 * `--only TEXT` selects floods by name.
 */
import { parseArgs } from "node:util";
import { FloodLab } from "../integration/harness/flood/lab.ts";
import { floodNames, floods } from "../integration/harness/flood/stranger.ts";
import { cleanUpOnSignal } from "./ending.ts";
import { memoryOf, quantile, table } from "./measure.ts";

const floodMs = 3_000;
const { only } = parseArgs({ options: { only: { type: "string", default: "" } } }).values;

const lab = new FloodLab();
cleanUpOnSignal(() => lab.remove());
try {
  await lab.start();
  const rows: (string | number)[][] = [["none", ...(await measure()), 0, ""]];
  for (const name of floodNames.filter((each) => each.includes(only)))
    rows.push(
      await lab.during(name, async (sent) => [name, ...(await measure()), await sent(), floods[name].unit]),
    );
  const headings = [
    "flood",
    "KEEPALIVE",
    "BFD",
    "heartbeat",
    "ARP p99",
    "lost",
    "RSS MB",
    "log lines",
    "sent",
    "",
  ];
  const verdicts = lab.log.filter((line) => line.includes('"state":"dead"')).length;
  table(
    `${floodMs / 1e3} s of each flood, times in ms (the other speaker was found dead ${verdicts} times)`,
    headings,
    rows,
  );
} finally {
  await lab.remove();
}

async function measure(): Promise<number[]> {
  const [node, router, other] = ["node1", "router", "node2"].map((name) => lab.lan.address(name));
  const lines = lab.log.length;
  const filter = `ip src ${node} and (dst ${router} or dst ${other})`;
  const tcpdump = Bun.spawn(
    lab.lan.command("node1", "tcpdump", "--immediate-mode", "-ttpnqi", "eth0", filter),
    { stderr: "pipe" },
  );
  await tcpdump.stderr.getReader().read();
  const startedAt = Date.now();
  const [answers] = await lab.client.time(lab.owned.slice(1, 2), floodMs);
  const endedAt = Date.now();
  tcpdump.kill("SIGINT");
  const packets = (await new Response(tcpdump.stdout).text()).split("\n");
  const gaps = [".179: tcp 19", ".3784:", ".7947:"].map((mark) => {
    const times = packets.filter((line) => line.includes(mark)).map((line) => Number.parseFloat(line) * 1e3);
    return Math.max(...[...times, endedAt].map((at, index) => at - (times[index - 1] ?? startedAt)));
  });
  const { tookUs = [], lost = 0 } = answers ?? {};
  return [
    ...gaps,
    quantile(tookUs, 0.99) / 1e3,
    lost,
    (await memoryOf(lab.pid)).nowMB,
    lab.log.length - lines,
  ];
}
