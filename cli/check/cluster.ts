import { Command, InvalidArgumentError } from "commander";

interface Flags {
  readonly kubeconfig?: string;
  readonly namespace: string;
  readonly verbose: boolean;
  readonly json: boolean;
}

/** `metallb check cluster`: the commands that install this program in a cluster. */
export function checkClusterCommand(version: string): Command {
  return new Command("cluster")
    .description("print the commands that install metallb-ts in a cluster; changes nothing")
    .option("--kubeconfig <file>", "credentials; by default those of the Pod, $KUBECONFIG or ~/.kube/config")
    .option("--namespace <name>", "namespace to install in", namespaceName, "metallb-system")
    .option("--verbose", "also show what needs no action", false)
    .option("--json", "print JSON", false)
    .action(async ({ kubeconfig, namespace, verbose, json }: Flags) => {
      const { connectKubernetes } = await import("#k8s/mod.ts");
      const { checkCluster } = await import("./cluster/check_cluster.ts");
      const { tryPodSecurity } = await import("./cluster/pod_security.ts");
      const { clusterText, isReady } = await import("./cluster/report.ts");
      const { readClusterFacts } = await import("./upgrade/facts.ts");
      const { reportJson } = await import("./upgrade/report.ts");
      const { client } = await connectKubernetes({
        kubeconfig,
        namespace,
        userAgent: "metallb-check-cluster",
      });
      const facts = await readClusterFacts(client, namespace);
      const check = checkCluster(facts, await tryPodSecurity(client, facts), version);
      const { findings, steps } = check;
      console.log(
        json ? reportJson(findings, namespace, { steps }) : clusterText(check, process.env, verbose),
      );
      process.exitCode = isReady(check) ? 0 : 1;
    });
}

function namespaceName(text: string): string {
  if (/^[a-z\d]([a-z\d-]{0,61}[a-z\d])?$/.test(text)) return text;
  throw new InvalidArgumentError(
    'Allowed are up to 63 lower-case letters and digits, with "-" between them.',
  );
}
