import type { World } from "../world/world.ts";
import type { Bug } from "./injector.ts";

export interface Exceptions {
  /** The nodes whose speakers and controllers have the bug. By default all have it. */
  readonly nodes?: readonly string[];
  /** Names such as "egress" or "worker stand-ins". Without them, `share` chooses the features. */
  readonly features?: readonly string[];
  /** The share of all features, and of their entry points, that throw. The default is 1. */
  readonly share?: { readonly features: number; readonly entries: number };
  /** Another number chooses other features and entry points. */
  readonly choice?: number;
  readonly forMs: number;
}

const lookEveryMs = 500;
/** The supervisor's longest pause, and a little more. */
const restartWithinMs = 305_000;

/** Resolves when the exceptions have ended, and every feature runs again. */
export async function throwInFeatures(world: World, exceptions: Exceptions): Promise<void> {
  const { injector } = world;
  const bug = bugOf(exceptions);
  injector.bugs.add(bug);
  injector.callAll();
  await Bun.sleep(Math.max(1, exceptions.forMs));
  injector.bugs.delete(bug);
  await untilFeaturesRun(world);
}

/** Returns at once while other exceptions are thrown, because their end waits too. */
export async function untilFeaturesRun({ injector, scheduler, disturbances }: World): Promise<void> {
  const givesUpAtMs = scheduler.nowMs + restartWithinMs;
  while (injector.bugs.size === 0 && injector.stopped().length > 0) {
    const [{ feature, thread }] = injector.stopped();
    if (scheduler.nowMs > Math.max(givesUpAtMs, disturbances.calmAtMs()))
      scheduler.fail("restarts", `the ${feature.id} of ${thread.process.name} has not started again`);
    await Bun.sleep(lookEveryMs);
  }
  disturbances.add(["features"]);
}

function bugOf({ nodes, features, share = { features: 1, entries: 1 }, choice = 0 }: Exceptions): Bug {
  const isChosen = (text: string, among: number) => Bun.hash.crc32(`${text} ${choice}`) / 2 ** 32 < among;
  return ({ feature: { id, name }, name: entry, isBackground }, { host }) =>
    !isBackground &&
    (nodes?.includes(host.name) ?? true) &&
    (features ? features.includes(id) || features.includes(name) : isChosen(id, share.features)) &&
    isChosen(`${id} ${entry}`, share.entries);
}
