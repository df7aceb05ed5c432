import { Command } from "commander";
import {
  type InstallationFlags,
  type OutputFlags,
  sinceOption,
  withInstallation,
  withOutput,
} from "../cluster_flags.ts";

export interface HistoryFlags extends InstallationFlags, OutputFlags {
  readonly since?: number;
  readonly headers: boolean;
  readonly watch: boolean;
}

/** `metallb history [SUBJECT]`: reads what the controllers have stored, so it also works while none runs. */
export function historyCommand(version: string): Command {
  return withOutput(withInstallation(new Command("history")), "wide")
    .description("Show when and why addresses moved, beside allocations, BGP sessions, outages and edits")
    .argument("[subject]", "Show only the entries about a Service (namespace/name), a node or an address")
    .addOption(sinceOption("How far to look back, such as 90m (default: all that is stored)"))
    .option("--no-headers", "Leave out the headings")
    .option("-w, --watch", "After the list, print each new entry", false)
    .action(async (subject: string | undefined, flags: HistoryFlags) => {
      const { printHistory } = await import("./print_history.ts");
      await printHistory(subject, flags, version);
    });
}
