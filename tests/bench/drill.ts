/** Each fault of tests/cluster/harness/drill.ts, counted at the client. Every program has a real cluster of its own. */
import { Command, InvalidArgumentError, Option } from "commander";
import { type Fault, faults, stallLimitMs } from "../cluster/harness/drill.ts";
import { flowObjects, flowServices, holdFlows } from "../cluster/harness/flows.ts";
import { type FlowKind, type Flows, flowKinds } from "../cluster/harness/flows_child.ts";
import { appClusterIp, installIngress } from "../cluster/harness/ingress.ts";
import { drainable, metallb } from "../cluster/harness/objects.ts";
import { type NodeName, nodes } from "../cluster/harness/plan.ts";
import { electionOrder } from "../e2e/support/election_order.ts";
import { holdConnections } from "../e2e/support/held_connections.ts";
import { type ShapeName, shapes } from "../network/shapes.ts";
import { callersOf, requests } from "./kubernetes/callers.ts";
import { Installed } from "./kubernetes/installed.ts";
import { besideOption, ownPrograms, type Program } from "./kubernetes/programs.ts";
import { median, table } from "./measure.ts";

const connections = 20;
const flowsOfKind = 5;
/** Between two requests on a connection. More traffic would use up two cores, and overload is a fault of its own. */
const pauseMs = 400;
/** An address may still move after every Pod is ready. */
const afterRecoveryMs = 8_000;
/** Between the faults of two clusters, so that their failovers do not compete for the CPU. */
const turnMs = 1_500;

const free = Array.from({ length: 50 }, (_, at) => `192.168.1.${200 + at}`);
const announcedBy = (node: NodeName): string[] =>
  free.filter((each) => electionOrder(each, nodes)[0] === node);
const services = [
  { title: "policy Cluster, announced by node1", policy: "Cluster", address: announcedBy("node1")[0] },
  { title: "policy Local, announced by node1", policy: "Local", address: announcedBy("node1")[1] },
  { title: "policy Cluster, announced by node2", policy: "Cluster", address: announcedBy("node2")[0] },
];
const addresses = services.map(({ address }) => address);
const ingress = announcedBy("node1")[2];
const throughIngress = [
  { title: "POST through Traefik, kept alive", addresses: [ingress], isKeptAlive: true },
  {
    title: "a Pod on node2 calls a cluster IP; it holds no connections",
    addresses: [appClusterIp],
    from: "node2",
  },
] as const;
const objects = [
  ...flowObjects,
  metallb("IPAddressPool", "drill", { addresses: [...addresses, ingress].map((address) => `${address}/32`) }),
  metallb("L2Advertisement", "all", {}),
  ...nodes.map((node) => drainable(node)),
  ...services.map(({ policy, address }, at) => ({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: `web-${at}`, annotations: { "metallb.io/loadBalancerIPs": address } },
    spec: {
      type: "LoadBalancer",
      externalTrafficPolicy: policy,
      selector: { app: "web" },
      ports: [{ port: 80 }],
    },
  })),
];

interface Loss {
  readonly cut: number;
  readonly lost: number;
}

interface Result {
  /** By Service. */
  readonly losses: Loss[];
  readonly flows: Flows[];
}

const variants = ["recommended", "net-admin", "default", "no-takeover-delay"];
const options = new Command("bun run bench drill")
  .description(
    "Faults of node1 on real Kubernetes: cut connections and lost requests. A run takes a quarter of an hour.",
  )
  .addOption(besideOption)
  .addOption(
    new Option("--faults <names...>", "the rows")
      .choices(Object.keys(faults))
      .default(Object.keys(faults), "all"),
  )
  .addOption(
    new Option("--ours <names...>", "our installations")
      .choices([...variants, "without-dup"])
      .default(variants),
  )
  .option("--ingress", "also through Traefik, and to a cluster IP")
  .addOption(
    new Option("--shape <name>", "where the control plane runs")
      .choices(["flat", "one-server", "three-servers"])
      .default("flat"),
  )
  .option("--keep-speakers", "do not replace our speakers after every two faults, so flap damping applies")
  .option("--runs <count>", "of each fault", runCount, 3)
  .parse()
  .opts<{
    beside: Program[];
    faults: string[];
    ours: string[];
    runs: number;
    shape: ShapeName;
    ingress?: true;
    keepSpeakers?: true;
  }>();

const own = await ownPrograms();
const programs = [...options.ours.map((name) => own[name]), ...options.beside];
const all = await Promise.all(
  programs.map((program) => Installed.start(program, objects, addresses, { shape: shapes[options.shape] })),
);
const more = options.ingress ? throughIngress : [];
if (options.ingress) await Promise.all(all.map(({ cluster }) => installIngress(cluster, ingress)));
/** By fault, run and program. */
const results = new Map<Fault, Result[][]>(options.faults.map((name) => [faults[name], []]));
/** Flap damping begins with a node's third failure, so our speakers are replaced after two. MetalLB's keep running. */
let failures = 0;
for (let run = 0; run < options.runs; run++)
  for (const [fault, runs] of results) {
    if (!options.keepSpeakers && (failures >= 2 || fault === faults.repeated)) {
      await Promise.all(all.map(async (each) => (await each.isOurs()) && each.replaceSpeakers()));
      failures = 0;
    }
    failures += fault === faults.repeated ? 3 : 1;
    for (const each of all) if (await each.isOurs()) console.error(`${each.name}: ${await each.takeover()}`);
    await Promise.all(all.map(({ cluster }) => fault.prepare?.(cluster)));
    const drills = await Promise.all(all.map(connectClients));
    const ended = await Promise.all(
      drills.map((drill, at) => Bun.sleep(at * turnMs).then(() => drill(fault))),
    );
    runs.push(ended);
    const cells = ended.map(({ losses }) => losses.map(({ cut, lost }) => `${cut}; ${lost}`).join(", "));
    console.error(`${fault.name}: ${cells.join(" | ")}`);
  }
