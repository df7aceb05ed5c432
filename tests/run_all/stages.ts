import manifest from "../../package.json" with { type: "json" };
import type { Stage } from "./stage.ts";

/** Far more than any stage needs, also on a busy machine. */
const limitMs = 6 * 60_000;
/** Tests that measure times on a network, such as a failover's, would disturb each other in parallel. */
const timed =
  /^tests\/(e2e\/(?!configuration|console|first_boot|prometheus|rights|troubleshooting)|released\/rolling|integration\/(agent|bfd|gossip|l2|ring|two_controllers)_)/;
/** On virtual time, so a short supply of CPU changes nothing but its duration. */
const background = /^tests\/simulation\/system_/;

/** The parts of `bun run check`, then every other test, a file each, end-to-end last. */
export function allStages(): Stage[] {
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
    .filter((file) => !named.has(file) && !file.startsWith("tests/bench/"))
    .sort(
      (a, b) => Number(a.startsWith("tests/e2e/")) - Number(b.startsWith("tests/e2e/")) || (a < b ? -1 : 1),
    );
  return [
    ...checks,
    ...files.map(
      (file): Stage => ({
        name: file,
        argv: ["bun", "test", "--timeout", "60000", `./${file}`],
        limitMs,
        runsBeside: !timed.test(file),
        ...(background.test(file) && { isBackground: true, limitMs: 3 * limitMs }),
      }),
    ),
  ];
}
