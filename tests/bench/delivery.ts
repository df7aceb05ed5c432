/**
 * What the delivery check adds to a speaker at rest. Three speakers of the sandbox announce four Services with real Pods,
 * and the Services' annotation turns the check on and off in turn.
 *
 *   --rounds N    with and without (4)
 *   --seconds N   of each (20)
 */
import { parseArgs } from "node:util";
import { TestCluster } from "../e2e/support/cluster.ts";
import { demo, firstPool, l2Advertisement } from "../e2e/support/manifests.ts";
import { usageOf } from "./cost/usage.ts";
import { cleanUpOnSignal } from "./ending.ts";
import { quantile, table } from "./measure.ts";

const { values } = parseArgs({
  options: { rounds: { type: "string", default: "4" }, seconds: { type: "string", default: "20" } },
});
const seconds = Number(values.seconds);
/** Until the runtime has compiled the code that runs all the time. */
const warmUpMs = 90_000;
const settleMs = 5_000;

const cluster = await TestCluster.start();
cleanUpOnSignal(() => cluster.stop());
try {
  for (const manifest of [firstPool, l2Advertisement, demo]) await cluster.apply(manifest);
  for (const name of ["second", "third", "fourth"])
    await cluster.kubectl(
      "expose",
      "deployment/metallb-demo",
      `--name=${name}`,
      "--type=LoadBalancer",
      "--port=80",
    );
  const speakers = (await cluster.status()).stations.flatMap(({ processes }) =>
    processes.filter(({ name }) => name.startsWith("speaker")),
  );
  const cpuMs = (): number =>
    speakers.reduce((sum, { pid }) => sum + usageOf(pid).cpuMs, 0) / speakers.length;
  const millicores = { false: [] as number[], true: [] as number[] };
  await Bun.sleep(warmUpMs);
  for (let round = 0; round < Number(values.rounds); round++)
    for (const [isOn, measured] of Object.entries(millicores)) {
      await cluster.kubectl(
        "annotate",
        "services",
        "--all",
        "--overwrite",
        `metallb.io/delivery-check=${isOn}`,
      );
      await Bun.sleep(settleMs);
      const before = cpuMs();
      await Bun.sleep(seconds * 1_000);
      measured.push((cpuMs() - before) / seconds);
    }
  table(
    `A speaker at rest, in millicores; ${values.rounds} rounds of ${seconds} s`,
    ["delivery check", "median", "least", "most"],
    Object.entries(millicores).map(([isOn, all]) => [
      isOn === "true" ? "on" : "off",
      quantile(all, 0.5),
      Math.min(...all),
      Math.max(...all),
    ]),
  );
} finally {
  await cluster.stop();
}
