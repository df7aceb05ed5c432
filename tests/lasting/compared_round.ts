/** Plays one half of a pair, and compares the two halves. All times are fixed, so that both halves get the same requests. */
import { safeModeTolerance } from "#tools/promises.ts";
import { type ComparedRound, hasRandomLoss, type TimedFault } from "./compared_draw.ts";
import { requestEveryMs, type Site } from "./site.ts";

/** The speakers start during `start`, the faults and the load last for `faults`, and the addresses return during `recovery`. */
const phaseMs = { start: 20_000, calm: 2_000, faults: 70_000, recovery: 20_000 };

const tolerated = {
  requests: (safeModeTolerance.outageSeconds * 1_000) / requestEveryMs,
  connections: safeModeTolerance.connections,
};

/** The failed requests and the lost connections, by the name of the Service. */
export type Harm = Readonly<Record<string, { readonly requests: number; readonly connections: number }>>;

/** Begins with a cluster that has just been installed. The connections are opened before the faults begin. */
export async function measureHarm(site: Site, round: ComparedRound): Promise<Harm> {
  await Bun.sleep(phaseMs.start);
  await using client = await site.startClient();
  await Bun.sleep(phaseMs.calm);
  await using _fullNodes = round.hasFullNodes ? await site.fillNodes() : undefined;
  const broken = await site.holdConnections(async () => {
    await disturb(site, round);
    await Bun.sleep(phaseMs.recovery);
  });
  const lost = Object.entries(await client.lost());
  return Object.fromEntries(
    lost.map(([name, times]) => [name, { requests: times.length, connections: broken[name] }]),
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
export function isNoWorse(round: ComparedRound, recommended: Harm, safe: Harm): string[] {
  const compare = (who: string, what: keyof typeof tolerated, services: readonly string[]): string[] => {
    const [count, safeCount] = [recommended, safe].map((harm) =>
      services.reduce((sum, service) => sum + harm[service][what], 0),
    );
    // The variance of a count of independent losses is at most that count, and the variances of the two halves add up.
    const byChance = hasRandomLoss(round) ? safeModeTolerance.deviations * Math.sqrt(count + safeCount) : 0;
    if (count <= safeCount + tolerated[what] + byChance) return [];
    return [`rule 6: ${who} lost ${count} ${what}, and ${safeCount} in safe mode`];
  };
  const services = Object.keys(safe);
  const each = (what: keyof typeof tolerated): string[] =>
    services.flatMap((service) => compare(service, what, [service]));
  const requests = mayMoveLoad(round) ? compare("all Services", "requests", services) : each("requests");
  return [...requests, ...each("connections")];
}

/** Whether the trade "load-follows-failover" of tools/promises.ts applies. */
function mayMoveLoad({ load, faults }: ComparedRound): boolean {
  return load?.service?.protocol === "layer2" && faults.length > 0;
}
