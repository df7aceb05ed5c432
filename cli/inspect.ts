import { Command } from "commander";
import type { ClusterReading } from "#controller/mod.ts";
import { jsonText } from "./layout.ts";
import { exitOnUncaughtException } from "./uncaught.ts";

export interface Flags {
  kubeconfig?: string;
  namespace?: string;
  lbClass: string;
  json?: boolean;
  probe?: boolean;
}

/** Long enough for a list of 10,000 Services over a slow line. */
const limitMs = 30_000;

/** `metallb status`: the whole cluster on one screen. */
export function statusCommand(version: string): Command {
  return withConnection(new Command("status"))
    .option("--json", "Print the result as JSON", false)
    .description(
      "Show problems, Services, pools, speakers and BGP sessions. Exits with code 1 if something needs attention or cannot be determined",
    )
    .action((flags: Flags) =>
      printReading(flags, version, async (reading) => {
        const { statusText, statusData } = await import("./inspect/status_text.ts");
        const { wordingFor } = await import("./inspect/texts.ts");
        const { readWorkloads } = await import("#controller/mod.ts");
        await readWorkloads(reading);
        const { text, needsAttention } = await statusText(reading, wordingFor(process.env));
        if (needsAttention) process.exitCode = 1;
        return flags.json ? jsonText(statusData(reading)) : text;
      }),
    );
}

/** `metallb explain NAMESPACE/NAME`, or an address: every decision from the pool to the node. */
export function explainCommand(version: string): Command {
  return withConnection(new Command("explain"))
    .option("--json", "Print the result as JSON", false)
    .description("Show how a Service got its address and its announcing node, or why it has none")
    .option(
      "--probe",
      "Run the delivery check now and show each step. Requires permission to patch the Service",
    )
    .argument(
      "<what...>",
      'An IP address, or a Service as namespace/name, optionally after the word "service"',
    )
    .action((what: string[], flags: Flags) =>
      printReading(flags, version, async (reading) => {
        const { explained, servicesOf } = await import("./inspect/explained.ts");
        const { readAnnounceFailures } = await import("./inspect/announce_failures.ts");
        const { wordingFor } = await import("./inspect/texts.ts");
        const subject = what.filter((word) => !/^(svc|services?|address(es)?|ip)$/.test(word)).join("/");
        const words = wordingFor(process.env);
        const { translate } = words;
        const { probe } = await import("./inspect/probe.ts");
        const isFresh = flags.probe && (await probe(reading, servicesOf(reading, subject), translate));
        if (isFresh === false) console.error(translate("probeLate"));
        const { readWorkloads } = await import("#controller/mod.ts");
        await readWorkloads(reading, servicesOf(reading, subject));
        const failures = await readAnnounceFailures(reading.connection.client);
        const { text, data, isFound } = explained({ ...reading, failures, isFresh }, subject, words);
        if (!isFound || isFresh === false) process.exitCode = 1;
        return flags.json ? jsonText(data) : text;
      }),
    );
}

export function withConnection(command: Command): Command {
  return command
    .option("--kubeconfig <file>", "Path of the kubeconfig file (default: $KUBECONFIG or ~/.kube/config)")
    .option("--namespace <name>", "Namespace of metallb-ts and its configuration", "metallb-system")
    .option("--lb-class <class>", "The loadBalancerClass that the controller handles", "");
}

/** Prints what `render` makes of the cluster, and ends the process. */
export async function printReading(
  flags: Flags,
  version: string,
  render: (reading: ClusterReading) => Promise<string>,
): Promise<void> {
  exitOnUncaughtException();
  const { readCluster } = await import("#controller/mod.ts");
  const { kubeconfig, namespace, lbClass } = flags;
  const reading = await readCluster({ kubeconfig, namespace, loadBalancerClass: lbClass, version, limitMs });
  console.log(await render(reading));
  reading.close();
  // Idle connections would keep the process alive for two more seconds.
  process.exit();
}
