/** Plays one round with load on a site, and judges it. */
import { overloadSeconds, quietSeconds } from "#tools/promises.ts";
import { speakersOf } from "../network/shapes.ts";
import type { LoadRound } from "./load.ts";
import * as loadRules from "./load_rules.ts";
import { ordinaryBitsPerSecond, ordinaryStreams } from "./ordinary_traffic.ts";
import { lossesSince, type Result, untilHealthy, untilNone } from "./round.ts";
import * as rules from "./rules.ts";
import type { Client, Site, Status } from "./site.ts";
import { servicesOf } from "./workload.ts";

/** The load lasts this long before anything else happens. The last part shows that the quiet addresses have left. */
const aloneMs = (overloadSeconds.leave + 15) * 1_000;
const slowLinksMs = 120_000;

/** Begins and ends with a healthy cluster. */
export async function playLoadRound(site: Site, network: rules.Network, round: LoadRound): Promise<Result> {
  const streams =
    round.name === "slow-links" ? [] : ordinaryStreams(network.shape, ordinaryBitsPerSecond.besideLoad);
  await using _traffic = await site.addStreams(streams);
  await using client = await site.startClient();
  const unhealthy = await untilHealthy(site, client);
  if (unhealthy.length > 0)
    return { violations: unhealthy.map((text) => `before the round, ${text}`), losses: {} };
  const home = await site.announcers();
  let result: Result;
  const broken = await site.holdConnections(async () => {
    const play = round.name === "slow-links" ? playOnSlowLinks : playUnderLoad;
    result = await play(site, client, network, round);
    if (round.name === "load" || round.name === "slow-links")
      result.violations.push(
        ...(await untilNone(overloadSeconds.return * 1_000, async () =>
          loadRules.addressesReturn(home, await site.announcers()),
        )),
      );
  }, "resets");
  const reset = servicesOf(network.shape).filter(
    ({ name, protocol }) => round.name === "load" && protocol === "layer2" && broken[name] > 0,
  );
  const unrecovered = await untilHealthy(site, client);
  return {
    violations: [
      ...result.violations,
      ...reset.map(({ name }) => `rule 5: ${broken[name]} connections to ${name} were reset`),
      ...unrecovered.map((text) => `after the round, ${text}`),
    ],
    losses: result.losses,
  };
}

async function playUnderLoad(
  site: Site,
  client: Client,
  network: rules.Network,
  round: LoadRound,
): Promise<Result> {
  const startedAt = Date.now();
  const placements: loadRules.Placement[] = [];
  const changes: number[] = [];
  const watch = async (durationMs: number, work?: Promise<unknown>): Promise<void> => {
    let endsAt = work ? Infinity : Date.now() + durationMs;
    const finish = (): void => {
      endsAt = Date.now() + durationMs;
    };
    work?.then(finish, finish);
    for (; Date.now() < endsAt; await Bun.sleep(1_000))
      placements.push(await placementAfter(placements.at(-1), site));
    await work;
  };
  // The repair comes after the end of the load, because the stack is unwound in reverse.
  await using undo = new AsyncDisposableStack();
  await using _load = await site.addLoad(round.load);
  await watch(aloneMs);
  const status = site.status();
  await watch(0, status);
  const violations = [
    ...statusShowsLoad(await status, network, round, placements[0].nodes),
    ...loadRules.routesStay(network, round, await site.writesSince(startedAt)),
  ];
  if (round.fault) {
    undo.defer(await site.damage(round.fault.damage));
    changes.push(Date.now());
    await watch(quietSeconds * 1_000);
  } else if (round.name === "load-and-drain") {
    undo.defer(() => site.admin.uncordon(round.node));
    changes.push(Date.now());
    await watch(aloneMs, site.admin.drain(round.node));
  } else if (round.name === "load-and-update") {
    for (const node of speakersOf(network.shape)) {
      changes.push(Date.now());
      await watch(0, site.admin.replaceSpeaker(node));
    }
    await watch(aloneMs);
  }
  const observed = { placements, changes, lost: await client.lost() };
  violations.push(
    ...loadRules.loadStays(round, observed),
    ...loadRules.othersAnswer(network, round, observed),
  );
  return { violations, losses: lossesSince(startedAt, observed.lost) };
}

/** The requests of the other Services are no longer quiet on such a link, so only the load's own address is judged. */
async function playOnSlowLinks(
  site: Site,
  client: Client,
  network: rules.Network,
  round: LoadRound,
): Promise<Result> {
  const startedAt = Date.now();
  const placements: loadRules.Placement[] = [];
  await using _load = await site.addLoad(round.load);
  for (; Date.now() < startedAt + slowLinksMs; await Bun.sleep(1_000))
    placements.push(await placementAfter(placements.at(-1), site));
  const status = await site.status();
  const violations = [
    ...loadRules.loadStays(round, { placements, changes: [] }),
    ...statusShowsLoad(status, network, round, placements[0].nodes),
  ];
  return { violations, losses: lossesSince(startedAt, await client.lost()) };
}

async function placementAfter(
  last: loadRules.Placement | undefined,
  site: Site,
): Promise<loadRules.Placement> {
  const placement = { at: Date.now(), nodes: await site.announcers() };
  const hasMoved = last && !Bun.deepEquals(last.nodes, placement.nodes);
  return hasMoved ? { ...placement, notReady: await site.notReadyNodes() } : placement;
}

/** Rule 2: `status` says which node loses packets, and names the busiest address. */
function statusShowsLoad(
  status: Status,
  { shape }: rules.Network,
  { load }: LoadRound,
  home: loadRules.Placement["nodes"],
): string[] {
  // The controller needs TCP to reach the speaker and the API server, and may run on the flooded node.
  if (load.timesLinkRate >= 10) return [];
  const node = load.card?.machine ?? home[load.service.name] ?? speakersOf(shape)[0];
  // No card reports a speed that the load reaches, so the product must not claim that the link is full.
  const text = JSON.stringify(status.problems.filter(({ code }) => code === "network.packet-loss"));
  const isShown = status.exitCode !== 0 && text.includes(node) && text.includes(load.service?.address ?? "");
  return isShown
    ? []
    : [`rule 2: status does not say what fills the link of ${node} (${rules.codesOf(status)})`];
}
