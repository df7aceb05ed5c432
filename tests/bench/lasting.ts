/** Lasting faults and planned work on real Kubernetes. tests/lasting has the rounds and the rules. */
import { Option } from "commander";
import { firewalls } from "../cluster/harness/hosts.ts";
import { playFirewallReload } from "../cluster/lasting/firewall_reload.ts";
import { ClusterSite } from "../cluster/lasting/site.ts";
import { describeRound, diceFor, drawRound, drawRouter, roundNames } from "../lasting/draw.ts";
import { describeLoadRound, drawLoadRound, type LoadRound, loadRoundNames } from "../lasting/load.ts";
import { playLoadRound } from "../lasting/load_round.ts";
import {
  describeReportRound,
  drawCluster,
  drawReportRound,
  playReportRound,
  reportRoundNames,
} from "../lasting/report_round.ts";
import { playRound, type Result } from "../lasting/round.ts";
import { type ShapeName, shapes } from "../network/shapes.ts";
import { cleanUpOnSignal } from "./ending.ts";
import { ownPrograms } from "./kubernetes/programs.ts";
import { inTurns, Series, type SeriesOptions, seriesCommand } from "./kubernetes/series.ts";

const podNetworks = ["routed", "vxlan"];
const command = seriesCommand("lasting")
  .description("Lasting faults and planned work on real Kubernetes. A round takes about three minutes.")
  .addOption(new Option("--shape <name>", "the network").choices(Object.keys(shapes)).default("flat"))
  .addOption(new Option("--only <names...>", "draws only these kinds of rounds").choices(roundNames))
  .option("--full-nodes", "lets the Pods use all the CPU time in every round, and not only in a quarter")
  .addOption(
    new Option("--firewall <name>", "the nodes' firewall; the seed draws none or an installed one").choices([
      "none",
      ...firewalls,
    ]),
  )
  .addOption(new Option("--pod-network <name>", "the seed draws one").choices(podNetworks))
  .option("--safe-mode", "plays the rounds in safe mode, and only counts the failed requests")
  .addOption(
    new Option("--load [names...]", "draws rounds with load instead, or only these")
      .choices(loadRoundNames)
      .conflicts(["only", "fullNodes"]),
  )
  .addOption(
    new Option(
      "--report [names...]",
      "draws faults and mistakes instead, or only these, and lets the client judge the report",
    )
      .choices(reportRoundNames)
      .conflicts(["only", "fullNodes", "load", "safeMode", "beside"]),
  )
  .parse();
const options = command.opts<
  SeriesOptions & {
    shape: ShapeName;
    only?: string[];
    fullNodes?: true;
    safeMode?: true;
    firewall?: string;
    podNetwork?: string;
    report?: true | string[];
    load?: true | LoadRound["name"][];
  }
>();

const { seed, only, beside } = options;
const hasLoad = options.load !== undefined;
const shape = shapes[options.shape];
const namesIn = (flag: true | string[] | undefined) => (flag === true ? undefined : flag);
const kinds = {
  plain: { draw: drawRound, describe: describeRound, play: playRound, names: only },
  load: {
    draw: drawLoadRound,
    describe: describeLoadRound,
    play: playLoadRound,
    names: namesIn(options.load),
  },
  report: {
    draw: drawReportRound,
    describe: describeReportRound,
    play: playReportRound,
    names: namesIn(options.report),
  },
};
const kind = options.report ? "report" : hasLoad ? "load" : "plain";
const { draw, describe, play: playDrawn, names } = kinds[kind];
if (!draw(shape, seed, options.from, names))
  command.error(`The shape "${options.shape}" cannot have the round "${names}".`);
const drawn = options.report
  ? drawCluster(seed)
  : { settings: "recommended", router: drawRouter(seed, hasLoad) };
