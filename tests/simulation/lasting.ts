/** `bun run lasting`: the rounds of tests/lasting in the simulator. Each seed draws a router and one round, for a new cluster. */
import { Command, Option } from "commander";
import { describeComparedRound, drawComparedRound } from "../lasting/compared_draw.ts";
import { type Harm, measureHarm } from "../lasting/compared_round.ts";
import { isNoWorse } from "../lasting/compared_rule.ts";
import { describeRound, drawRound, drawRouter, roundNames } from "../lasting/draw.ts";
import { sharedFaults } from "../lasting/faults.ts";
import { describeLoadRound, drawLoadRound, loadRoundNames } from "../lasting/load.ts";
import { playLoadRound } from "../lasting/load_round.ts";
import {
  describeReportRound,
  drawCluster,
  drawReportRound,
  playReportRound,
  reportRoundNames,
} from "../lasting/report_round.ts";
import { playRound, type Result, stayHealthy, stayPut } from "../lasting/round.ts";
import type { Network } from "../lasting/rules.ts";
import type { Settings } from "../lasting/site.ts";
import { cardsIn, type ShapeName, shapes } from "../network/shapes.ts";
import { wholeNumber } from "../whole_number.ts";
import { separateTimers } from "./system/lasting/separate_timers.ts";
import { installLoader } from "./system/os/loader.ts";
import { harmfulRemedy, withoutFailover } from "./system/planted.ts";

const options = new Command("bun run lasting")
  .description("Plays lasting faults and planned operations on several networks, on virtual time.")
  .option("--seed <number>", "the first seed", wholeNumber, 1)
  .option("--seeds <count>", "how many seeds to play in each shape", wholeNumber, 1)
  .addOption(
    new Option("--shape <names...>", "the networks")
      .choices(Object.keys(shapes))
      .default(Object.keys(shapes), "all"),
  )
  .addOption(new Option("--only <names...>", "draw only these faults and operations").choices(roundNames))
  .addOption(
    new Option("--load [names...]", "draw rounds with load instead, or only these").choices(loadRoundNames),
  )
  .addOption(
    new Option(
      "--compare [settings]",
      "draw wider rounds instead, and compare each with the same round in safe mode",
    )
      .choices(["recommended", "default"])
      .preset("recommended"),
  )
  .addOption(
    new Option(
      "--report [names...]",
      "draw faults and mistakes instead, or only these, and let the client judge the report",
    ).choices(reportRoundNames),
  )
  .option("--healthy <minutes>", "instead of a round, watch a healthy cluster for this long", wholeNumber)
  .addOption(
    new Option(
      "--shared <part>",
      "instead of a round, break this part of the pool's subnet for all nodes",
    ).choices(Object.keys(sharedFaults)),
  )
  .option("--timing <number>", "play the same rounds with other random timers", wholeNumber, 0)
  .option("--full-nodes", "let the Pods use all the CPU time in every round, and not only in a quarter")
  .option("--idle", "leave out the ordinary traffic")
  .option("--without-failover", "disable the product's failover, to see that the rules notice it")
  .option("--harmful-remedy", "plant a remedy that does harm, to see that the comparison notices it")
  .option("--losses", "also print the rounds that keep every rule")
  .option("--trace", "print actions, logs and writes")
  .parse()
  .opts();

installLoader([
  ...(options.compare ? separateTimers : []),
  ...(options.withoutFailover ? withoutFailover : []),
  ...(options.harmfulRemedy ? harmfulRemedy : []),
]);
const { simulate } = await import("./system/play.ts");
const { SimulatedSite, plugsOf } = await import("./system/lasting/site.ts");
const { replaceGlobals } = await import("./system/os/globals.ts");
replaceGlobals();

/** What is printed about a round. */
interface Verdict {
  readonly description: string;
  readonly losses: readonly string[];
  readonly violations: readonly string[];
}

const total = { played: 0, failed: 0 };
for (const name of options.shape)
  for (let seed = options.seed; seed < options.seed + options.seeds; seed++) {
    const verdict = await (options.compare ? playPair : options.report ? playReport : playOnce)(name, seed);
    if (!verdict) continue;
    const { description, losses, violations } = verdict;
    total.played++;
    if (violations.length > 0) total.failed++;
    else if (!options.losses) continue;
    console.log(`--shape ${name} --seed ${seed}: ${description} (${losses.join(", ")})`);
    for (const violation of violations) console.log(`  ✗ ${violation}`);
  }
