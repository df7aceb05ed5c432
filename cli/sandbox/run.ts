import type { Sandbox, SandboxEvent, SandboxOptions } from "#sandbox/mod.ts";
import { banner } from "./banner.ts";
import { translate } from "./texts.ts";

/** Starts a sandbox and runs until a signal or `metallb sandbox stop`. */
export async function runSandbox(options: SandboxOptions): Promise<void> {
  if (import.meta.dir.startsWith("/$bunfs/")) throw new Error(translate("singleFile"));
  const { abandonStart, startSandbox } = await import("#sandbox/mod.ts");
  let sandbox: Sandbox | undefined;
  let signals = 0;
  const stop = () => {
    signals++;
    if (signals === 1 && sandbox) {
      console.log(`\n${translate("stopping")}`);
      void sandbox.stop();
      return;
    }
    // Still starting, or the second signal: stop at once.
    if (sandbox) sandbox.abandon();
    else abandonStart(options.stateDirectory);
    console.log(`\n${translate("stopped")}`);
    process.exit(130);
  };
  // Closing the terminal sends SIGHUP.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, stop);
  sandbox = await startSandbox(options, (event) => console.log(eventText(event)));
  console.log(banner(sandbox, options.version));
  await sandbox.ended;
  console.log(translate("stopped"));
  process.exit(0);
}

function eventText(event: SandboxEvent): string {
  switch (event.type) {
    case "starting":
      return `${translate("starting")}\n`;
    case "leftovers": {
      const { processes, namespaces } = event.removed;
      return translate("leftovers", { processes: processes.length, namespaces: namespaces.length });
    }
    case "died": {
      const { child, how, logFile } = event;
      const lines = child.lastLines(10).map((line) => `  ${line}`);
      return [translate("died", { name: child.name, how, file: logFile }), ...lines].join("\n");
    }
    case "late":
      return translate("late", { names: event.names.join(", "), logs: event.logs });
  }
}
