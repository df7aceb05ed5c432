/** Plays one round on a site, and judges it. The simulator replaces the clock, so this code runs on virtual time there. */
import { faultPromises, quietSeconds, reportedSeconds } from "#tools/promises.ts";
import { type Operation, operations, type Round } from "./draw.ts";
import type { Fault } from "./faults.ts";
import { ordinaryStreams } from "./ordinary_traffic.ts";
import * as rules from "./rules.ts";
import type { Client, Damage, Site } from "./site.ts";

export interface Result {
  readonly violations: readonly string[];
  /** The number of failed requests, and how long after the round's start the last one began, by the name of the Service. */
  readonly losses: Readonly<Record<string, { readonly requests: number; readonly seconds: number }>>;
}

/** `status` is compared with the requests of this period. */
const comparedMs = 5_000;
/** A request that began earlier than this has been answered or has failed. */
const decidedMs = 1_500;
/** After each step, the admin waits for this time, in which a drained node withdraws its routes. */
const stepPauseMs = 10_000;
/** The kubelet's longest restart delay is five minutes. */
const recoveryMaxMs = 330_000;

/** Begins and ends with a healthy cluster. */
export async function playRound(site: Site, network: rules.Network, round: Round): Promise<Result> {
  await using _traffic = await site.addStreams(ordinaryStreams(network.shape));
  await using client = await site.startClient();
  const unhealthy = await untilHealthy(site, client);
  if (unhealthy.length > 0)
    return { violations: unhealthy.map((text) => `before the round, ${text}`), losses: {} };
  await using _load = round.hasFullNodes ? await site.fillNodes() : undefined;
  const play = "damage" in round ? playFault : playOperation;
  const { violations, losses } = await play(site, client, network, round);
  const unrecovered = await untilHealthy(site, client);
  return { violations: [...violations, ...unrecovered.map((text) => `after the round, ${text}`)], losses };
}

/** Watches a cluster without a fault. It must lose no request, move no address, write nothing and report no warning. */
export async function stayHealthy(site: Site, { shape }: rules.Network, minutes: number): Promise<Result> {
  await using _traffic = await site.addStreams(ordinaryStreams(shape));
  await using client = await site.startClient();
  await Bun.sleep(quietSeconds * 1_000);
  const startedAt = Date.now();
  const violations = await watchQuiet(site, minutes * 60_000);
  // A warning that came and went would have been written.
  violations.push(...(await whatIsUnhealthy(site, client, startedAt)));
  return { violations, losses: lossesSince(startedAt, await client.lost()) };
}

/** Plays a fault that all nodes share. `status` must report it, and no address may move, not even at the repair. */
export async function stayPut(site: Site, { shape }: rules.Network, damage: Damage): Promise<Result> {
  await using _traffic = await site.addStreams(ordinaryStreams(shape));
  await using client = await site.startClient();
  const violations = await untilHealthy(site, client);
  const faultAt = Date.now();
  const repair = await site.damage(damage);
  await Bun.sleep(reportedSeconds * 1_000);
  if ((await site.status()).exitCode === 0) violations.push("rule 2: status ends with 0");
  await repair();
  violations.push(...(await untilHealthy(site, client)));
  const move = (await site.writesSince(faultAt)).find((write) => write.includes("servicel2statuses"));
  if (move) violations.push(`rule 4: an address has moved: ${move}`);
  return { violations, losses: lossesSince(faultAt, await client.lost()) };
}

/** Rule 4 for the next `durationMs`. */
async function watchQuiet(site: Site, durationMs: number, keepsWriting = false): Promise<string[]> {
  const since = Date.now();
  const announcers = [];
  while (Date.now() < since + durationMs) {
    announcers.push(await site.announcers());
    await Bun.sleep(1_000);
  }
  return rules.isQuiet(announcers, keepsWriting ? [] : await site.writesSince(since));
}