for (const [at, { title }] of [...services, ...more].entries()) print(title, [at]);
print("all three Services", [...services.keys()]);
printFlows();
printMovedUdpFlows();
for (const { cluster } of all) await cluster.remove();
process.exit(0);

function runCount(text: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new InvalidArgumentError("It is a whole number, 1 or more.");
}

/** Returns the function that counts one fault. No client starts during a fault, because that takes CPU time. */
async function connectClients(installed: Installed): Promise<(fault: Fault) => Promise<Result>> {
  const { cluster } = installed;
  // After a fault, the client may still use a node that no longer announces, and would not notice the next one.
  await cluster.exec("client", "ip", "neighbour", "flush", "all");
  // Conntrack keeps a lost SYN's Pod for two minutes, so a new connection with the same source port would go to a Pod that is gone.
  for (const node of cluster.nodes)
    await cluster.exec(node, "sh", "-c", "conntrack --delete -p tcp --state SYN_SENT || true");
  const callers = await callersOf(cluster, [{ addresses }, ...more]);
  const holding = options.ingress ? [...addresses, ingress] : addresses;
  const held = await holdConnections(cluster, holding, connections, stallLimitMs, pauseMs);
  const flowing = await holdFlows(
    cluster,
    flowsOfKind,
    flowServices.map(({ addresses: [ipv4] }) => ipv4),
  );
  return async (fault) => {
    await callers.begin();
    await Bun.sleep(1_000);
    await fault.run(cluster);
    await Bun.sleep(afterRecoveryMs);
    if (await installed.recover()) await Bun.sleep(afterRecoveryMs);
    const [lost, ended, flowed] = await Promise.all([callers.end(), held.end(), flowing.end()]);
    const flows = Object.values(flowed);
    const isFlowLost = flows.some(({ udp, ...tcp }) =>
      Object.values(tcp)
        .flat()
        .some((each) => each !== "kept"),
    );
    if (fault.isHarmless && (isFlowLost || holding.some((address) => ended[address].cut > 0)))
      await installed.saveLogs(fault.name);
    for (const times of lost.filter(({ length }) => length > 0)) {
      const [first, last] = [times[0], times.at(-1)].map((atMs) => new Date(atMs).toISOString());
      console.error(`${installed.name}: ${times.length} lost from ${first} to ${last}`);
    }
    const losses = lost.map(({ length }, at) => ({ cut: ended[holding[at]]?.cut ?? 0, lost: length }));
    return { losses, flows };
  };
}

function printFlows(): void {
  const cell = (flows: Flows[], kind: FlowKind): string => {
    const outcomes = flows.flatMap((each) => each[kind]);
    const { cut = [], hangs } = Object.groupBy(outcomes, (outcome) => outcome);
    return `${cut.length}${hangs ? ` + ${hangs.length}` : ""} of ${outcomes.length}`;
  };
  for (const [at, program] of programs.entries())
    table(
      `${program.name}: flows that were cut + that hang, in all runs. A UDP flow is cut if its Pod changes`,
      ["node1", ...flowKinds],
      Array.from(results, ([{ name }, runs]) => {
        const flows = runs.flatMap((run) => run[at].flows);
        return [name, ...flowKinds.map((kind) => cell(flows, kind))];
      }),
    );
}

function printMovedUdpFlows(): void {
  const moved = ({ flows }: Result): number =>
    flows.flatMap(({ udp }) => udp).filter((outcome) => outcome !== "kept").length;
  table(
    `UDP flows that changed their Pod or hang, of ${flowServices.length * flowsOfKind}. Median (least–most) of ${options.runs} runs`,
    ["node1", ...programs.map(({ name }) => name)],
    Array.from(results, ([{ name }, runs]) => [
      name,
      ...programs.map((_, at) => medianAndRange(runs.map((run) => moved(run[at])))),
    ]),
  );
}

function medianAndRange(counts: readonly number[]): string {
  const range = new Set([Math.min(...counts), Math.max(...counts)]);
  return `${median(counts)}${range.size > 1 ? ` (${[...range].join("–")})` : ""}`;
}

function print(title: string, chosen: readonly number[]): void {
  const cell = (runs: Loss[][], count: keyof Loss): string =>
    medianAndRange(runs.map((losses) => chosen.reduce((sum, at) => sum + losses[at][count], 0)));
  const perSecond = (chosen.length * 1_000) / requests.everyMs;
  table(
    `${title}: cut of ${chosen.length * connections} connections; lost of ${perSecond} requests a second. Median (least–most) of ${options.runs} runs`,
    ["node1", ...programs.map(({ name }) => name)],
    Array.from(results, ([{ name }, runs]) => [
      name,
      ...programs
        .map((_, at) => runs.map((run) => run[at].losses))
        .map((own) => `${cell(own, "cut")}; ${cell(own, "lost")}`),
    ]),
  );
}
