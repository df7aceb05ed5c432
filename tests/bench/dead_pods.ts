/**
 * What the rules for a dead node's Pods cost at each size: to install them, to follow one Pod, to read them again, and to turn them
 * on. The reference is `nft` loading the same rules. It runs in a network namespace of its own.
 */

import { systemClock } from "#clock/mod.ts";
import { view } from "#core/ipam/testing/mod.ts";
import { difference, nftScript, withLease } from "#core/kernel/mod.ts";
import { LonePart, netAdmin } from "#core/speaker/testing/mod.ts";
import { deadNodeSignals, nodeNumber } from "#core/traffic/mod.ts";
import { signalToRules } from "#io/mod.ts";
import { LinuxKernel, Reconciler } from "#speaker/kernel/mod.ts";
import { must } from "../support/run.ts";
import { cost, costOf, heapBytes, median, table } from "./measure.ts";

if (!process.argv.includes("--inside")) {
  const inside = Bun.spawnSync(["unshare", "--net", process.execPath, import.meta.path, "--inside"], {
    stdio: ["ignore", "inherit", "inherit"],
  });
  process.exit(inside.exitCode);
}

const rounds = 9;
const podsPerSlice = 100;
const tableName = "ip metallb_dead_pods";
/** The last two sizes are the totals of docs/limits.md. */
const sizes = [
  { services: 1, ports: 1, pods: 3 },
  { services: 1_000, ports: 1, pods: 3 },
  { services: 10_000, ports: 1, pods: 3 },
  { services: 3, ports: 1, pods: 4_999 },
  { services: 2, ports: 2_500, pods: 24 },
];
const range = (length: number) => Array.from({ length }, (_, at) => at);
const octets = (at: number) => `${at >> 8}.${at & 255}`;
const nft = (input: string) => must(["nft", "-f", "-"], { input, timeoutMs: 60_000 });

await must(["ip", "link", "set", "lo", "up"]);
const rows = [];
for (const size of sizes) rows.push([size.services, size.ports, size.pods, ...(await measure(size))]);
table(
  `The rules for a dead node's Pods; a changed Pod and the signal are medians of ${rounds} rounds`,
  [
    "Services",
    "ports",
    "Pods",
    "heap MiB",
    "install ms",
    "nft alone ms",
    "changed Pod ms",
    "read ms",
    "signal µs",
  ],
  rows,
);

async function measure({ services, ports: portCount, pods: podCount }): Promise<number[]> {
  const keys = range(services).map(String);
  const ports = range(portCount).map((at) => ({ name: `p${at}`, protocol: "TCP", port: 1_000 + at }));
  const sliceOf = (service: number, first: number, turn = 0) => {
    const pods = range(Math.min(podsPerSlice, podCount - first)).map((at) => {
      const network = at === 0 ? 100 + turn : 1;
      return `10.${network}.${octets(service * podCount + first + at)} node${(first + at) % 30}`;
    });
    return { ports, pods: pods.join() };
  };
  const slicesOf = (service: number) =>
    range(Math.ceil(podCount / podsPerSlice)).map((at) => sliceOf(service, at * podsPerSlice));
  const lone = new LonePart("dead-pods", {
    settings: { netAdmin },
    areDeadNodesKnown: true,
    announcements: {
      services: () => keys,
      serviceCount: services,
      addressesOf: (key) => [`10.88.${octets(key)}`],
      holdersOf: (address) => [`${address.split(".")[2] * 256 + Number(address.split(".")[3])}`],
    },
  });
  for (const service of keys) {
    lone.play({ type: "service", service, view: view(service, { externalTrafficPolicy: "Cluster", ports }) });
    lone.play({ type: "endpoints", service, pods: slicesOf(Number(service)) });
  }

  const kernel = new LinuxKernel(109, systemClock);
  let done = Promise.withResolvers();
  const reconciler = new Reconciler(kernel, {
    send: ({ parts, pending }) => pending.length === 0 && done.resolve(parts.pods),
    repairing() {},
    log: console,
    clock: systemClock,
  });
  const leaseEndsAt = systemClock.steady() + 80_000;
  const wanted = () => withLease(lone.instance.kernel, leaseEndsAt);
  const update = async (turn: number) => {
    done = Promise.withResolvers();
    lone.tick({ now: { steadyMs: turn * 60_000, wallMs: 0 } });
    reconciler.set({ wanted: { pods: wanted() }, reads: [], revision: turn + 1 });
    const result = await done.promise;
    if (result !== "done") throw new Error(result.error);
  };

  const heapBefore = heapBytes();
  const install = await cost(() => update(0));
  const heapMiB = (heapBytes() - heapBefore) / 2 ** 20;
  const [changes, signals] = [[], []];
  for (let turn = 1; turn <= rounds; turn++) {
    lone.play({ type: "endpoints", service: "0", pods: slicesOf(0).with(0, sliceOf(0, 0, turn)) });
    changes.push((await cost(() => update(turn))).wallMs);
    signals.push(1e3 * costOf(() => signalToRules(deadNodeSignals.add + nodeNumber("node1"))).wallMs);
  }
  const read = await cost(() => kernel.readTable(tableName));
  await reconciler.stop();
  const steps = difference({}, wanted()).flatMap(({ changes }) => changes);
  const script = nftScript("ip reference", steps, systemClock.steady());
  const alone = await cost(() => nft(script));
  await nft(`delete table ip reference\ndelete table ${tableName}`);
  return [heapMiB, install.wallMs, alone.wallMs, median(changes), read.wallMs, median(signals)];
}
