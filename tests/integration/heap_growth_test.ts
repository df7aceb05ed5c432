import { expect, test } from "bun:test";
import { runtimeEnvironment } from "#k8s/image/mod.ts";
import { must } from "../support/run.ts";

/** Each batch survives one collection of the young objects, as a speaker's last report does in the controller. */
const script = `
  const objects = (length) => Array.from({ length }, (_, at) => ({ at, text: "a" + Math.random() }));
  globalThis.kept = objects(100_000);
  Bun.gc(true);
  const live = process.memoryUsage().heapUsed;
  let peak = 0;
  for (let turn = 0; turn < 300; turn++) {
    globalThis.batch = objects(4_000);
    for (let more = 0; more < 12; more++) globalThis.brief = objects(2_000);
    await Bun.sleep(1);
    peak = Math.max(peak, process.memoryUsage().heapUsed);
  }
  console.log(String(peak / live));`;

test("with the image's settings, old garbage is collected before the heap has four times its live size", async () => {
  const variables = Object.entries(runtimeEnvironment).map((pair) => pair.join("="));
  const ratio = Number(
    await must(["env", ...variables, process.execPath, "-e", script], { timeoutMs: 55_000 }),
  );
  expect(ratio).toBeWithin(1, 4);
}, 60_000);
