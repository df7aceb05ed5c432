import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { defaultOptions, examplesDirectory, nodesOf, type Sandbox } from "#sandbox/mod.ts";
import { listing } from "../layout.ts";
import type { TextKey, Translate } from "./texts.ts";

/** How the user calls the program: `./run`, or `metallb` if it is installed. */
export interface Caller {
  command: string;
  directory: string;
}

/** Shown once everything runs: the addresses, how to connect, and commands to try. */
export function banner(sandbox: Sandbox, version: string, caller: Caller, translate: Translate): string {
  const { plan, addresses, support, stateDirectory } = sandbox;
  const packages = packagesCommand(caller);
  const at = (role: string) => plan.stations.filter((station) => station.role === role);
  const [router] = at("router");
  const rows: [string, string][] = [
    [
      translate("nodes"),
      nodesOf(plan)
        .map(({ name, address }) => `${name} ${address}`)
        .join(", "),
    ],
  ];
  if (support.ok) {
    for (const role of ["controller", "client"] as const) {
      rows.push([
        translate(role),
        at(role)
          .map(({ address }) => address)
          .join(),
      ]);
    }
    const routerText = router
      ? translate("routerIs", { address: router.address, asn: 64501 })
      : translate("noRouter", { packages });
    rows.push([translate("router"), routerText]);
  }
  rows.push([translate("console"), `${sandbox.loginUrl()}  (${translate("consoleOnce")})`]);
  const targets = addresses.metrics.map(({ job, node, address }) => `${node ?? job} ${address}`);
  rows.push([translate("metrics"), targets.join(", ")], ["", shown(addresses.prometheusFile, caller)]);
  rows.push([translate("logs"), shown(`${stateDirectory}/logs`, caller)]);
  return [
    translate("title", { version }),
    "",
    listing(rows),
    "",
    ...(support.ok ? [] : [recordOnlyLine(sandbox, caller, translate), ""]),
    translate("environment"),
    `  export KUBECONFIG=${quoted(addresses.kubeconfig)}`,
    ...kubectlLines(translate),
    "",
    translate("try"),
    ...suggestions(sandbox, caller).map((line) => `  ${line}`),
    "",
    translate("ending"),
  ].join("\n");
}

function recordOnlyLine({ support }: Sandbox, caller: Caller, translate: Translate): string {
  if (support.ok) return "";
  const key: TextKey = `why.${support.reason}`;
  const why = translate(key, { detail: support.detail, packages: packagesCommand(caller) });
  return translate("recordOnly", { why });
}

function suggestions(sandbox: Sandbox, caller: Caller): string[] {
  const { support, plan, router, stateDirectory } = sandbox;
  const example = (name: string) =>
    `kubectl apply -f ${quoted(shown(`${examplesDirectory}/${name}`, caller))}`;
  const isDefault = stateDirectory === `${caller.directory}/${defaultOptions.stateDirectory}`;
  const where = isDefault ? "" : ` --state-dir ${quoted(shown(stateDirectory, caller))}`;
  const verb = (words: string) => {
    const [name = "", ...rest] = words.split(" ");
    return `${caller.command} sandbox ${name}${where} ${rest.join(" ")}`.trimEnd();
  };
  const [first] = nodesOf(plan);
  const lines = [example("layer2.yaml"), "kubectl get service metallb-demo"];
  if (support.ok) lines.push(verb("exec client -- curl -s http://192.168.1.240/"));
  if (router) lines.push(`${example("bgp.yaml")}`, verb("exec router -- ip route"));
  return [...lines, verb(`${support.ok ? "cut" : "kill speaker"} ${first?.name}`), verb("status")];
}

/** `./run packages` may have put kubectl into the checkout, outside the shell's PATH. */
function kubectlLines(translate: Translate): string[] {
  if (Bun.which("kubectl") !== null) return [];
  const own = join(import.meta.dir, "../../.tools/kubectl/usr/bin");
  return existsSync(join(own, "kubectl"))
    ? [`  export PATH=$PATH:${quoted(own)}`]
    : [`  # ${translate("noKubectl")}`];
}

function packagesCommand({ command }: Caller): string {
  return command === "metallb" ? "apt-get" : `${command} packages`;
}

/** Relative to the user's directory if that is shorter. */
function shown(path: string, { directory }: Caller): string {
  const short = relative(directory, path);
  return short !== "" && !short.startsWith("..") ? short : path;
}

/** Quoted for a POSIX shell. */
function quoted(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
