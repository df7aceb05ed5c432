import { Command } from "commander";
import { shell } from "#core/shell/mod.ts";
import type { KubeClient } from "#k8s/mod.ts";
import { type ClusterFlags, withCluster } from "./cluster_flags.ts";
import { connect } from "./connect.ts";
import { commandName } from "./translate.ts";

const kubeSystem = "kube-system";
const name = "kube-proxy";
const file = "config.conf";
/** `metallb strictarp`: checks whether kube-proxy lets only the announcer answer ARP, and corrects it. */
export function strictArpCommand(version: string): Command {
  const userAgent = `metallb/${version}`;
  const command = withCluster(new Command("strictarp"))
    .description(
      "Check that strictARP is enabled if kube-proxy runs in IPVS mode. Exits with code 1 if it is not",
    )
    .enablePositionalOptions()
    .action(async (flags: ClusterFlags) => report((await connect(flags, userAgent)).client));
  withCluster(command.command("enable"))
    .description("Set strictARP: true in kube-proxy's ConfigMap")
    .option("--restart", "Also restart kube-proxy, as kubectl rollout restart does", false)
    .action(async (flags: ClusterFlags & { restart: boolean }) =>
      enable((await connect(flags, userAgent)).client, flags.restart),
    );
  return command;
}

async function report(client: KubeClient): Promise<void> {
  const { readProxyConfig } = await import("#k8s/yaml/mod.ts");
  const { translate } = await import("./strictarp/texts.ts");
  const found = await configOf(client);
  if (!found) return console.log(translate("absent"));
  const { mode, mustAct } = readProxyConfig(found.text);
  if (mustAct) process.exitCode = 1;
  if (mustAct) {
    const remedy = translate(found.generator ?? "runEnable", { command: commandName() });
    return console.log(`${translate("mustAct")} ${remedy}`);
  }
  console.log(mode === "ipvs" ? translate("fine") : translate("notNeeded", { mode: mode || "iptables" }));
}

async function enable(client: KubeClient, isRestarted: boolean): Promise<void> {
  const { readProxyConfig, withStrictArp } = await import("#k8s/yaml/mod.ts");
  const { translate } = await import("./strictarp/texts.ts");
  const found = await configOf(client);
  if (!found) return console.log(translate("absent"));
  if (found.generator || !readProxyConfig(found.text).mustAct) return report(client);
  const { resources } = await import("#k8s/mod.ts");
  // With the resourceVersion that was read, so that a change in between is a conflict and is not overwritten.
  const metadata = { resourceVersion: found.metadata.resourceVersion };
  const data = { [file]: withStrictArp(found.text) };
  await client.patch(resources.configMaps, { name, namespace: kubeSystem }, "merge", { metadata, data });
  const { ownerOf } = await import("#core/report/mod.ts");
  const owner = ownerOf(found);
  if (owner) console.log(translate("managed", { by: owner.by, name: owner.name }));
  console.log(translate("enabled"));
  if (!isRestarted) return console.log(shell`  kubectl -n ${kubeSystem} rollout restart daemonset ${name}`);
  const annotations = { "kubectl.kubernetes.io/restartedAt": new Date().toISOString() };
  const body = { spec: { template: { metadata: { annotations } } } };
  await client.patch(resources.daemonSets, { name, namespace: kubeSystem }, "strategic", body);
  console.log(translate("restarted"));
}

async function configOf(client: KubeClient) {
  const { proxyConfigGenerator, readProxyConfigMap } = await import("#k8s/mod.ts");
  const object = await readProxyConfigMap(client);
  if (!object) return undefined;
  const text = (object.data as Record<string, string> | undefined)?.[file];
  if (text === undefined)
    throw new Error(`The ConfigMap ${object.metadata.name} in ${kubeSystem} has no key ${file}`);
  return { text, metadata: object.metadata, generator: proxyConfigGenerator(object) };
}
