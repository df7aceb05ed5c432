/**
 * Speed and size: `bun run bench [name…]`; without a name, all. Options after the names, such as `bun run
 * bench failover --runs 50`, go to the benchmark, which then has no time limit. Numbers go to stdout and have
 * no pass mark, because machines differ. Each benchmark is its own process with its own heap, and is ended at
 * its time limit. A benchmark that lacks a program is skipped with its name.
 */

import { cpus, totalmem } from "node:os";
import { runtimeEnvironment } from "#k8s/image/mod.ts";
import { Cluster } from "../cluster/harness/cluster.ts";
import { cannotRun } from "../integration/harness/netns_pair.ts";
import { restartWithRightPrograms } from "../packages/replace.ts";
import { load } from "./measure.ts";

restartWithRightPrograms();

interface Bench {
  /** The program is `<name>.ts`. */
  readonly name: string;
  readonly description: string;
  readonly limitSeconds: number;
  /** For one that starts parts of the speaker from source. */
  readonly env?: Readonly<Record<string, string>>;
  /** Why it cannot run here. */
  readonly lacks?: () => string | undefined;
}

const benches: readonly Bench[] = [
  { name: "ipam", description: "what one allocation costs, from the first to the last", limitSeconds: 90 },
  {
    name: "configuration",
    description: "judging thousands of pools, advertisements and peers",
    limitSeconds: 90,
  },
  {
    name: "election",
    description: "10,000 Services on 3, 100 and 1,000 nodes: who announces",
    limitSeconds: 90,
  },
  {
    name: "history",
    description: "the bytes that one change writes to the stored history",
    limitSeconds: 300,
  },
  { name: "api", description: "the sandbox's Kubernetes API", limitSeconds: 90 },
  {
    name: "adoption",
    description: "a controller starts among 10,000 Services that have addresses",
    limitSeconds: 90,
  },
  {
    name: "rest",
    description: "CPU, memory and API requests of 3 nodes at rest, beside a Bun process that only watches",
    limitSeconds: 240,
    lacks: () => cannotRun("nft"),
  },
  {
    name: "kubernetes",
    description: "on real Kubernetes: at rest, among other Services, and new Services; --beside MANIFEST",
    limitSeconds: 7_200,
    lacks: () => Cluster.missing(),
  },
  {
    name: "many_services",
    description: "on real Kubernetes: a failover among 500 Services, also on full nodes; --beside MANIFEST",
    limitSeconds: 1_800,
    lacks: () => Cluster.missing(),
  },
  {
    name: "terminal",
    description: "on real Kubernetes: each command that reads a cluster, beside kubectl",
    limitSeconds: 900,
    lacks: () => Cluster.missing(),
  },
  {
    name: "marks",
    description: "on real Kubernetes: a power cut behind Traefik, with --mark-dead-pods",
    limitSeconds: 1_800,
    lacks: () => Cluster.missing(),
  },
  {
    name: "drill",
    description: "on real Kubernetes: what clients lose by each fault; --beside MANIFEST",
    limitSeconds: 5_400,
    lacks: () => Cluster.missing(),
  },
  {
    name: "chaos",
    description: "on real Kubernetes: random, overlapping faults from a seed; --beside MANIFEST",
    limitSeconds: 3_600,
    lacks: () => Cluster.missing(),
  },
  {
    name: "lasting",
    description: "on real Kubernetes: lasting faults and planned work from a seed; --shape NAME",
    limitSeconds: 3_600,
    lacks: () => Cluster.missing(),
  },
  {
    name: "delivery",
    description: "a speaker's CPU at rest with and without the delivery check",
    limitSeconds: 420,
    lacks: () => cannotRun("nft", "kubectl"),
  },
  {
    name: "scale",
    description: "10,000 Services on 3 nodes: while they are created, and at rest",
    limitSeconds: 600,
    lacks: () => cannotRun("nft"),
  },
  {
    name: "churn",
    description: "whether memory levels off while Services come and go and nodes fail; --rounds N, --nodes N",
    limitSeconds: 1_800,
    lacks: () => cannotRun("nft"),
  },
  { name: "console", description: "what each page costs with 10,000 Services", limitSeconds: 200 },
  { name: "open_pages", description: "an allocation beside 50 open pages of the console", limitSeconds: 400 },
  { name: "burst", description: "10,000 Services that wait are given their addresses", limitSeconds: 150 },
  {
    name: "ring",
    description: "the ring of watchers, simulated: a death, its price, and loss",
    limitSeconds: 90,
  },
  {
    name: "l2",
    env: runtimeEnvironment,
    description: "ARP and NDP: from request to answer, beside a responder in C",
    limitSeconds: 120,
    lacks: () => cannotRun("cc"),
  },
  {
    name: "bgp",
    env: runtimeEnvironment,
    description:
      "routes to FRR, BIRD, GoBGP and OpenBGPD, beside BIRD, GoBGP and ExaBGP that announce the same",
    limitSeconds: 480,
    lacks: () => cannotRun("bird", "bgpd", "zebra", "vtysh", "gobgpd", "exabgp", "bgpctl", "tcpdump"),
  },
  {
    name: "traffic",
    description: "throughput through a node with the speaker's nftables table, beside none; --rounds N",
    limitSeconds: 300,
    lacks: () => cannotRun("nft", "iperf3"),
  },
  {
    name: "source_ports",
    description: "how many connections with a reused source port a move breaks",
    limitSeconds: 300,
    lacks: () => cannotRun("nft"),
  },
  {
    name: "dead_pods",
    description: "what the rules for a dead node's Pods cost at each size, beside nft alone",
    limitSeconds: 60,
    lacks: () => cannotRun("nft"),
  },
  {
    name: "all_nodes",
    description: "metallb.io/serve-from: three nodes beside one, and a passed packet beside a forwarded one",
    limitSeconds: 200,
    lacks: () => cannotRun("nft", "tc"),
  },
  {
    name: "egress",
    description: "metallb.io/egress beside a masquerade: throughput and new connections; --rounds N",
    limitSeconds: 300,
    lacks: () => cannotRun("nft", "conntrack", "iperf3"),
  },
  {
    name: "growth",
    description: "CPU time of a change, a failover and a drain at ten times each size; --row N",
    limitSeconds: 2_700,
    lacks: () => cannotRun("nft", "conntrack"),
  },
  {
    name: "failover",
    description: "an announcer dies or goes, beside keepalived",
    limitSeconds: 200,
    lacks: () => cannotRun("nft", "tcpdump"),
  },
  {
    name: "flood",
    description: "KEEPALIVEs, BFD, ARP and memory of a speaker while its LAN floods it",
    limitSeconds: 150,
    lacks: () => cannotRun("bird", "tcpdump", "kubectl"),
  },
  {
    name: "bfd",
    env: runtimeEnvironment,
    description:
      "BFD at 50 ms beside BIRD: CPU, gaps between packets while the main thread is busy, and detection",
    limitSeconds: 90,
    lacks: () => cannotRun("bird", "tcpdump"),
  },
];

