/**
 * BFD at 50 ms × 3 with BIRD, both on one machine: the gaps between a session's packets, as the kernel stamps
 * them on the wire, ours beside BIRD's of the same moment; the cost; and how long until a session is down
 * after BIRD stops. For the cost, a second BIRD does our job towards a third, at the same time: on a veth pair
 * the sender also pays for delivery and for waking the receiver, so the two ends are not comparable.
 * A gap is 37.5 to 50 ms by RFC 5880 §6.8.7; above 150 ms the peer gives up.
 */
import { execFileSync } from "node:child_process";
import { bfdSettings } from "../integration/harness/bfd_speaker.ts";
import { Bird } from "../integration/harness/bird.ts";
import { NetnsPair, run } from "../integration/harness/netns_pair.ts";
import { eventually } from "../support/eventually.ts";
import { LineProcess } from "../support/line_process.ts";
import type { BenchCommand, BenchState } from "./bfd_speaker_child.ts";
import { cleanUpOnSignal } from "./ending.ts";
import { nthAddress } from "./examples.ts";
import { cpuMsOf, median, quantile, table } from "./measure.ts";

const counts = [4, 256];
const measureMs = 3_000;
const cpuMeasureMs = 5_000;
const peer = "10.99.0.3";

const pair = new NetnsPair("bfdbench", ["10.99.0.8/16"], [`${peer}/16`]);
const twin = new NetnsPair("bfdtwin", ["10.99.0.8/16"], [`${peer}/16`]);
const running: { end(): Promise<void> }[] = [];
cleanUpOnSignal(cleanUp);
try {
  const rows: (string | number)[][] = [];
  const detections: (string | number)[][] = [];
  const costs: number[][] = [];
  addAddresses(Math.max(...counts));
  for (const count of counts) {
    const bird = kept(await Bird.start(pair.router, birdConfiguration(count, ownAddress, peerAddress)));
    const speaker = kept(new LineProcess(pair.speaker, `${import.meta.dir}/bfd_speaker_child.ts`));
    const send = (command: BenchCommand) => speaker.ask(command) as Promise<BenchState>;
    await send({ do: "sessions", sessions: sessions(count) });
    await eventually("all up", async () => (await send({ do: "look" })).up === count, 20_000);
    costs.push([count, ...(await measureCpu(count, speaker.pid, bird.pid))]);
    for (const isBusy of [false, true]) {
      await send({ do: "busy", isBusy });
      await Bun.sleep(500);
      const before = await send({ do: "look" });
      const gaps = await measureGaps();
      const after = await send({ do: "look" });
      const main = isBusy ? "busy" : "idle";
      const columns = [gaps.ours, gaps.birds].flatMap((each) => [
        median(each),
        quantile(each, 0.99),
        Math.max(...each),
      ]);
      rows.push([count, main, ...columns, after.downs - before.downs]);
    }
    const stoppedAt = Date.now();
    process.kill(bird.pid, "SIGSTOP");
    await eventually("all down", async () => (await send({ do: "look" })).downAt.length === count, 10_000);
    const took = (await send({ do: "look" })).downAt.map((at) => at - stoppedAt);
    detections.push([count, Math.min(...took), median(took), Math.max(...took)]);
    for (const each of running.splice(0)) await each.end();
  }
  table(
    "CPU of the process in ms/s",
    ["sessions", "ours", "BIRD in our place", "our peer", "its peer"],
    costs,
  );
  const gaps = ["p50 ms", "p99", "max", "BIRD p50", "p99", "max"];
  table(
    "gaps between packets of a session, 50 ms; main thread parses 10,000 objects each 200 ms where busy",
    ["sessions", "main", ...gaps, "downs"],
    rows,
  );
  table(
    "from SIGSTOP of BIRD to Down; 100 to 150 ms by the arithmetic, main busy",
    ["sessions", "min ms", "p50", "max"],
    detections,
  );
} finally {
  await cleanUp();
}

function kept<Each extends { end(): Promise<void> }>(each: Each): Each {
  running.push(each);
  return each;
}

async function cleanUp(): Promise<void> {
  for (const each of running.splice(0)) await each.end();
  pair.remove();
  twin.remove();
}

