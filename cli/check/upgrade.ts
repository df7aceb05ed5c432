import { Command } from "commander";

/** `metallb check upgrade`: what changes in a cluster that runs MetalLB when this program takes its place. */
export function checkUpgradeCommand(): Command {
  return new Command("upgrade")
    .description("show what changes if metallb-ts replaces MetalLB in a cluster; read-only")
    .option("--kubeconfig <file>", "credentials; by default those of the Pod, $KUBECONFIG or ~/.kube/config")
    .option("--namespace <name>", "namespace of MetalLB", "metallb-system")
    .option("--verbose", "also show what needs no action", false)
    .option("--json", "print JSON", false)
    .action(async (options: { kubeconfig?: string; namespace: string; json: boolean; verbose: boolean }) => {
      const { connectKubernetes } = await import("#k8s/mod.ts");
      const { checkUpgrade } = await import("./upgrade/check_upgrade.ts");
      const { reportJson, reportText } = await import("./upgrade/report.ts");
      const { kubeconfig, namespace, json } = options;
      const { client } = await connectKubernetes({
        kubeconfig,
        namespace,
        userAgent: "metallb-check-upgrade",
      });
      const findings = await checkUpgrade(client, namespace);
      const { text, mustAct } = reportText(findings, namespace, process.env, options.verbose);
      console.log(json ? reportJson(findings, namespace) : text);
      process.exitCode = mustAct ? 1 : 0;
    });
}
