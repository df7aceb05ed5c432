/** `bun run lasting`: the rounds of tests/lasting in the simulator. Each seed draws a router and one round, for a new cluster. */
import { Command, Option } from "commander";
import { describeRound, drawRound, drawRouter, type Round, roundNames } from "../lasting/draw.ts";
import { sharedFaults } from "../lasting/faults.ts";
import { describeLoadRound, drawLoadRound, type LoadRound, loadRoundNames } from "../lasting/load.ts";
import { playLoadRound } from "../lasting/load_round.ts";
import { playRound, type Result, stayHealthy, stayPut } from "../lasting/round.ts";
import { cardsIn, shapes } from "../network/shapes.ts";
import { wholeNumber } from "../whole_number.ts";
import { installLoader } from "./system/os/loader.ts";
import { withoutFailover } from "./system/planted.ts";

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
  .option("--healthy <minutes>", "instead of a round, watch a healthy cluster for this long", wholeNumber)
  .addOption(
    new Option(
      "--shared <part>",
      "instead of a round, break this part of the pool's subnet for all nodes",
    ).choices(Object.keys(sharedFaults)),
  )
  .option("--full-nodes", "let the Pods use all the CPU time in every round, and not only in a quarter")
  .option("--without-failover", "disable the product's failover, to see that the rules notice it")
  .option("--losses", "also print the rounds that keep every rule")
  .option("--trace", "print actions, logs and writes")
  .parse()
  .opts();

installLoader(options.withoutFailover ? withoutFailover : []);
const { simulate } = await import("./system/play.ts");
const { SimulatedSite, plugsOf } = await import("./system/lasting/site.ts");
const { replaceGlobals } = await import("./system/os/globals.ts");
replaceGlobals();

const [describe, playDrawn] = options.load ? [describeLoadRound, playLoadRound] : [describeRound, playRound];
const total = { played: 0, failed: 0 };
for (const name of options.shape)
  for (let seed = options.seed; seed < options.seed + options.seeds; seed++) {
    const round = options.load
      ? drawLoadRound(shapes[name], seed, 1, options.load === true ? undefined : options.load)
      : drawRound(shapes[name], seed, 1, options.only);
    if (!round) continue;
    round.hasFullNodes ||= options.fullNodes;
    const { violations, losses } = await play(name, seed, round);
    total.played++;
    if (violations.length > 0) total.failed++;
    else if (!options.losses) continue;
    const lost = Object.entries(losses).map(([service, { seconds }]) => `${service} ${seconds.toFixed(1)} s`);
    console.log(
      `--shape ${name} --seed ${seed}: ${options.healthy ? "healthy" : (options.shared ?? describe(round))} (${lost.join(", ")})`,
    );
    for (const violation of violations) console.log(`  ✗ ${violation}`);
  }
console.log(`${total.played} played, ${total.failed} failed`);
process.exitCode = total.failed > 0 ? 1 : 0;

async function play(name: string, seed: number, round: Round | LoadRound): Promise<Result> {
  const network = { shape: shapes[name], router: drawRouter(seed, Boolean(options.load)) };
  const controlPlane = plugsOf(network.shape, "control");
  let result: Result;
  const { failure } = await simulate(
    { seed, trace: options.trace && console.log, controlPlane },
    async (lan) => {
      const site = new SimulatedSite(lan, network);
      await site.install();
      const cards = cardsIn(network.shape, network.shape.poolSubnet);
      if (options.healthy) result = await stayHealthy(site, options.healthy);
      else if (options.shared) result = await stayPut(site, sharedFaults[options.shared](cards));
      else result = await playDrawn(site, network, round);
    },
  );
  return failure ? { violations: [`${failure.invariant}: ${failure.message}`], losses: {} } : result;
}