async function playFault(site: Site, client: Client, network: rules.Network, fault: Fault): Promise<Result> {
  const repair = await site.damage(fault.damage);
  const faultAt = Date.now();
  try {
    // `metallb status` needs an API server, as kubectl does.
    const untrue = rules.leavesApi(network.shape, fault)
      ? await judgeStatus(site, client, network, fault, faultAt)
      : [];
    await Bun.sleep(Math.max(0, faultAt + quietSeconds * 1_000 - Date.now()));
    const unrest = await watchQuiet(site, site.quietMs, faultPromises[fault.name].keepsWriting);
    const lost = await client.lost();
    const late = rules.servicesAnswer(network, fault, faultAt, lost);
    return {
      violations: [...late, ...untrue, ...unrest],
      losses: lossesSince(faultAt, lost),
    };
  } finally {
    await repair();
  }
}

async function playOperation(
  site: Site,
  client: Client,
  { shape }: rules.Network,
  { name, node }: Operation,
): Promise<Result> {
  const startedAt = Date.now();
  const isDrained = operations[name].includes("drain");
  const violations: string[] = [];
  let before = await client.lost();
  for (const step of operations[name]) {
    const broken = await site.holdConnections(async () => {
      await site.admin[step](node);
      await Bun.sleep(stepPauseMs);
    });
    const after = await client.lost();
    const failed = mapValues(after, (times, service) => times.length - before[service].length);
    violations.push(...rules.stepIsHarmless(shape, { step, node, isDrained }, failed, broken));
    before = after;
  }
  return { violations, losses: lossesSince(startedAt, before) };
}

/** Rule 2. */
async function judgeStatus(
  site: Site,
  client: Client,
  { shape }: rules.Network,
  fault: Fault,
  faultAt: number,
): Promise<string[]> {
  const unnamed = await untilNone(reportedSeconds * 1_000, async () =>
    rules.statusNames(await site.status(), fault),
  );
  await Bun.sleep(Math.max(0, faultAt + reportedSeconds * 1_000 - Date.now()));
  const status = await site.status();
  const until = Date.now() - decidedMs;
  return [...unnamed, ...rules.statusAgrees(shape, status, await client.lost(), until - comparedMs, until)];
}

/** Waits until no request fails and `status` has no warning, and otherwise says what is wrong. */
export function untilHealthy(site: Site, client: Client): Promise<string[]> {
  return untilNone(recoveryMaxMs, () => whatIsUnhealthy(site, client, Date.now() - comparedMs));
}

async function whatIsUnhealthy(site: Site, client: Client, since: number): Promise<string[]> {
  const lost = Object.entries(await client.lost());
  const failing = lost.filter(([, times]) => times.some((at) => at > since));
  if (failing.length > 0) return failing.map(([service]) => `requests to ${service} fail`);
  const status = await site.status();
  const hasWarning = status.exitCode !== 0 || rules.warningsOf(status, site.settings).length > 0;
  return hasWarning ? [`status ends with ${status.exitCode}, and reports ${rules.codesOf(status)}`] : [];
}

/** Judges again and again until there is no violation, or the time is up. */
export async function untilNone(limitMs: number, judge: () => Promise<string[]>): Promise<string[]> {
  const deadline = Date.now() + limitMs;
  for (;;) {
    await Bun.sleep(comparedMs);
    const violations = await judge();
    if (violations.length === 0 || Date.now() >= deadline) return violations;
  }
}

export function lossesSince(startedAt: number, lost: rules.Lost): Result["losses"] {
  return mapValues(lost, (all) => {
    const times = all.filter((at) => at >= startedAt);
    return { requests: times.length, seconds: (Math.max(startedAt, ...times) - startedAt) / 1_000 };
  });
}

function mapValues<From, To>(
  all: Readonly<Record<string, From>>,
  map: (value: From, key: string) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(all).map(([key, value]) => [key, map(value, key)]));
}
