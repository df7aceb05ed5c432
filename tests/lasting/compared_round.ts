/** Plays one half of a pair. All times are fixed, so that both halves get the same requests. */

import type { Shape } from "../network/shapes.ts";
import { type ComparedRound, hasRandomLoss, type TimedFault } from "./compared_draw.ts";
import { ordinaryBitsPerSecond, ordinaryStreams } from "./ordinary_traffic.ts";
import type { Site } from "./site.ts";

/**
 * The speakers start during `start`, and one half enters safe mode during `switch`, so that both halves begin with the same sessions.
 * The faults and the load last for `faults`, and the addresses return during `recovery`.
 */
const phaseMs = { start: 10_000, switch: 10_000, calm: 2_000, faults: 70_000, recovery: 20_000 };
const placementEveryMs = 250;
/**
 * Real machines never finish booting in the same millisecond. If they did in only one half, its router would skip one rehashing of
 * the connections, and chance would decide the comparison.
 */
const bootsApartMs = 2_000;

/** What has happened to each Service, by its name. */
export type Harm = Readonly<Record<string, ServiceHarm>>;

export interface ServiceHarm {
  /** When each failed request has begun, and when each connection has broken, in milliseconds after the start of the faults. */
  readonly requests: readonly number[];
  readonly connections: readonly number[];
  /** The nodes that have received the requests of a layer 2 Service, beginning with the one before the faults. */
  readonly nodes: readonly string[];
}

/** Begins with a cluster that has just been installed. The connections are opened before the faults begin. */
export async function measureHarm(
  site: Site,
  shape: Shape,
  round: ComparedRound,
  isSafeMode: boolean,
): Promise<Harm> {
  await Bun.sleep(phaseMs.start);
  const rate = ordinaryBitsPerSecond[round.load ? "besideLoad" : "usual"];
  await using _traffic = await site.addStreams(ordinaryStreams(shape, rate));
  await Promise.all([Bun.sleep(phaseMs.switch), isSafeMode && site.admin.enterSafeMode()]);
  await using client = await site.startClient();
  await Bun.sleep(phaseMs.calm);
  await using _fullNodes = round.hasFullNodes ? await site.fillNodes() : undefined;
  const placements = [await site.announcers()];
  const watch = setInterval(async () => placements.push(await site.announcers()), placementEveryMs);
  // One lost ARP reply or BGP message can stall all connections of a Service, so chance would decide which half has more stalls.
  const counted = hasRandomLoss(round) && !isSafeMode ? "resets" : undefined;
  const startedAt = Date.now();
  await site.holdConnections(async () => {
    await disturb(site, round);
    clearInterval(watch);
    await Bun.sleep(phaseMs.recovery);
  }, counted);
  const sinceStart = (times: readonly number[]): number[] => times.map((at) => at - startedAt);
  const breaks = site.breaks();
  const lost = Object.entries(await client.lost());
  return Object.fromEntries(
    lost.map(([name, times]) => {
      const nodes = new Set(placements.flatMap((each) => each[name] ?? []));
      return [
        name,
        { requests: sinceStart(times), connections: sinceStart(breaks[name] ?? []), nodes: [...nodes] },
      ];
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
    const parts = damage.off?.map((node) => ({ off: [node] })) ?? [damage];
    const repairs = await Promise.all(parts.map((part) => site.damage(part)));
    await sleepUntil(Math.min(at + brokenMs, endsAt));
    for (const [index, repair] of repairs.entries()) {
      if (index > 0) await Bun.sleep(bootsApartMs);
      await repair();
    }
  }
}

function sleepUntil(time: number): Promise<void> {
  return Bun.sleep(Math.max(0, time - Date.now()));
}
