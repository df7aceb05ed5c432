/** Plays one half of a pair, and compares the two halves. All times are fixed, so that both halves get the same requests. */
import { safeModeTolerance, secondFaultSeconds } from "#tools/promises.ts";
import type { Shape } from "../network/shapes.ts";
import { type ComparedRound, hasRandomLoss, type TimedFault } from "./compared_draw.ts";
import { requestEveryMs, type Site } from "./site.ts";
import { entriesFor } from "./workload.ts";

/**
 * The speakers start during `start`, and one half enters safe mode during `switch`, so that both halves begin with the same sessions.
 * The faults and the load last for `faults`, and the addresses return during `recovery`.
 */
const phaseMs = { start: 10_000, switch: 10_000, calm: 2_000, faults: 70_000, recovery: 20_000 };
const placementEveryMs = 250;

const requestsOf = (seconds: number): number => (seconds * 1_000) / requestEveryMs;

const tolerated = {
  requests: requestsOf(safeModeTolerance.outageSeconds),
  connections: safeModeTolerance.connections,
};
type Counted = keyof typeof tolerated;

/** What has happened to each Service, by its name. */
export type Harm = Readonly<Record<string, ServiceHarm>>;

interface ServiceHarm {
  readonly requests: number;
  readonly connections: number;
  /** The nodes that have received the requests of a layer 2 Service, beginning with the one before the faults. */
  readonly nodes: readonly string[];
}

/** Begins with a cluster that has just been installed. The connections are opened before the faults begin. */
export async function measureHarm(site: Site, round: ComparedRound, isSafeMode: boolean): Promise<Harm> {
  await Bun.sleep(phaseMs.start);
  await Promise.all([Bun.sleep(phaseMs.switch), isSafeMode && site.admin.enterSafeMode()]);
  await using client = await site.startClient();
  await Bun.sleep(phaseMs.calm);
  await using _fullNodes = round.hasFullNodes ? await site.fillNodes() : undefined;
  const placements = [await site.announcers()];
  const watch = setInterval(async () => placements.push(await site.announcers()), placementEveryMs);
  const broken = await site.holdConnections(async () => {
    await disturb(site, round);
    clearInterval(watch);
    await Bun.sleep(phaseMs.recovery);
  });
  const lost = Object.entries(await client.lost());
  return Object.fromEntries(
    lost.map(([name, times]) => {
      const nodes = new Set(placements.flatMap((each) => each[name] ?? []));
      return [name, { requests: times.length, connections: broken[name], nodes: [...nodes] }];
    }),
  );
}

async function disturb(site: Site, { faults, load }: ComparedRound): Promise<void> {
  const endsAt = Date.now() + phaseMs.faults;
  await using _load = load && (await site.addLoad(load));
  await Promise.all([Bun.sleep(phaseMs.faults), ...faults.map((fault) => inflict(site, fault, endsAt))]);
}

async function inflict(site: Site, { damage, afterMs, flapping }: TimedFault, endsAt: number): Promise<void> {
  const { brokenMs, workingMs } = flapping ?? { brokenMs: Infinity, workingMs: 0 };
  for (let at = Date.now() + afterMs; at < endsAt; at += brokenMs + workingMs) {
    await sleepUntil(at);
    const repair = await site.damage(damage);
    await sleepUntil(Math.min(at + brokenMs, endsAt));
    await repair();
  }
}

function sleepUntil(time: number): Promise<void> {
  return Bun.sleep(Math.max(0, time - Date.now()));
}

/** Rule 6: no Service fails more requests, or loses more connections, than in safe mode. */
export function isNoWorse(shape: Shape, round: ComparedRound, recommended: Harm, safe: Harm): string[] {
  const compare = (who: string, what: Counted, services: readonly string[], traded = 0): string[] => {
    const [count, safeCount] = [recommended, safe].map((harm) =>
      services.reduce((sum, service) => sum + harm[service][what], 0),
    );
    // The variance of a count of independent losses is at most that count, and the variances of the two halves add up.
    const byChance = hasRandomLoss(round) ? safeModeTolerance.deviations * Math.sqrt(count + safeCount) : 0;
    if (count <= safeCount + tolerated[what] + traded + byChance) return [];
    return [`rule 6: ${who} lost ${count} ${what}, and ${safeCount} in safe mode`];
  };
  const services = Object.keys(safe);
  if (movesLoad(round, recommended)) {
    const isComparable = movesLoad(round, safe) && !round.faults.some(({ flapping }) => flapping);
    return isComparable ? compare("all Services", "requests", services) : [];
  }
  const judged = services.filter((service) => !waitsOnFullLink(shape, round, recommended[service]));
  return judged.flatMap((service) =>
    meetsSecondFault(round, recommended[service])
      ? compare(service, "requests", [service], requestsOf(secondFaultSeconds))
      : [...compare(service, "requests", [service]), ...compare(service, "connections", [service])],
  );
}

/** Whether the trade "load-follows-failover" of tools/promises.ts applies. */
function movesLoad({ load, faults }: ComparedRound, harm: Harm): boolean {
  const [first, second] = harm[load?.service?.name]?.nodes ?? [];
  return second !== undefined && faults.some(({ nodes }) => nodes.includes(first));
}

/** Whether the trade "second-fault" of tools/promises.ts applies. */
function meetsSecondFault({ faults }: ComparedRound, { nodes: visited }: ServiceHarm): boolean {
  const hitting = faults.filter(({ nodes }) => nodes.some((node) => visited.includes(node)));
  return visited.length > 1 && hitting.length > 1;
}

/** Whether the trade "only-a-full-link" of tools/promises.ts applies. */
function waitsOnFullLink(
  shape: Shape,
  { faults, load }: ComparedRound,
  { nodes: [home, other] }: ServiceHarm,
): boolean {
  const hasFailed = faults.some(({ nodes }) => nodes.includes(home));
  return hasFailed && other !== undefined && load !== undefined && entriesFor(shape, "layer2").length === 2;
}
