import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { shell } from "#core/shell/mod.ts";
import { defaultOptions, examplesDirectory, nodesOf, type Sandbox } from "#sandbox/mod.ts";
import { listing } from "../layout.ts";
import { commandName } from "../translate.ts";
import { translate } from "./texts.ts";

/** Shown once everything runs: the addresses, how to connect, and commands to try. */
export function banner(sandbox: Sandbox, version: string): string {
  const { plan, addresses, support, stateDirectory } = sandbox;
  const packages = commandName() === "metallb" ? "apt-get" : `${commandName()} packages`;
  const at = (role: string): string =>
    plan.stations.flatMap((each) => (each.role === role ? each.address : [])).join();
  const router = at("router");
  const nodes = nodesOf(plan).map(({ name, address }) => `${name} ${address}`);
  const rows: [string, string][] = [[translate("nodes"), nodes.join(", ")]];
  if (support.ok) {
    for (const role of ["controller", "client"] as const) rows.push([translate(role), at(role)]);
    const routerText = router
      ? translate("routerIs", { address: router, asn: 64501 })
      : translate("noRouter", { packages });
    rows.push([translate("router"), routerText]);
  }
  rows.push([translate("console"), `${sandbox.loginUrl()}  (${translate("consoleOnce")})`]);
  const targets = addresses.metrics.map(({ job, node, address }) => `${node ?? job} ${address}`);
  rows.push([translate("metrics"), targets.join(", ")], ["", shown(addresses.prometheusFile)]);
  rows.push([translate("logs"), shown(`${stateDirectory}/logs`)]);
  const why = !support.ok && translate(`why.${support.reason}`, { detail: support.detail, packages });
  return [
    translate("title", { version }),
    "",
    listing(rows),
    "",
    ...(why ? [translate("recordOnly", { why }), ""] : []),
    translate("environment"),
    shell`  export KUBECONFIG=${addresses.kubeconfig}`,
    ...kubectlLines(),
    "",
    translate("try"),
    ...suggestions(sandbox).map((line) => `  ${line}`),
    "",
    translate("ending"),
  ].join("\n");
}

function suggestions(sandbox: Sandbox): string[] {
  const { support, plan, router, stateDirectory } = sandbox;
  const example = (name: string) => shell`kubectl apply -f ${shown(join(examplesDirectory, name))}`;
  const isDefault = stateDirectory === `${process.cwd()}/${defaultOptions.stateDirectory}`;
  const where = isDefault ? "" : shell` --state-dir ${shown(stateDirectory)}`;
  const verb = (words: string) => {
    const [name = "", ...rest] = words.split(" ");
    return `${commandName()} sandbox ${name}${where} ${rest.join(" ")}`.trimEnd();
  };
  const [first] = nodesOf(plan);
  const lines = [example("layer2.yaml"), "kubectl get service metallb-demo"];
  if (support.ok) lines.push(verb("exec client -- curl -s http://192.168.1.240/"));
  if (router) lines.push(example("bgp.yaml"), verb("exec router -- ip route"));
  return [
    ...lines,
    verb(shell`${support.ok ? "cut" : ["kill", "speaker"]} ${first?.name ?? ""}`),
    verb("status"),
  ];
}

/** `./run packages` may have put kubectl into the checkout, outside the shell's PATH. */
function kubectlLines(): string[] {
  if (Bun.which("kubectl") !== null) return [];
  const own = join(import.meta.dir, "../../.tools/kubectl/usr/bin");
  return existsSync(join(own, "kubectl"))
    ? [shell`  export PATH=$PATH:${own}`]
    : [`  # ${translate("noKubectl")}`];
}

/** Relative to the user's directory if that is shorter. */
function shown(path: string): string {
  const short = relative(process.cwd(), path);
  return short !== "" && !short.startsWith("..") ? short : path;
}