/** BIRD keeps one session for each address of a neighbour. */
function ownAddress(at: number): string {
  return nthAddress("10.99.1.0", at);
}

function peerAddress(at: number): string {
  return nthAddress("10.99.2.0", at);
}

function addAddresses(count: number): void {
  const indexes = Array.from({ length: count }, (_, at) => at);
  for (const { speaker, router } of [pair, twin])
    for (const [here, there, local, remote] of [
      [speaker, router, ownAddress, peerAddress],
      [router, speaker, peerAddress, ownAddress],
    ] as const) {
      const [{ address: mac }] = JSON.parse(run("ip", "-n", there, "-j", "link", "show", "eth0"));
      // Permanent, because all namespaces of a machine share 1,024 learnt neighbours.
      const lines = indexes.map(
        (at) => `addr add ${local(at)}/16 dev eth0\nneigh add ${remote(at)} lladdr ${mac} dev eth0\n`,
      );
      execFileSync("ip", ["-n", here, "-batch", "-"], { input: lines.join("") });
    }
}

function birdConfiguration(
  count: number,
  remote: (at: number) => string,
  local: (at: number) => string,
): string {
  const neighbours = Array.from(
    { length: count },
    (_, at) => `neighbor ${remote(at)} dev "eth0" local ${local(at)};`,
  );
  return `router id ${local(0)};
    protocol device {}
    protocol bfd {
      interface "eth0" { min rx interval 50 ms; min tx interval 50 ms; multiplier 3; };
      ${neighbours.join("\n")}
    }`;
}

function sessions(count: number) {
  return Array.from({ length: count }, (_, at) =>
    bfdSettings({
      key: ownAddress(at),
      address: peerAddress(at),
      localAddress: ownAddress(at),
      transmitIntervalMs: 50,
      receiveIntervalMs: 50,
      detectMultiplier: 3,
    }),
  );
}

async function measureCpu(count: number, ours: number, ourPeer: number): Promise<number[]> {
  const near = kept(await Bird.start(twin.speaker, birdConfiguration(count, peerAddress, ownAddress)));
  const far = kept(await Bird.start(twin.router, birdConfiguration(count, ownAddress, peerAddress)));
  const countUp = async () => (await near.ask("show bfd sessions")).match(/ Up /g)?.length;
  await eventually("all of BIRD's up", async () => (await countUp()) === count, 20_000, 100);
  // Leaves out the time in which the code is compiled.
  await Bun.sleep(cpuMeasureMs);
  const pids = [ours, near.pid, ourPeer, far.pid];
  const before = await Promise.all(pids.map(cpuMsOf));
  await Bun.sleep(cpuMeasureMs);
  const after = await Promise.all(pids.map(cpuMsOf));
  await Promise.all([near.end(), far.end()]);
  return after.map((ms, index) => ((ms - (before[index] ?? 0)) / cpuMeasureMs) * 1_000);
}

/** Gaps in ms of all sessions by sender, from the kernel's time stamps. */
async function measureGaps(): Promise<{ ours: number[]; birds: number[] }> {
  const command = ["tcpdump", "-B", "8192", "-ttnqi", "eth0", "udp dst port 3784"];
  const child = Bun.spawn(["ip", "netns", "exec", pair.router, ...command], {
    stdout: "pipe",
    stderr: "ignore",
  });
  const text = new Response(child.stdout).text();
  await Bun.sleep(measureMs);
  child.kill("SIGINT");
  const lastAt = new Map<string, number>();
  const gaps = { ours: [] as number[], birds: [] as number[] };
  for (const line of (await text).split("\n")) {
    const [, seconds, from, to] = /^([\d.]+) IP (\S+)\.\d+ > (\S+)\.3784:/.exec(line) ?? [];
    if (seconds === undefined || from === undefined || to === undefined) continue;
    const at = Number(seconds) * 1e3;
    const before = lastAt.get(`${from} ${to}`);
    lastAt.set(`${from} ${to}`, at);
    if (before !== undefined) gaps[from.startsWith("10.99.2.") ? "birds" : "ours"].push(at - before);
  }
  return gaps;
}
