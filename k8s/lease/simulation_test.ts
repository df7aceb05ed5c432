import { describe, expect, test } from "bun:test";
import { randomFrom } from "#tests/simulation/random.ts";
import { type Faults, LeaseSimulation } from "./testing/simulation.ts";

/** More with `MLBT_SEEDS=20000 bun test k8s/lease`; one with `MLBT_SEED=17`. */
const seeds = Number(process.env.MLBT_SEEDS ?? 400);
const first = Number(process.env.MLBT_SEED ?? 1);
const horizonMs = 400_000;
const calmMs = 120_000;

/** A run with many faults at first and none at the end. Returns what was observed. */
async function play(seed: number, faults: Faults, drift = faults.drift) {
  const random = randomFrom(seed);
  const simulation = new LeaseSimulation(random, { ...faults, drift });
  for (const name of ["a", "b", "c"].slice(0, random() < 0.5 ? 2 : 3)) {
    simulation.after(random() * 5_000, () => simulation.add(name).elector.start());
  }
  const anyone = () => simulation.machines[Math.floor(random() * simulation.machines.length)];
  for (let at = 6_000; at < horizonMs - calmMs; at += 2_000 + random() * 30_000) {
    simulation.after(at, () => {
      const kind = random();
      if (kind < 0.35) anyone()?.pause(random() * 60_000);
      else if (kind < 0.5) {
        simulation.isApiAway = true;
        simulation.after(random() * 50_000, () => {
          simulation.isApiAway = false;
        });
      } else if (kind < 0.65) anyone()?.setWall((random() - 0.5) * 1e6);
      else if (kind < 0.75) void anyone()?.elector.release();
      else if (kind < 0.85) anyone()?.kill();
      else
        simulation.after(random() * 1_000, () =>
          simulation.add(`late-${simulation.machines.length}`).elector.start(),
        );
    });
  }
  // At the end at least one replica runs.
  simulation.after(horizonMs - calmMs, () => {
    simulation.stopFaults();
    simulation.add("last").elector.start();
  });
  const terms = new Set<string>();
  let together: string | undefined;
  await simulation.run(horizonMs, () => {
    const leaders = simulation.machines.filter(({ isAlive, elector }) => isAlive && elector.leads);
    if (leaders.length > 1) together ??= `${leaders.map(({ name }) => name)} at ${simulation.steady()} ms`;
    for (const { name, elector } of leaders) terms.add(`${name} ${elector.holderSince}`);
  });
  const leader = simulation.machines.find(({ isAlive, elector }) => isAlive && elector.leads);
  return { together, leader: leader?.name, terms: terms.size };
}

const faults: Faults = { lost: 0.05, unanswered: 0.1, slowestMs: 8_000, drift: 0.05 };

describe("two or three electors and one Lease", () => {
  test("never lead at the same time, whatever stops, is lost, is late or is away; in the end one of them leads", async () => {
    let terms = 0;
    for (let seed = first; seed < first + seeds; seed++) {
      const seen = await play(seed, faults);
      expect({ seed, together: seen.together }).toEqual({ seed, together: undefined });
      expect({ seed, isLed: seen.leader !== undefined }).toEqual({ seed, isLed: true });
      terms += seen.terms;
    }
    // The faults do change leaders: without any change the test would pass, too.
    expect(terms).toBeGreaterThan(seeds * 2);
  }, 120_000);

  test("without faults one leads, and writes the Lease at most once in ten seconds", async () => {
    for (let seed = 1; seed <= 20; seed++) {
      const simulation = new LeaseSimulation(randomFrom(seed), {
        lost: 0,
        unanswered: 0,
        slowestMs: 50,
        drift: 0,
      });
      for (const name of ["a", "b"]) simulation.add(name).elector.start();
      await simulation.run(10_000, () => {});
      const before = simulation.writes;
      await simulation.run(310_000, () => {});
      expect(simulation.machines.filter(({ elector }) => elector.leads)).toHaveLength(1);
      expect(simulation.writes - before).toBeLessThanOrEqual(30);
      expect(simulation.writes - before).toBeGreaterThanOrEqual(24);
    }
  });

  test("clocks that differ by more than 3 : 2 break the guarantee", async () => {
    // The simulation can detect two leaders: it does if clocks may drift without a limit.
    let found = 0;
    for (let seed = 1; seed <= 60; seed++) if ((await play(seed, faults, 0.7)).together) found++;
    expect(found).toBeGreaterThan(0);
  }, 60_000);
});
