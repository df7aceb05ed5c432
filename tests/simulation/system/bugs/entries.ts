/** Makes each entry point of the features throw once on every node that reaches it, while the cluster works. */
import type { Invariants } from "../invariants/mod.ts";
import { act, type Director } from "../play.ts";
import type { World } from "../world/world.ts";
import { workload } from "./cluster.ts";
import { untilFeaturesRun } from "./fault.ts";
import type { Entry, Feature } from "./injector.ts";
import { expectNoChange } from "./steady.ts";
import { useEverySurface } from "./surfaces.ts";

/** The supervisor's own pause doubles, which would make a feature's tenth exception take ten minutes. */
const pauseMs = 200;
const atRestMs = 12_000;
const roundsMax = 5;
/** A node that fails the delivery check a fourth time is damped for longer than the invariants wait for its routes. */
const roundsWithFaults = 3;
const withoutFaults = workload.filter((actions) => actions.every((action) => !("fault" in action)));

export function throwInEachEntry(isChosen: (feature: Feature) => boolean): Director {
  return async (world, _, startPods) => {
    const { injector, disturbances } = world;
    const invariants = await startPods();
    const bug = ({ feature, thrownOn }: Entry, { host }): boolean => {
      if (!isChosen(feature) || thrownOn.has(host.name)) return false;
      disturbances.add(["features"]);
      return true;
    };
    injector.pauseMs = pauseMs;
    injector.bugs.add(bug);
    await expectNoChange(world, invariants, async () => {
      injector.callAll();
      await Bun.sleep(atRestMs);
    });
    // An exception hides the entry points that would have followed it, so the workload is repeated while it reaches new ones.
    const entries = () =>
      [...injector.features.values()].filter(isChosen).flatMap(({ entries }) => [...entries.values()]);
    const thrownCount = () => entries().filter(({ thrownOn }) => thrownOn.size > 0).length;
    for (let round = 0, before = -1; round < roundsMax && thrownCount() > before; round++) {
      before = thrownCount();
      await work(world, invariants, round < roundsWithFaults ? workload : withoutFaults);
    }
    injector.bugs.delete(bug);
    await untilFeaturesRun(world);
    await invariants.recover();
  };
}

async function work(world: World, invariants: Invariants, episodes: typeof workload): Promise<void> {
  for (const actions of episodes) {
    await Promise.all(actions.map((action) => act(world, invariants, action)));
    await useEverySurface(world);
    await invariants.recover();
  }
}
