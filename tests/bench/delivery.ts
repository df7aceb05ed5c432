/**
 * What the delivery check adds to a speaker at rest. Two sandboxes run at the same time, each with three speakers and four
 * Services with a real Pod. In one of them the Services' annotation turns the check off.
 *
 *   --rounds N    (6)
 *   --seconds N   of each (20)
 */
import { parseArgs } from "node:util";
import { TestCluster } from "../e2e/support/cluster.ts";
import { demo, firstPool, l2Advertisement } from "../e2e/support/manifests.ts";
import { usageOf } from "./cost/usage.ts";
import { cleanUpOnSignal } from "./ending.ts";
import { median, table } from "./measure.ts";

const { values } = parseArgs({
  options: { rounds: { type: "string", default: "6" }, seconds: { type: "string", default: "20" } },
});
const seconds = Number(values.seconds);
/** Until the runtime has compiled the code that runs all the time. */
const warmUpMs = 120_000;

const clusters: TestCluster[] = [];
const stop = () => Promise.all(clusters.map((cluster) => cluster.stop()));
cleanUpOnSignal(stop);
try {
  const sides = [await start(false), await start(true)];
  await Bun.sleep(warmUpMs);
  for (let round = 0; round < Number(values.rounds); round++)
    await Promise.all(
      sides.map(async ({ cpuMs, millicores }) => {
        const before = cpuMs();
        await Bun.sleep(seconds * 1_000);
        millicores.push((cpuMs() - before) / seconds);
      }),
    );
  table(
    `A speaker at rest, in millicores; ${values.rounds} rounds of ${seconds} s`,
    ["delivery check", "median", "least", "most"],
    sides.map(({ name, millicores }) => [
      name,
      median(millicores),
      Math.min(...millicores),
      Math.max(...millicores),
    ]),
  );
} finally {
  await stop();
}

async function start(isChecked: boolean) {
  const cluster = await TestCluster.start();
  clusters.push(cluster);
  for (const manifest of [firstPool, l2Advertisement, demo]) await cluster.apply(manifest);
  for (const name of ["second", "third", "fourth"])
    await cluster.kubectl(
      "expose",
      "deployment/metallb-demo",
      `--name=${name}`,
      "--type=LoadBalancer",
      "--port=80",
    );
  await cluster.kubectl(
    "annotate",
    "services",
    "--all",
    "--all-namespaces",
    `metallb.io/delivery-check=${isChecked}`,
  );
  const speakers = (await cluster.status()).stations.flatMap(({ processes }) =>
    processes.filter(({ name }) => name.startsWith("speaker")),
  );
  const cpuMs = (): number =>
    speakers.reduce((sum, { pid }) => sum + usageOf(pid).cpuMs, 0) / speakers.length;
  return { name: isChecked ? "on" : "off", cpuMs, millicores: [] as number[] };
}
