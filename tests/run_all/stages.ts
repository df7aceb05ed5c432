import manifest from "../../package.json" with { type: "json" };
import type { Stage } from "./stage.ts";

/** Far more than any stage needs, also on a busy machine. */
const limitMs = 10 * 60_000;
/** Tests that measure times on a network, such as a failover's, would disturb each other in parallel. */
const timed =
  /^tests\/(e2e\/(?!configuration|console|first_boot|prometheus|rights|troubleshooting)|released\/rolling|integration\/(agent|bfd|gossip|l2|ring|two_controllers)_)/;
/** On virtual time, so a short supply of CPU changes nothing but its duration. */
const background = /^tests\/simulation\/system_/;

/** These share a real cluster, so one process runs them. The release is first: its nodes must not have the image yet. */
const onCluster = /^tests\/cluster\/(?!docs_)\w+_test/;
const isRelease = (file: string): number => Number(file.includes("release"));

/**
 * The parts of `bun run check`, the real cluster, then every other test, a file each, end-to-end last. Only those whose
 * name or path contains `wanted`.
 */
export function allStages(wanted: string): Stage[] {
  const checks = manifest.scripts.check.split("&&").map((part): Stage => {
    const argv = part.trim().split(/\s+/);
    const [program = ""] = argv;
    const name = argv[1] === "test" ? "unit tests" : program === "biome" ? "format and lint" : "types";
    // Programs of node_modules/.bin, as `bun run` finds them.
    return {
      name,
      argv: program === "bun" ? argv : ["bun", "x", ...argv],
      limitMs,
      runsBeside: true,
    };
  });
  // Tests that are part of `check` do not run twice; benchmarks are not tests.
  const named = new Set(["tests/architecture_test.ts"]);
  const files = [...new Bun.Glob("tests/**/*_test.{ts,tsx}").scanSync()]
    .filter((file) => !named.has(file) && !file.startsWith("tests/bench/") && file.includes(wanted))
    .sort(
      (a, b) => Number(a.startsWith("tests/e2e/")) - Number(b.startsWith("tests/e2e/")) || (a < b ? -1 : 1),
    );
  const test = (...paths: string[]) => [
    "bun",
    "test",
    "--timeout",
    "60000",
    ...paths.map((path) => `./${path}`),
  ];
  const clusterFiles = files
    .filter((file) => onCluster.test(file))
    .sort((a, b) => isRelease(b) - isRelease(a));
  return [
    ...checks.filter(({ name }) => name.includes(wanted)),
    ...(clusterFiles.length > 0
      ? [{ name: "tests/cluster", argv: test(...clusterFiles), limitMs: 6 * limitMs }]
      : []),
    ...files
      .filter((file) => !onCluster.test(file))
      .map(
        (file): Stage => ({
          name: file,
          argv: test(file),
          limitMs,
          runsBeside: !timed.test(file),
          ...(background.test(file) && { isBackground: true, limitMs: 3 * limitMs }),
        }),
      ),
  ];
}
