/** The flags by which kubectl chooses a cluster and an output format, for every command that reads a cluster. */
import { type Command, InvalidArgumentError, Option } from "commander";
import { parseDuration } from "#core/duration/mod.ts";
import { jsonText, printable } from "./layout.ts";

export interface ClusterFlags {
  readonly kubeconfig?: string;
  readonly context?: string;
}

/** Without `namespace`, the command looks for the installation. */
export interface InstallationFlags extends ClusterFlags {
  readonly namespace?: string;
}

export interface OutputFlags {
  readonly output?: "json" | "yaml" | "wide" | "name";
  readonly json?: boolean;
}

export function withCluster(command: Command): Command {
  return command
    .option("--kubeconfig <file>", "Path of the kubeconfig file (default: $KUBECONFIG or ~/.kube/config)")
    .option("--context <name>", "Context of the kubeconfig file (default: its current context)");
}

export function withInstallation(command: Command): Command {
  return withCluster(command).option(
    "-n, --namespace <name>",
    "Namespace of metallb-ts, and not that of your Services (default: where the speakers run, or metallb-system)",
  );
}

export function withOutput(command: Command, ...moreFormats: ("wide" | "name")[]): Command {
  return command
    .addOption(new Option("-o, --output <format>", "Output format").choices(["json", "yaml", ...moreFormats]))
    .option("--json", "The same as -o json", false);
}

export function sinceOption(description: string): Option {
  return new Option("--since <duration>", description).argParser(sinceMs);
}

export function sinceMs(text: string): number {
  const ms = parseDuration(text.replace(/^(\d+)d/, (_, days) => `${24 * Number(days)}h`));
  if (ms === undefined || ms <= 0) throw new InvalidArgumentError("Use a duration such as 90m, 24h or 7d.");
  return ms;
}

export function asksForData({ output, json }: OutputFlags): boolean {
  return json === true || output === "json" || output === "yaml";
}

/** The value as JSON, or as YAML if the flags ask for that. */
export async function dataText(value: unknown, { output }: OutputFlags): Promise<string> {
  if (output !== "yaml") return jsonText(value);
  const { stringify } = await import("yaml");
  const text = stringify(JSON.parse(JSON.stringify(value)), { lineWidth: 0 });
  return text.trimEnd().split("\n").map(printable).join("\n");
}
