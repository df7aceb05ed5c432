import { expect, test } from "bun:test";
import { join } from "node:path";

test.each([
  [{}, "1"],
  [{ CI: "true" }, "1"],
  [{ MLBT_SEED: "17" }, "17"],
])("in the environment %j, property tests use the seed %s", (env, seed) => {
  const script = '(await import("fast-check")).readConfigureGlobal().seed';
  const { stdout } = Bun.spawnSync([process.execPath, "--preload", "./fixed_seed.ts", "--print", script], {
    cwd: join(import.meta.dir, ".."),
    env,
  });
  expect(stdout.toString().trim()).toBe(seed);
});