const signals = ["SIGINT", "SIGTERM"] as const;
/** For a benchmark with options, which may take long. */
const longestMs = 24 * 3_600_000;
/** Time for cleanup after the limit. */
const graceMs = 3_000;

process.exitCode = await main(process.argv.slice(2));

async function main(args: readonly string[]): Promise<number> {
  const firstOption = args.findIndex((arg) => arg.startsWith("-"));
  const names = firstOption === -1 ? args : args.slice(0, firstOption);
  const options = args.slice(names.length);
  const unknown = names.filter((name) => !benches.some((bench) => bench.name === name));
  if (unknown.length > 0) {
    const known = benches.map(({ name, description }) => `  ${name.padEnd(10)} ${description}`).join("\n");
    console.error(`There is no bench "${unknown.join('", "')}"; there are:\n${known}`);
    return 2;
  }
  const [cpu] = cpus();
  const memory = Math.round(totalmem() / 2 ** 30);
  console.log(
    `Bun ${Bun.version}, ${cpus().length} cores (${cpu?.model.trim()}), ${memory} GiB, load ${load()}`,
  );
  if (options.length > 0 && names.length !== 1) {
    console.error("Name the one bench that the options are for.");
    return 2;
  }
  const chosen = names.length === 0 ? benches : benches.filter(({ name }) => names.includes(name));
  let failures = 0;
  let isEnded = false;
  for (const signal of signals) process.on(signal, () => (isEnded = true));
  for (const bench of chosen) if (!isEnded && !(await run(bench, options))) failures++;
  return failures === 0 && !isEnded ? 0 : 1;
}

async function run(
  { name, description, limitSeconds, lacks, env }: Bench,
  options: readonly string[],
): Promise<boolean> {
  const missing = lacks?.();
  console.log(`\n== ${name}: ${description}`);
  if (missing) {
    console.log(`   left out: ${missing}`);
    return true;
  }
  const startedAt = performance.now();
  const allowedMs = options.length > 0 ? longestMs : limitSeconds * 1e3;
  const child = Bun.spawn([process.execPath, `${import.meta.dir}/${name}.ts`, ...options], {
    env: { ...env, ...process.env },
    stdin: "ignore",
    stdout: "inherit",
    stderr: "inherit",
  });
  const end = () => child.kill("SIGTERM");
  const limits = [setTimeout(end, allowedMs), setTimeout(() => child.kill("SIGKILL"), allowedMs + graceMs)];
  for (const signal of signals) process.on(signal, end);
  const exitCode = await child.exited;
  for (const limit of limits) clearTimeout(limit);
  for (const signal of signals) process.off(signal, end);
  const seconds = ((performance.now() - startedAt) / 1e3).toFixed(1);
  const ending =
    exitCode === 0 ? "" : `, FAILED (exit code ${exitCode}; allowed were ${Math.round(allowedMs / 1e3)} s)`;
  console.log(`\n   ${seconds} s, load ${load()}${ending}`);
  return exitCode === 0;
}
