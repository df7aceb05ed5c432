/**
 * A failover among many Services on real Kubernetes, with idle nodes and with full ones, beside other programs. Full nodes need the
 * whole machine, so the programs take turns.
 */
import { Command } from "commander";
import { dropFrames, fillNode } from "../cluster/harness/injections.ts";
import { drainable, dualStackService, metallb } from "../cluster/harness/objects.ts";
import { type NodeName, nodes } from "../cluster/harness/plan.ts";
import { workloadMillicores } from "../cluster/lasting/site.ts";
import { callersOf } from "./kubernetes/callers.ts";
import { Installed } from "./kubernetes/installed.ts";
import { besideOption, ownPrograms, type Program } from "./kubernetes/programs.ts";
import { table } from "./measure.ts";

const { beside, services } = new Command("bun run bench many_services")
  .addOption(besideOption)
  .option("--services <count>", "Services with a Pod on each node", Number, 500)
  .parse()
  .opts();

const seconds = { settle: 45, rest: 30, beforeFault: 2, fault: 20, afterFault: 4, drain: 15 };
const [local, servedFromAll] = ["192.168.1.240", "192.168.1.241"];
const addresses = [local, servedFromAll];
const rowNames = [
  "CPU of an idle speaker, millicores",
  "CPU time of a surviving speaker around the fault, s",
  ...["idle", "full"].flatMap((load) => [
    ...["Cluster", "Local", "serve-from"].map((kind) => `requests fail on ${load} nodes, ${kind}, s`),
    `requests that fail when the ${load} node returns`,
  ]),
  ...["Local", "serve-from"].map((kind) => `a cordoned full node gets requests, ${kind}, s`),
];

const programs = [(await ownPrograms()).recommended, ...beside];
const columns = [];
for (const program of programs) columns.push(await measure(program));
table(
  `${services} Services, and a node that is unreachable for ${seconds.fault} s`,
  ["", ...programs.map(({ name }) => name)],
  rowNames.map((name, at) => [name, ...columns.map((column) => column[at] ?? "")]),
);
process.exit(0);

function objects(): object[] {
  const service = (name: string, address: string, annotations = {}) =>
    dualStackService(
      name,
      { "metallb.io/loadBalancerIPs": address, ...annotations },
      "Local",
      { app: "web" },
      { ipFamilyPolicy: "SingleStack" },
    );
  const resources = { requests: { cpu: `${workloadMillicores(nodes.length)}m` } };
  return [
    metallb("IPAddressPool", "first", { addresses: [`${local}/31`] }),
    metallb("IPAddressPool", "many", { addresses: ["10.50.0.1-10.50.254.254"], autoAssign: false }),
    metallb("L2Advertisement", "all", {}),
    ...nodes.map((node) => drainable(node, "web", { resources })),
    service("local", local),
    service("all", servedFromAll, { "metallb.io/serve-from": "all-nodes" }),
  ];
}

async function measure(program: Program): Promise<number[]> {
  const installed = await Installed.start(program, objects(), addresses, { spreadsControllers: true });
  const { cluster } = installed;
  for (const [at, host] of [...nodes, "client" as const].entries())
    await cluster.exec(host, "ip", "address", "add", `10.50.255.${at + 1}/16`, "dev", "eth0");
  await installed.createServices(services, 20);
  await Bun.sleep(seconds.settle * 1e3);
  const { victim, watched } = await chooseVictim(installed);

  const cpuMsDuring = async (work: () => Promise<unknown>): Promise<number[]> => {
    const before = installed.usage("speaker");
    await work();
    return installed.usage("speaker").map(({ cpuMs }, at) => cpuMs - before[at].cpuMs);
  };
  const onFullNodes = async <Result>(work: () => Promise<Result>): Promise<Result> => {
    await Bun.sleep(seconds.settle * 1e3);
    const ends = await Promise.all(nodes.map((node) => fillNode(cluster, node)));
    await Bun.sleep(3_000);
    return await work().finally(() => Promise.all(ends.map((end) => end())));
  };

  const atRest = await cpuMsDuring(() => Bun.sleep(seconds.rest * 1e3));
  let idle: number[];
  const inFault = await cpuMsDuring(async () => {
    idle = await outageSeconds(installed, victim, watched);
  });
  const full = await onFullNodes(() => outageSeconds(installed, victim, watched));
  const drain = (await installed.isOurs()) ? await onFullNodes(() => drainSeconds(installed, victim)) : [];
  await cluster.remove();
  return [Math.max(...atRest) / seconds.rest, Math.max(...inFault) / 1e3, ...idle, ...full, ...drain];
}

/** The victim announces the `Local` Service. The client also watches one of its `Cluster` Services. */
async function chooseVictim({ cluster }: Installed): Promise<{ victim: NodeName; watched: string[] }> {
  const { items } = JSON.parse(await cluster.kubectl("get", "servicel2statuses", "-A", "-o=json"));
  const statuses = items.map(({ status }) => status);
  const victim = statuses.find(({ serviceName }) => serviceName === "local").node;
  const { serviceName } = statuses.findLast(
    ({ node, serviceName }) => node === victim && /^s\d/.test(serviceName),
  );
  const address = await cluster.kubectl("get", "service", serviceName, "-o=jsonpath={..ingress[0].ip}");
  return { victim, watched: [address, local, servedFromAll] };
}

/** Returns, for each address, the time from its first failed request to its last in the fault, and then the count of all later ones. */
async function outageSeconds({ cluster }: Installed, victim: NodeName, watched: string[]): Promise<number[]> {
  const callers = await callersOf(cluster, [{ addresses: watched, hasFreshPorts: true }]);
  await callers.begin();
  await Bun.sleep(seconds.beforeFault * 1e3);
  await dropFrames(cluster, victim, seconds.fault);
  const returnedAt = Date.now();
  await Bun.sleep(seconds.afterFault * 1e3);
  const lost = await callers.end();
  const inFault = lost.map((times) => times.filter((at) => at < returnedAt));
  const outages = inFault.map((times) => (times.length > 0 ? (times.at(-1) - times[0]) / 1e3 : 0));
  return [...outages, lost.flat().length - inFault.flat().length];
}

/** Returns, for each of the two Services, for how long after a cordon the node's Pod still answers. */
async function drainSeconds({ cluster }: Installed, victim: NodeName): Promise<number[]> {
  const lastAnswerAt = async (address: string): Promise<number> => {
    const poll = `curl -sm1 --noproxy '*' http://${address}/ | grep -q ^${victim} && date +%s%3N; sleep 0.05`;
    const script = `while [ $SECONDS -lt ${seconds.drain} ]; do ${poll}; done`;
    return Number((await cluster.exec("client", "bash", "-c", script)).trim().split("\n").at(-1));
  };
  const answers = Promise.all(addresses.map(lastAnswerAt));
  await Bun.sleep(2_000);
  const cordonedAt = Date.now();
  await cluster.kubectl("cordon", victim);
  return (await answers).map((at) => (at - cordonedAt) / 1e3);
}
