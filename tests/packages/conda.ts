/** The programs that Debian lacks. They come from conda-forge into `.tools/conda`, unless PATH has a version that fits. */

import { existsSync, renameSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { type Right, version, whatIsWrong } from "./recognise.ts";
import { find } from "./replace.ts";

const root = resolve(import.meta.dir, "../../.tools/conda");

interface Source {
  /** The conda package and its version. */
  readonly pin: string;
  /** The file's name, if it is not the key. */
  readonly file?: string;
  /** Whether a file on PATH is the wanted one. */
  readonly right: Right;
}

const kubernetes = version("1.34.x", "--version");
const server = { pin: "kubernetes-server=1.34.3", right: kubernetes };
const node = { pin: "kubernetes-node=1.34.3", right: kubernetes };
const seventh = version("7.x", "--version");
/** The build of conda-forge does not know its version. */
const oauth2Proxy: Right = {
  ...seventh,
  accepts: (answer) => answer.startsWith("oauth2-proxy undefined") || seventh.accepts(answer),
};

const sources = {
  "kube-apiserver": server,
  "kube-controller-manager": server,
  "kube-scheduler": server,
  kubelet: node,
  "kube-proxy": node,
  etcd: { pin: "etcd=3.4.16", right: version("3.4 - 3.5", "--version") },
  etcdctl: { pin: "etcd=3.4.16", right: version("3.4 - 3.5", "version") },
  helm3: helm("3.19.0"),
  helm4: helm("4.2.0"),
  "oauth2-proxy": { pin: "oauth2-proxy=7.15.1", right: oauth2Proxy },
  traefik: { pin: "traefik=3.7.1", right: version("3.x", "version") },
  coredns: { pin: "coredns=1.8.4", right: version("1.x", "-version") },
  argocd: { pin: "argocd-cli=3.4.3", right: version("3.x", "version", "--client", "--short") },
  "redis-server": { pin: "redis-server=7.2.4", right: version(">=6", "--version") },
  actionlint: { pin: "actionlint=1.7.12", right: version("^1.7", "--version") },
} satisfies Record<string, Source>;

export type CondaProgram = keyof typeof sources;

function helm(pinned: string): Source {
  return {
    pin: `kubernetes-helm=${pinned}`,
    file: "helm",
    right: version(`${pinned[0]}.x`, "version", "--short"),
  };
}

const prefixOf = (pin: string): string => join(root, pin.replace("=", "-"));

/** The program's path, or undefined if `./run packages` could not provide it. */
export function condaProgram(name: CondaProgram): string | undefined {
  const { pin, file = name, right }: Source = sources[name];
  const installed = join(prefixOf(pin), "bin", file);
  if (existsSync(installed)) return installed;
  const onPath = find(file);
  return onPath && !whatIsWrong(onPath, right) ? onPath : undefined;
}

/**
 * Installs what is missing, if there is a micromamba. Returns a sentence for each reason that programs are still missing.
 * Throws if PATH has one of them in a wrong version; Helm's other major version is not wrong.
 */
export function provideCondaPrograms(wanted = Object.keys(sources) as CondaProgram[]): string[] {
  const missing = wanted.filter((name) => !condaProgram(name));
  const pins = new Set(missing.map((name) => sources[name].pin));
  const troubles = new Map([...pins].map((pin) => [pin, install(pin)]));
  const troubleOf = (name: CondaProgram) => troubles.get(sources[name].pin);
  const left = missing.filter(troubleOf);
  const notes = [...Map.groupBy(left, troubleOf)].map(
    ([trouble, names]) => `${names.join(", ")}: ${trouble}`,
  );
  const wrong = left.flatMap((name) => (find(name) && whatIsWrong(find(name), sources[name].right)) || []);
  if (wrong.length > 0) throw new Error([...wrong, ...notes].join("\n"));
  return notes;
}

const withoutMicromamba =
  "put micromamba on PATH and run this again, which fetches them from conda-forge into .tools. It is one file and needs " +
  "no root: https://mamba.readthedocs.io/en/latest/installation/micromamba-installation.html";

function install(pin: string): string | undefined {
  if (!Bun.which("micromamba")) return withoutMicromamba;
  console.log(`Installing ${pin} …`);
  // An interrupted installation must not look complete. These programs do not depend on their prefix.
  const unfinished = `${prefixOf(pin)}.part`;
  rmSync(unfinished, { recursive: true, force: true });
  const options = ["--yes", "--quiet", "--no-rc", "--no-deps", "--root-prefix", join(root, "cache")];
  const channel = ["--override-channels", "--channel", "conda-forge"];
  const { success, stderr } = Bun.spawnSync(
    ["micromamba", "create", ...options, ...channel, "--prefix", unfinished, pin],
    { stdout: "ignore" },
  );
  if (!success) return `micromamba could not install ${pin}: ${stderr.toString().trim().split("\n").at(-1)}`;
  renameSync(unfinished, prefixOf(pin));
  return undefined;
}
