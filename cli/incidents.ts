import { Command } from "commander";
import {
  asksForData,
  dataText,
  type InstallationFlags,
  type OutputFlags,
  sinceMs,
  sinceOption,
  withInstallation,
  withOutput,
} from "./cluster_flags.ts";
import { languageOf } from "./translate.ts";

interface Flags extends InstallationFlags, OutputFlags {
  readonly since: number;
}

/** `metallb incidents [SERVICE]`: reads what the controller has stored. */
export function incidentsCommand(version: string): Command {
  return withOutput(withInstallation(new Command("incidents")))
    .description("Show which Services were down, for how long, and why")
    .argument("[service]", "Show only this Service, given as namespace/name")
    .addOption(
      sinceOption("How far to look back. Incidents are kept for 30 days").default(sinceMs("24h"), "24h"),
    )
    .action(async (name: string | undefined, flags: Flags) => {
      const { words } = await import("#server/mod.ts");
      const { incidentsText } = await import("./inspect/incidents_text.ts");
      const { readPast } = await import("./inspect/read_past.ts");
      const { past, now } = await readPast({ ...flags, version, sinceMs: flags.since }, name);
      const language = languageOf(process.env);
      console.log(
        asksForData(flags) ? await dataText(past, flags) : incidentsText(past, now, words(language)),
      );
      process.exit();
    });
}
