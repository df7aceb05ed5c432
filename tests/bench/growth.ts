/**
 * How a speaker's CPU time for a change, a failover and a drain grows with each size of the cluster. The first row is the reference,
 * and the next six have ten times as much of one thing. `--row N` measures only that row.
 *
 * Each row starts the compiled program anew, with the image's JIT settings and the recommended flags and memory limits. The CPU time
 * is that of the speaker on node1 and of the programs that it runs, such as `nft` and `conntrack`.
 */
import { rmSync } from "node:fs";
import { compileProgram } from "#tools/image/build.ts";
import { eventually } from "../support/eventually.ts";
import { must } from "../support/run.ts";
import { temporaryDirectory } from "../support/temporary.ts";
import { ownNamespace } from "./cluster.ts";
import { Installation } from "./cost/installation.ts";
import { readOptions } from "./cost/options.ts";
import { changedObjects, flowsScript, mediaObjects, nodeNames, type Size } from "./growth/objects.ts";
import { table } from "./measure.ts";

const usual: Size = {
  ports: 100,
  endpoints: 24,
  sourceRanges: 100,
  mediaServices: 1,
  services: 100,
  nodes: 3,
  flows: 3_000,
};
const allFeatures = { "metallb.io/serve-from": "all-nodes", "metallb.io/egress": "true" };
const rows: readonly [string, Partial<Size>][] = [
  ["usual", {}],
  ["1,000 ports", { ports: 1_000 }],
  ["240 endpoints", { endpoints: 240 }],
  ["1,000 source ranges", { sourceRanges: 1_000 }],
  ["1,000 Services", { services: 1_000 }],
  ["30 nodes", { nodes: 30 }],
  ["30,000 conntrack entries", { flows: 30_000 }],
  ["2 ports", { ports: 2 }],
  [
    "four times the size limits",
    { mediaServices: 20, ports: 990, endpoints: 100, sourceRanges: 1_900, annotations: allFeatures },
  ],
];
/** Each span has exactly one scrape. */
const spanMs = 30_000;
/** Within this time, a main thread that was busy has turned its JIT compiler off again (io/jit.ts). */
const restMs = 30_000;

const options = readOptions({ row: 0 });
const directory = temporaryDirectory("growth");
try {
  const program = options.program ?? (await compileProgram(directory));
  const results = [];
  for (const [name, size] of options.row ? rows.slice(options.row - 1, options.row) : rows)
    results.push([name, ...(await measure({ ...usual, ...size }, program))]);
  table(
    `A speaker's CPU time in the ${spanMs / 1_000} s after each event, in ms, and its container's peak memory`,
    ["size", "no event", "change", "failover", "drain", "MiB"],
    results,
  );
} finally {
  rmSync(directory, { recursive: true, force: true });
}

async function measure(size: Size, program: string): Promise<number[]> {
  const environment = { METALLB_NET_ADMIN: "true", METALLB_DRAIN_ON_CORDON: "true" };
  const installation = new Installation({ nodes: nodeNames(size), hasLimits: true, environment });
  const { lan } = installation;
  const cpuMsAfter = async (event: () => unknown): Promise<number> => {
    const before = await installation.read();
    await Promise.all([event(), Bun.sleep(spanMs)]);
    return Math.round((await installation.read()).usage.node1.cpuMs - before.usage.node1.cpuMs);
  };
  const loadFlows = async (): Promise<void> => {
    await must(lan.command("node1", "conntrack", "--flush"));
    await must(lan.command("node1", "conntrack", "--load-file", "-"), { input: flowsScript(size) });
  };
  try {
    await populate(installation, size, program);
    await loadFlows();
    await Bun.sleep(restMs);
    const rest = await cpuMsAfter(() => {});
    const change = await cpuMsAfter(() => installation.put(changedObjects(size)));
    const failover = await cpuMsAfter(() => lan.cut("node3"));
    const deadPods = await must(lan.command("node1", "nft", "list set ip metallb_dead_pods dead_pods"));
    if (!deadPods.includes("elements")) throw new Error("the speaker lists no dead Pod");
    await loadFlows();
    await Bun.sleep(restMs);
    const metadata = { name: "node1", annotations: { "metallb.io/drain": "true" } };
    const drain = await cpuMsAfter(() => installation.put([{ apiVersion: "v1", kind: "Node", metadata }]));
    const hasCounted = async () =>
      (await installation.metrics("node1")).includes("metallb_traffic_drained_connections{");
    await eventually("the drained speaker has counted its connections", hasCounted, spanMs, 1_000);
    return [rest, change, failover, drain, Math.round(installation.memory("node1").peakMiB)];
  } finally {
    await installation.stop();
  }
}

async function populate(installation: Installation, size: Size, program: string): Promise<void> {
  for (const node of nodeNames(size))
    await must(installation.lan.command(node, "sysctl", "-w", "net.ipv4.ip_forward=1"));
  await installation.start(program);
  await installation.createServices(size.services, 50);
  const metadata = {
    name: "bench",
    namespace: ownNamespace,
    annotations: { "metallb.io/allow-egress": "true" },
  };
  await installation.put([
    { apiVersion: "metallb.io/v1beta1", kind: "IPAddressPool", metadata },
    ...mediaObjects(size),
  ]);
}