// MetalLB's native mode has neither BFD nor graceful restart.
const router = { ...drawn.router, ...(beside.length > 0 && { hasBfd: false, hasGracefulRestart: false }) };
const network = { shape, router, settings: drawn.settings };
const installedFirewalls = firewalls.filter((name) => Bun.which(name));
const {
  firewall = diceFor(seed, "firewall").pick(["none", ...installedFirewalls]),
  podNetwork = diceFor(seed, "pods").pick(podNetworks),
} = options;
if (firewall !== "none" && !installedFirewalls.includes(firewall))
  command.error(
    `${firewall} is not installed. Install the Debian package of that name, or pass --firewall none.`,
  );
const hosts = { firewall: firewall === "none" ? undefined : firewall, hasOverlay: podNetwork === "vxlan" };
const flags = [
  `--shape ${options.shape}`,
  `--firewall ${firewall} --pod-network ${podNetwork}`,
  ...(only ? ["--only", ...only] : []),
  ...(options.fullNodes ? ["--full-nodes"] : []),
  ...(options.safeMode ? ["--safe-mode"] : []),
  ...(kind === "plain" ? [] : [`--${kind}`, ...(names ?? [])]),
  ...beside.map(({ manifest }) => `--beside ${manifest}`),
];
const series = new Series(
  "lasting",
  kind === "plain" ? options.shape : `${options.shape}-${kind}`,
  flags,
  options,
);
console.log(
  `Settings: ${drawn.settings}\nRouter: ${JSON.stringify(router)}\nFirewall: ${firewall}\nPod network: ${podNetwork}`,
);

// The clusters end with this process, and an orderly exit also removes the images.
cleanUpOnSignal(() => {});
const program = (await ownPrograms())[drawn.settings];
const ours = options.safeMode ? { ...program, name: "safe mode", isSafeMode: true } : program;
const programs = [ours, ...beside];
const sites = await Promise.all(
  programs.map((program) => ClusterSite.start(program, network, programs.length, hasLoad, hosts)),
);
let failedRounds = 0;
const failedRequests = new Map<string, number>();
if (firewall === "firewalld") {
  console.log("\nRound 0: firewall-cmd --reload");
  const [ownViolations] = await inTurns(sites, (site) =>
    play(site, 0, "firewall-cmd --reload", () => playFirewallReload(site)),
  );
  if (ownViolations.length > 0) failedRounds++;
}
for (const number of series.rounds) {
  const round = draw(shape, seed, number, names);
  round.hasFullNodes ||= options.fullNodes;
  console.log(`\nRound ${number}: ${describe(round)}`);
  const [ownViolations] = await inTurns(sites, (site) =>
    play(site, number, describe(round), () => playDrawn(site, network, round)),
  );
  if (ownViolations.length > 0) failedRounds++;
}
console.log(
  `\n${failedRounds} of ${series.rounds.length + Number(firewall === "firewalld")} rounds broke a rule.`,
);
for (const [name, count] of failedRequests) console.log(`${name}: ${count} failed requests in total`);
for (const { installed } of sites) await installed.cluster.remove();
process.exit(failedRounds > 0 ? 1 : 0);

/** Returns the violations. */
async function play(
  site: ClusterSite,
  number: number,
  what: string,
  round: () => Promise<Result>,
): Promise<string[]> {
  const { installed } = site;
  const startedAt = Date.now();
  const { losses, violations: all } = await tryRound(site, round);
  const violations = all.filter((text) => site.isJudged || !text.startsWith("rule "));
  for (const [service, { requests, seconds }] of Object.entries(losses)) {
    failedRequests.set(installed.name, (failedRequests.get(installed.name) ?? 0) + requests);
    const last = requests > 0 ? `, the last after ${seconds.toFixed(1)} s` : "";
    console.log(`  ${installed.name}: ${requests} failed requests to ${service}${last}`);
  }
  const statuses = site.statuses.filter(({ at }) => at >= startedAt);
  series.record(installed, number, { what, startedAt, losses, violations }, statuses);
  return violations;
}

async function tryRound(site: ClusterSite, round: () => Promise<Result>): Promise<Result> {
  try {
    // The workload's Pod may still be starting on a node that the last round has switched off.
    await site.installed.recover();
    return await round();
  } catch (error) {
    return { losses: {}, violations: [`the round ended early: ${error}`] };
  }
}
