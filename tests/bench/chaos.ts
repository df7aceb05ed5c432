import { Option } from "commander";
import { faultsThatEndPods } from "../cluster/chaos/faults.ts";
import { lossesOf, playRound, type RoundResult, type Subject } from "../cluster/chaos/play.ts";
import { type DrawnFault, describeRound, drawRound } from "../cluster/chaos/rounds.ts";
import { workloadOf } from "../cluster/chaos/workload.ts";
import { projectRoot } from "../cluster/harness/cluster.ts";
import { buildImageOf, checkOutLastRelease } from "../cluster/harness/last_release.ts";
import { dualStack, ipv6Only, nodes } from "../cluster/harness/plan.ts";
import { requestEveryMs } from "../lasting/site.ts";
import { cleanUpOnSignal } from "./ending.ts";
import { applyArguments, Installed } from "./kubernetes/installed.ts";
import { ownPrograms, type Program } from "./kubernetes/programs.ts";
import { inTurns, Series, type SeriesOptions, seriesCommand } from "./kubernetes/series.ts";
import { table } from "./measure.ts";

/** The clusters that the faults are played on. Only the first two suit MetalLB's native mode. */
const setups = {
  recommended: { program: "recommended", proxyMode: "nftables", families: dualStack, hasBfd: false },
  default: { program: "default", proxyMode: "iptables", families: dualStack, hasBfd: false },
  bfd: { program: "recommended", proxyMode: "iptables", families: dualStack, hasBfd: true },
  ipv6: { program: "recommended", proxyMode: "nftables", families: ipv6Only, hasBfd: true },
} as const;

const options = seriesCommand("chaos")
  .description("Random, overlapping faults on real Kubernetes. A round takes about a minute.")
  .addOption(
    new Option("--setup <name>", "the cluster and its settings")
      .choices(Object.keys(setups))
      .default("recommended"),
  )
  .parse()
  .opts<SeriesOptions & { setup: keyof typeof setups }>();

const { seed } = options;
const setup = setups[options.setup];
const workload = workloadOf(setup.families, setup.hasBfd);
const series = new Series("chaos", options.setup, ["--setup", options.setup], options);

// The clusters end with this process, and an orderly exit also removes the images.
cleanUpOnSignal(() => {});
const ours = (await ownPrograms())[setup.program];
const players = await Promise.all([ours, ...options.beside].map(start));
const played: { faults: DrawnFault[]; results: RoundResult[] }[] = [];
for (const round of series.rounds) {
  const faults = drawRound(seed, round);
  console.log(`\nRound ${round}: ${describeRound(faults)}`);
  const results = await inTurns(players, (player) => play(player, round, faults));
  played.push({ faults, results });
}
printTotals();
for (const { installed } of players) await installed.cluster.remove();
process.exit(played.some(({ results: [own] }) => own.violations.length > 0) ? 1 : 0);

interface Player {
  readonly installed: Installed;
  readonly subject: Subject;
}

async function start(program: Program): Promise<Player> {
  const { services, objects } = workload;
  const installed = await Installed.start(
    program,
    objects,
    services.map(({ address }) => address),
    { ...setup, spreadsControllers: true },
  );
  const { cluster } = installed;
  const needsLastRelease = series.rounds.some((round) =>
    drawRound(seed, round).some(({ name }) => name === "last-release"),
  );
  const releases = program === ours && needsLastRelease ? await provideLastRelease(installed) : undefined;
  await installed.recover();
  return { installed, subject: { cluster, services, releases, isOurs: await installed.isOurs() } };
}

async function provideLastRelease({ cluster }: Installed): Promise<Subject["releases"]> {
  const tree = await checkOutLastRelease();
  const image = await buildImageOf(tree);
  for (const node of nodes) await cluster.exec(node, "ctr", "-n", "k8s.io", "images", "import", image);
  return {
    current: applyArguments(ours.manifest),
    previous: applyArguments(ours.manifest.replace(projectRoot, tree)),
  };
}

async function play(
  { installed, subject }: Player,
  round: number,
  faults: DrawnFault[],
): Promise<RoundResult> {
  const { name } = installed;
  const result = await playRound(subject, faults);
  const { requests, connections, udpFlows } = lossesOf(result);
  const lastLostMs =
    Math.max(result.faultsEndedAt, ...Object.values(result.lost).flat()) - result.faultsEndedAt;
  console.log(
    `  ${name}: ${requests} failed requests, ${connections} broken connections, ${udpFlows} moved UDP flows; recovered after ${Math.ceil(lastLostMs / 1_000)} s`,
  );
  series.record(installed, round, { faults, ...result });
  return result;
}

function printTotals(): void {
  const keepingPods = played.filter(
    ({ faults }) => !faults.some(({ name }) => faultsThatEndPods.includes(name)),
  );
  const sums = (chosen: typeof played, count: (result: RoundResult) => number): string[] =>
    players.map((_, at) =>
      chosen.reduce((sum, { results }) => sum + count(results[at]), 0).toLocaleString("en"),
    );
  const perSecond = (workload.services.length * 1_000) / requestEveryMs;
  table(
    `Seed ${seed}, ${played.length} rounds`,
    ["", ...players.map(({ installed }) => installed.name)],
    [
      ["rounds that broke a rule", sums(played, ({ violations }) => Math.sign(violations.length))[0]],
      [`failed requests, at ${perSecond} a second`, ...sums(played, (result) => lossesOf(result).requests)],
      [
        `broken TCP connections, in the ${keepingPods.length} rounds that end no Pods`,
        ...sums(keepingPods, (result) => lossesOf(result).connections),
      ],
      [
        "UDP flows that changed their Pod, in those rounds",
        ...sums(keepingPods, (result) => lossesOf(result).udpFlows),
      ],
    ],
  );
}
