/** Draws and plays a round in which the client judges the report. It needs no promised time, so it also has the default settings. */
import type { RouterTraits, Shape } from "../network/shapes.ts";
import { describeRound, diceFor, drawRound, drawRouter } from "./draw.ts";
import { type Fault, faultKinds } from "./faults.ts";
import { historyAgrees } from "./history_rule.ts";
import { type MistakeName, mistakes } from "./mistakes.ts";
import { ordinaryStreams } from "./ordinary_traffic.ts";
import { outagesAgree, type Reading, statesAgree } from "./report_rules.ts";
import { lossesSince, type Result, untilHealthy } from "./round.ts";
import { leavesApi, type Network, warningsOf } from "./rules.ts";
import type { Settings, Site } from "./site.ts";
import { directServicesOf, servicesOf, type WatchedService } from "./workload.ts";

export interface ReportRound {
  readonly fault?: Fault;
  readonly mistake?: { readonly name: MistakeName; readonly service: WatchedService };
}

export const reportRoundNames: readonly string[] = [...Object.keys(faultKinds), ...Object.keys(mistakes)];

/** The trouble outlasts a router's default hold time. A mistake that comes with a fault begins and ends later than it. */
const phaseMs = { calm: 15_000, trouble: 105_000, apart: 25_000, recovery: 50_000 };
const readEveryMs = 10_000;

/** Half of the clusters have the default settings, and most routers have the default hold time. */
export function drawCluster(seed: number): { settings: Settings; router: RouterTraits } {
  const dice = diceFor("report", seed);
  return { settings: dice.pick(["default", "recommended"]), router: drawRouter(seed, dice.chance(0.75)) };
}

/** Draws a fault, a mistake or both among the named ones. The result is undefined if the shape can have none of them. */
export function drawReportRound(
  shape: Shape,
  seed: number,
  number: number,
  names = reportRoundNames,
): ReportRound | undefined {
  const dice = diceFor("report", seed, number, shape.poolSubnet, Object.keys(shape.machines));
  const { faults = [], errors = [] } = Object.groupBy(names, (name) =>
    name in mistakes ? "errors" : "faults",
  );
  const drawn = drawRound(shape, dice.between(1, 1e9), number, faults);
  // Without an API server, no command reports anything.
  const fault = drawn && leavesApi(shape, drawn) ? drawn : undefined;
  const mistake = errors.length > 0 && {
    name: dice.pick(errors),
    service: dice.pick(directServicesOf(shape)),
  };
  if (!fault || !mistake) return fault ? { fault } : mistake ? { mistake } : undefined;
  return dice.pick([{ fault }, { fault }, { fault }, { mistake }, { mistake }, { fault, mistake }]);
}

export function describeReportRound({ fault, mistake }: ReportRound): string {
  const parts = [
    fault && describeRound({ ...fault, hasFullNodes: false }),
    mistake && `${mistake.name} ${mistake.service.name}`,
  ];
  return parts.filter(Boolean).join("; ");
}

/** Begins and ends with a healthy cluster. */
export async function playReportRound(site: Site, network: Network, round: ReportRound): Promise<Result> {
  const { shape } = network;
  await using _traffic = await site.addStreams(ordinaryStreams(shape));
  await using client = await site.startClient();
  const unhealthy = await untilHealthy(site, client);
  if (unhealthy.length > 0)
    return { violations: unhealthy.map((text) => `before the round, ${text}`), losses: {} };
  await Bun.sleep(phaseMs.calm);
  const startedAt = Date.now();
  const trouble = disturb(site, shape, round).then(() => Bun.sleep(phaseMs.recovery));
  const readings = await watchStates(site, trouble);
  const violations = (await untilHealthy(site, client)).map((text) => `after the round, ${text}`);
  // The controller stores an outage up to ten seconds after its end.
  await Bun.sleep(phaseMs.calm);
  const lost = await client.lost();
  // An ingress without any backend still accepts connections, and the product does not read its answers.
  const hasNoBackend = ["scaled-to-zero", "workload-deleted"].includes(round.mistake?.name);
  for (const service of hasNoBackend ? directServicesOf(shape) : servicesOf(shape)) {
    const deadPaths = client.deadPaths?.()[service.name];
    const subject = { round, network, service, startedAt, lost: lost[service.name], deadPaths };
    violations.push(
      ...statesAgree(subject, readings),
      ...outagesAgree(subject, await site.past(service.name)),
    );
  }
  violations.push(...(await historyAgrees(site)));
  return { violations, losses: lossesSince(startedAt, lost) };
}

async function disturb(site: Site, shape: Shape, { fault, mistake }: ReportRound): Promise<void> {
  const repair = fault && (await site.damage(fault.damage));
  if (fault && mistake) await Bun.sleep(phaseMs.apart);
  const correct = mistake && (await mistakes[mistake.name](site, mistake.service, shape));
  await Bun.sleep(phaseMs.trouble - (fault && mistake ? phaseMs.apart : 0));
  await repair?.();
  if (fault && mistake) await Bun.sleep(phaseMs.apart);
  await correct?.();
}

/** Reads the states again and again until the work has ended. */
async function watchStates(site: Site, work: Promise<unknown>): Promise<Reading[]> {
  const readings: Reading[] = [];
  const ended = work.then(() => true);
  while (!(await Promise.race([ended, Bun.sleep(readEveryMs)]))) {
    const from = Date.now();
    const { healths, status } = await site.states();
    readings.push({
      from,
      to: Date.now(),
      healths,
      exitCode: status.exitCode,
      problems: warningsOf(status, site.settings),
    });
  }
  return readings;
}
