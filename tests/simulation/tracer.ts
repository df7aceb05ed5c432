/**
 * Plays the scenarios of one test file in one process. For a short scenario, loading and compiling the product takes more CPU time
 * than playing it.
 */
import { afterAll } from "bun:test";
import { simArguments, simVariables } from "./sim_command.ts";
import type { Scenario } from "./system/scenario.ts";
import { formatScenario } from "./system/scenario_file.ts";
import type { Traced } from "./tracer_child.ts";

/** The returned function resolves with a scenario's trace, and rejects if the scenario breaks an invariant. Call it for one scenario at a time. */
export function startTracer(): (scenario: Scenario) => Promise<string> {
  let answer: (traced: Traced) => void;
  const child = Bun.spawn(simArguments("tracer_child.ts"), {
    env: simVariables,
    ipc: (traced) => answer(traced),
  });
  afterAll(async () => {
    child.kill();
    await child.exited;
  });

  return async (scenario) => {
    const { trace, failure } = await new Promise<Traced>((resolve, reject) => {
      answer = resolve;
      void child.exited.then((code) => reject(new Error(`The simulator ended with exit code ${code}.`)));
      child.send(scenario);
    });
    if (!failure) return trace;
    throw new Error(
      `The scenario breaks ${failure.invariant} at ${failure.atMs.toFixed(0)} ms: ${failure.message}\n` +
        `To watch it, save the following lines and run "bun run sim --trace --replay FILE".\n${formatScenario(scenario)}`,
    );
  };
}
