#!/usr/bin/env bun
import { feature } from "bun:bundle";
import { basename } from "node:path";
import { Command } from "commander";
import {
  absentSandboxCommand,
  appletCalled,
  appletCommands,
  bundleCommand,
  checkCommand,
  cleanupCommand,
  completionCommand,
  controllerCommand,
  convertCommand,
  errorText,
  explainCommand,
  getCommand,
  historyCommand,
  incidentsCommand,
  printSuggestions,
  runApplet,
  speakerCommand,
  statusCommand,
  strictArpCommand,
} from "#cli/mod.ts";
import manifest from "./package.json" with { type: "json" };

/** kubectl runs the file `kubectl-metallb` for `kubectl metallb`. Help and hints name what the user typed. */
const isPlugin: boolean = basename(process.argv0).startsWith("kubectl-metallb");
if (isPlugin) process.env.METALLB_COMMAND = "kubectl metallb";

/** Each part is imported only when it runs: a speaker never loads the console, nor the controller a packet socket. */
async function program(): Promise<Command> {
  const metallb = new Command(isPlugin ? "kubectl metallb" : "metallb")
    .description("A load balancer for bare-metal Kubernetes clusters, compatible with MetalLB")
    .version(manifest.version)
    .enablePositionalOptions()
    .showHelpAfterError("(add --help for usage)");
  metallb.addCommand(controllerCommand(manifest.version));
  metallb.addCommand(speakerCommand(manifest.version));
  // The bundler drops the branch that is not taken, with everything that it imports.
  if (feature("NO_SANDBOX")) metallb.addCommand(absentSandboxCommand());
  else metallb.addCommand((await import("#cli/sandbox/mod.ts")).sandboxCommand(manifest.version));
  metallb.addCommand(statusCommand(manifest.version));
  metallb.addCommand(getCommand(manifest.version));
  metallb.addCommand(explainCommand(manifest.version));
  metallb.addCommand(historyCommand(manifest.version));
  metallb.addCommand(incidentsCommand(manifest.version));
  metallb.addCommand(bundleCommand(manifest.version));
  metallb.addCommand(strictArpCommand(manifest.version));
  metallb.addCommand(cleanupCommand(manifest.version));
  metallb.addCommand(checkCommand(manifest.version));
  metallb.addCommand(convertCommand());
  metallb.addCommand(completionCommand());
  for (const applet of appletCommands()) metallb.addCommand(applet, { hidden: true });
  wrapHelp(metallb);
  return metallb;
}

/** By default, Commander does not wrap the descriptions beside long flags. Added commands do not inherit this setting. */
function wrapHelp(command: Command): void {
  command.configureHelp({ minWidthToWrap: 30 });
  command.commands.forEach(wrapHelp);
}

try {
  const applet = appletCalled(process.argv0);
  if (applet) process.exit(await runApplet(applet, process.argv.slice(2)));
  const metallb = await program();
  if (process.argv[2] === "__complete") await printSuggestions(metallb, process.argv.slice(3));
  await metallb.parseAsync();
} catch (error) {
  // Startup errors print one line; METALLB_TRACE adds the stack.
  console.error(`metallb: ${errorText(error instanceof Error ? error.message : String(error))}`);
  if (process.env.METALLB_TRACE && error instanceof Error) console.error(error.stack);
  process.exit(1);
}
