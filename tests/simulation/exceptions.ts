/** The runs of `exceptions_test.ts`, as a command. It prints their results as JSON. See README.md. */

import { Argument, Command } from "commander";
import { essentialEdits } from "./system/bugs/edits.ts";
import type { Feature } from "./system/bugs/injector.ts";
import { installLoader } from "./system/os/loader.ts";
import type { Director } from "./system/play.ts";

const startedWithinMs = 10_000;
const runs = { entries, lasting, essential };
const command = new Command("bun tests/simulation/exceptions.ts")
  .description("Throws exceptions in the controllers and speakers of a simulated cluster.")
  .addArgument(new Argument("<run>").choices(Object.keys(runs)))
  .argument("[features...]", 'only these, such as "part egress"')
  .option("--alone", "play each feature alone")
  .option("--trace", "print actions, logs and writes")
  .parse();
const [run, ...wanted] = command.args;
const options = command.opts<{ alone?: true; trace?: true }>();

installLoader(essentialEdits);
const { play } = await import("./system/play.ts");
const { replaceGlobals } = await import("./system/os/globals.ts");
const { cluster } = await import("./system/bugs/cluster.ts");
const { throwInEachEntry } = await import("./system/bugs/entries.ts");
const { keepStopped } = await import("./system/bugs/lasting.ts");
replaceGlobals();

const healthy = await played(async (_, __, startPods) => void (await startPods()));
const chosen = [...healthy.injector.features.values()].filter(
  ({ id }) => wanted.length === 0 || wanted.includes(id),
);
console.log(JSON.stringify(await runs[run](), undefined, 1));
const { user, system } = process.cpuUsage();
console.error(`${((user + system) / 1e6).toFixed(1)} s of CPU`);

/** One row for each entry point. */
async function entries(): Promise<object[]> {
  const rows = [];
  for (const group of options.alone ? chosen.map((feature) => [feature]) : [chosen]) {
    const { injector, failure } = await played(throwInEachEntry(isAmong(group)));
    for (const feature of injector.features.values().filter(isAmong(group)))
      for (const { name, thrownOn, uncaught, isBackground } of feature.entries.values()) {
        const [swallowed] = isBackground ? [] : uncaught;
        rows.push({
          feature: feature.id,
          entry: name,
          hasThrown: thrownOn.size > 0,
          swallowed: swallowed?.stack,
          failure,
        });
      }
  }
  return rows;
}

/**
 * One row for each feature. A stopped feature may hide others: a part waits for its driver instead of throwing, and without
 * its polls the controller knows no speaker's report. Those are played again, in smaller groups.
 */
async function lasting(): Promise<object[]> {
  const rows = [];
  const groups = options.alone ? chosen.map((feature) => [feature]) : [chosen];
  for (const group of groups) {
    const named = new Set<string>();
    const { failure } = await played(keepStopped(isAmong(group), named));
    const isDone = ({ id }: Feature) => failure !== undefined || group.length === 1 || named.has(id);
    for (const { id } of group.filter(isDone)) rows.push({ feature: id, isNamed: named.has(id), failure });
    const hidden = group.filter((feature) => !isDone(feature));
    groups.push(
      ...(hidden.length < group.length ? [hidden] : halves(hidden)).filter(({ length }) => length > 0),
    );
  }
  return rows;
}

/** One row for each piece of essential code. */
async function essential(): Promise<object[]> {
  const rows = [];
  for (const code of healthy.injector.essentials) {
    const { failure } = await played(async ({ injector }, _, startPods) => {
      injector.essentialBug = code;
      void startPods();
      while (injector.essentialBug && performance.now() < startedWithinMs) await Bun.sleep(100);
    });
    rows.push({ code, failure });
  }
  return rows;
}

function isAmong(group: readonly Feature[]): (feature: Feature) => boolean {
  return (feature) => group.some(({ id }) => id === feature.id);
}

/** Speakers and controllers are parted first. */
function halves(group: readonly Feature[]): Feature[][] {
  const byProgram = [...Map.groupBy(group, ({ kind }) => kind === "controller").values()];
  const middle = Math.ceil(group.length / 2);
  return byProgram.length > 1 ? byProgram : [group.slice(0, middle), group.slice(middle)];
}

async function played(direct: Director) {
  const { failure } = await play(cluster, options.trace && console.log, direct);
  return {
    injector: globalThis.bugs,
    failure: failure && `breaks ${failure.invariant} at ${failure.atMs.toFixed(0)} ms: ${failure.message}`,
  };
}
