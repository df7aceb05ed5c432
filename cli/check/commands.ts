import { Command, InvalidArgumentError, Option } from "commander";
import { isDnsLabel } from "#core/schema/mod.ts";
import {
  asksForData,
  type ClusterFlags,
  dataText,
  type OutputFlags,
  withCluster,
  withOutput,
} from "../cluster_flags.ts";
import { connect } from "../connect.ts";

interface Flags extends ClusterFlags, OutputFlags {
  readonly namespace: string;
  readonly verbose: boolean;
}

/** `metallb check cluster`: the commands that install this program in a cluster. */
export function checkClusterCommand(version: string): Command {
  const namespace = new Option("-n, --namespace <name>", "Namespace to install metallb-ts in").argParser(
    namespaceName,
  );
  return withFlags(new Command("cluster"), namespace)
    .description("Check a cluster, and print the commands that install metallb-ts in it. Changes nothing")
    .action(async (flags: Flags) => {
      const { namespace, verbose } = flags;
      const { checkCluster } = await import("./cluster/check_cluster.ts");
      const { tryPodSecurity } = await import("./cluster/pod_security.ts");
      const { clusterText, isReady } = await import("./cluster/report.ts");
      const { readClusterFacts } = await import("./upgrade/facts.ts");
      const { reportData } = await import("./upgrade/report.ts");
      const { checkGracefulShutdown } = await import("./cluster/graceful_shutdown.ts");
      const connection = await connect(flags, "metallb-check-cluster");
      const facts = await readClusterFacts(connection.client, namespace);
      const check = checkCluster(facts, await tryPodSecurity(connection.client, facts), version);
      const nodes = facts.nodes?.map(({ name }) => name) ?? [];
      const findings = [...check.findings, ...(await checkGracefulShutdown(connection, nodes))];
      const { steps } = check;
      console.log(
        asksForData(flags)
          ? await dataText(reportData(findings, namespace, { steps }), flags)
          : clusterText({ ...check, findings }, process.env, verbose),
      );
      process.exitCode = isReady(check) ? 0 : 1;
    });
}

function namespaceName(text: string): string {
  if (isDnsLabel(text)) return text;
  throw new InvalidArgumentError('Use up to 63 lower-case letters and digits, with "-" between them.');
}

/** `metallb check upgrade`: what changes in a cluster that runs MetalLB when this program takes its place. */
export function checkUpgradeCommand(): Command {
  return withFlags(
    new Command("upgrade"),
    new Option("-n, --namespace <name>", "Namespace in which MetalLB is installed"),
  )
    .description("Show what would change if metallb-ts replaced MetalLB in a cluster. Changes nothing")
    .action(async (flags: Flags) => {
      const { namespace, verbose } = flags;
      const { checkUpgrade } = await import("./upgrade/check_upgrade.ts");
      const { reportData, reportText } = await import("./upgrade/report.ts");
      const { client } = await connect(flags, "metallb-check-upgrade");
      const findings = await checkUpgrade(client, namespace);
      const { text, mustAct } = reportText(findings, namespace, process.env, verbose);
      console.log(asksForData(flags) ? await dataText(reportData(findings, namespace), flags) : text);
      process.exitCode = mustAct ? 1 : 0;
    });
}

function withFlags(command: Command, namespace: Option): Command {
  return withOutput(withCluster(command))
    .addOption(namespace.default("metallb-system"))
    .option("--verbose", "Also show the results that need no action", false);
}
