/** The process behind `tracer.ts`. It plays each scenario that it receives, and answers with the trace. */
import { installLoader } from "./system/os/loader.ts";
import type { Failure } from "./system/os/scheduler.ts";
import type { Scenario } from "./system/scenario.ts";

export interface Traced {
  readonly trace: string;
  readonly failure: Failure | undefined;
}

installLoader([]);
const { play } = await import("./system/play.ts");
const { replaceGlobals } = await import("./system/os/globals.ts");
replaceGlobals();

process.on("message", async (scenario: Scenario) => {
  const lines: string[] = [];
  const { failure } = await play(scenario, (line) => lines.push(line));
  process.send?.({ trace: lines.join("\n"), failure } satisfies Traced);
});
