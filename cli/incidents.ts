import { Command, InvalidArgumentError, Option } from "commander";
import { parseDuration } from "#core/duration/mod.ts";
import { jsonText } from "./layout.ts";
import { languageOf } from "./translate.ts";

interface Flags {
  kubeconfig?: string;
  namespace: string;
  since: number;
  json: boolean;
}

/** `metallb incidents [SERVICE]`: reads what the controller has stored. */
export function incidentsCommand(version: string): Command {
  return new Command("incidents")
    .description("Show which Services were down, for how long, and why")
    .argument("[service]", "Show only this Service, given as namespace/name")
    .addOption(
      new Option("--since <duration>", "How far to look back. Incidents are kept for 30 days")
        .argParser(sinceMs)
        .default(sinceMs("24h"), "24h"),
    )
    .option("--kubeconfig <file>", "Path of the kubeconfig file (default: $KUBECONFIG or ~/.kube/config)")
    .option("--namespace <name>", "Namespace of metallb-ts and its configuration", "metallb-system")
    .option("--json", "Print the result as JSON", false)
    .action(async (name: string | undefined, { kubeconfig, namespace, since, json }: Flags) => {
      const { words } = await import("#server/mod.ts");
      const { incidentsText } = await import("./inspect/incidents_text.ts");
      const { readPast } = await import("./inspect/read_past.ts");
      const { past, now } = await readPast({ kubeconfig, namespace, version, sinceMs: since }, name);
      console.log(json ? jsonText(past) : incidentsText(past, now, words(languageOf(process.env))));
      process.exit();
    });
}

function sinceMs(text: string): number {
  const ms = parseDuration(text.replace(/^(\d+)d/, (_, days) => `${24 * Number(days)}h`));
  if (ms === undefined || ms <= 0) throw new InvalidArgumentError("Use a duration such as 90m, 24h or 7d.");
  return ms;
}