console.log(`${total.played} played, ${total.failed} failed`);
process.exitCode = total.failed > 0 ? 1 : 0;

async function playOnce(name: ShapeName, seed: number): Promise<Verdict | undefined> {
  const network = { shape: shapes[name], router: drawRouter(seed, Boolean(options.load)) };
  const [describe, playDrawn] = options.load
    ? [describeLoadRound, playLoadRound]
    : [describeRound, playRound];
  const round = options.load
    ? drawLoadRound(network.shape, seed, 1, options.load === true ? undefined : options.load)
    : drawRound(network.shape, seed, 1, options.only);
  if (!round) return undefined;
  round.hasFullNodes ||= options.fullNodes;
  let result: Result = { violations: [], losses: {} };
  const failures = await onNewSite(network, seed, async (site) => {
    await site.install();
    const cards = cardsIn(network.shape, network.shape.poolSubnet);
    if (options.healthy) result = await stayHealthy(site, network, options.healthy);
    else if (options.shared) result = await stayPut(site, network, sharedFaults[options.shared](cards));
    else result = await playDrawn(site, network, round);
  });
  return {
    description: options.healthy ? "healthy" : (options.shared ?? describe(round)),
    losses: Object.entries(result.losses).map(
      ([service, { seconds }]) => `${service} ${seconds.toFixed(1)} s`,
    ),
    violations: [...failures, ...result.violations],
  };
}

async function playReport(name: ShapeName, seed: number): Promise<Verdict | undefined> {
  const { settings, router } = drawCluster(seed);
  const network = { shape: shapes[name], router };
  const round = drawReportRound(network.shape, seed, 1, options.report === true ? undefined : options.report);
  if (!round) return undefined;
  let result: Result = { violations: [], losses: {} };
  const play = async (site): Promise<void> => {
    await site.install();
    result = await playReportRound(site, network, round);
  };
  const failures = await onNewSite(network, seed, play, settings);
  const detection = router.hasBfd ? "BFD" : `a hold time of ${router.holdSeconds} s`;
  return {
    description: `${describeReportRound(round)}; ${settings} settings, ${detection}`,
    losses: Object.entries(result.losses).map(([service, { requests }]) => `${service} ${requests}`),
    violations: [...failures, ...result.violations],
  };
}

async function playPair(name: ShapeName, seed: number): Promise<Verdict> {
  const round = drawComparedRound(name, seed);
  round.hasFullNodes ||= options.fullNodes;
  const description = describeComparedRound(round);
  const network = { shape: shapes[name], router: drawRouter(seed, round.load !== undefined) };
  const harms: Harm[] = [];
  for (const isSafeMode of [false, true]) {
    const mode = isSafeMode ? "in safe mode" : `with the ${options.compare} settings`;
    if (options.trace) console.log(`The round ${mode}:`);
    const [failure] = await onNewSite(network, seed, async (site) => {
      await site.install(round.device);
      harms.push(await measureHarm(site, network.shape, round, isSafeMode));
    });
    if (failure) return { description, losses: [], violations: [`${mode}, ${failure}`] };
  }
  const [usual, safe] = harms;
  const losses = Object.keys(safe).map(
    (service) => `${service} ${usual[service].requests.length}:${safe[service].requests.length}`,
  );
  return { description, losses, violations: isNoWorse(network.shape, round, options.compare, usual, safe) };
}

/** Returns the simulator's own failure, such as a crash, if there is one. */
async function onNewSite(
  network: Network,
  seed: number,
  work: (site: InstanceType<typeof SimulatedSite>) => Promise<void>,
  settings: Settings = options.compare ?? "recommended",
): Promise<string[]> {
  const controlPlane = plugsOf(network.shape, "control");
  const simulation = { seed: seed + options.timing, trace: options.trace && console.log, controlPlane };
  const { failure } = await simulate(simulation, (lan) => {
    // Otherwise the packets of the checks would change which packets of BFD and BGP are lost (separate_timers.ts).
    lan.separatesStreams = options.compare !== undefined;
    return work(new SimulatedSite(lan, network, settings, options.idle));
  });
  return failure ? [`${failure.invariant}: ${failure.message}`] : [];
}
