import type { Command } from "commander";
import { compileOnlyWhileBusy, createLogger, type LogLevel } from "#io/mod.ts";
import { exitOnUncaughtException } from "../uncaught.ts";

type Running = { stop(): Promise<void> };

/** Starts a part. An error is written to its log, where administrators look first, and ends the process. */
export async function startPart(command: Command, start: () => Promise<Running>): Promise<void> {
  exitOnUncaughtException();
  compileOnlyWhileBusy();
  try {
    stopOnSignal(await start());
  } catch (error) {
    const level = command.opts().logLevel as LogLevel;
    // Without a log, or with a stack, main.ts prints the error.
    if (level === "none" || process.env.METALLB_TRACE) throw error;
    createLogger({ level, component: command.name() }).error("cannot start", { op: "startup", error });
    process.exit(1);
  }
}

/** The first signal stops the part gracefully, a second one at once. */
function stopOnSignal(part: Running): void {
  let isStopping = false;
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    process.on(signal, async () => {
      if (isStopping) process.exit(1);
      isStopping = true;
      await part.stop();
      process.exit(0);
    });
  }
}
