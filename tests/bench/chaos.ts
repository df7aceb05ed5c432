/** The failure benchmark with random, overlapping faults. tests/cluster/chaos has the faults and the rules. */
import { randomInt } from "node:crypto";
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Command, Option } from "commander";
import { faultsThatEndPods } from "../cluster/chaos/faults.ts";
import { lossesOf, playRound, type RoundResult, type Subject } from "../cluster/chaos/play.ts";
import { type DrawnFault, describeRound, drawRound } from "../cluster/chaos/rounds.ts";
import { workloadOf } from "../cluster/chaos/workload.ts";
import { projectRoot } from "../cluster/harness/cluster.ts";
import { buildImageOf, checkOutLastRelease } from "../cluster/harness/last_release.ts";
import { dualStack, ipv6Only, nodes } from "../cluster/harness/plan.ts";
import { requestEveryMs } from "../lasting/site.ts";
import { wholeNumber } from "../whole_number.ts";
import { cleanUpOnSignal } from "./ending.ts";
import { applyArguments, Installed } from "./kubernetes/installed.ts";
import { besideOption, ownPrograms, type Program } from "./kubernetes/programs.ts";
import { table } from "./measure.ts";

/** The clusters that the faults are played on. Only the first two suit MetalLB's native mode. */
const setups = {
  recommended: { program: "recommended", proxyMode: "nftables", families: dualStack, hasBfd: false },
  default: { program: "default", proxyMode: "iptables", families: dualStack, hasBfd: false },
  bfd: { program: "recommended", proxyMode: "iptables", families: dualStack, hasBfd: true },
  ipv6: { program: "recommended", proxyMode: "nftables", families: ipv6Only, hasBfd: true },
} as const;

/** The time between the rounds of two clusters, so that their failovers do not compete for the CPU. */
const turnMs = 1_500;

const options = new Command("bun run bench chaos")
  .description("Random, overlapping faults on real Kubernetes. A round takes about a minute.")
  .addOption(
    new Option("--seed <number>", "chooses the faults")
      .argParser(wholeNumber)
      .default(randomInt(1, 1e9), "a new one"),
  )
  .option("--rounds <count>", "how many rounds to play", wholeNumber, 10)
  .option("--from <round>", "the first round; with --rounds 1 it is played alone", wholeNumber, 1)
  .addOption(
    new Option("--setup <name>", "the cluster and its settings")
      .choices(Object.keys(setups))
      .default("recommended"),
  )
  .addOption(besideOption)
  .parse()
  .opts<{ seed: number; rounds: number; from: number; setup: keyof typeof setups; beside: Program[] }>();

const { seed } = options;
const setup = setups[options.setup];
const workload = workloadOf(setup.families, setup.hasBfd);
const rounds = Array.from({ length: options.rounds }, (_, at) => options.from + at);
const artifacts = join(projectRoot, ".artifacts", "chaos", `${options.setup}-${seed}`);
mkdirSync(artifacts, { recursive: true });
console.log(`Seed ${seed}, setup ${options.setup}. Results and logs are in ${artifacts}.`);

// The clusters end with this process, and an orderly exit also removes the images.
cleanUpOnSignal(() => {});
const ours = (await ownPrograms())[setup.program];
const players = await Promise.all([ours, ...options.beside].map(start));
const played: { faults: DrawnFault[]; results: RoundResult[] }[] = [];
for (const round of rounds) {
  const faults = drawRound(seed, round);
  console.log(`\nRound ${round}: ${describeRound(faults)}`);
  const results = await Promise.all(
    players.map((player, at) => Bun.sleep(at * turnMs).then(() => play(player, round, faults))),
  );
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
    setup,
  );
  const { cluster } = installed;
  // The installation has put all controllers on one node.
  for (const verb of ["restart", "status"])
    await cluster.kubectl("-n", "metallb-system", "rollout", verb, "deployment/controller");
  const needsLastRelease = rounds.some((round) =>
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
  appendFileSync(join(artifacts, "rounds.jsonl"), `${JSON.stringify({ name, round, faults, ...result })}\n`);
  if (result.violations.length === 0) return result;
  for (const violation of result.violations)
    console.log(`  ✗ ${name}: ${violation.replaceAll("\n", "\n      ")}`);
  console.log(
    `    Repeat it with: bun run bench chaos --setup ${options.setup} --seed ${seed} --from ${round} --rounds 1`,
  );
  writeFileSync(join(artifacts, `${name}, round ${round}.log`), await installed.logsSince(result.startedAt));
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
