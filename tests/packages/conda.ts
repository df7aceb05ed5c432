/** The programs that Debian lacks. They come from PATH, or in pinned versions from conda-forge into `.tools/conda`. */
import { existsSync, renameSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";

const root = resolve(import.meta.dir, "../../.tools/conda");

interface Source {
  /** The conda package and its version. */
  readonly pin: string;
  /** The file's name, if it is not the key. */
  readonly file?: string;
  /** Whether a file on PATH is the wanted one. */
  readonly accepts?: (path: string) => boolean;
}

const server = { pin: "kubernetes-server=1.34.3" };
const node = { pin: "kubernetes-node=1.34.3" };

const sources = {
  "kube-apiserver": server,
  "kube-controller-manager": server,
  "kube-scheduler": server,
  kubelet: node,
  "kube-proxy": node,
  etcd: { pin: "etcd=3.4.16" },
  etcdctl: { pin: "etcd=3.4.16" },
  helm3: helm("3.19.0"),
  helm4: helm("4.2.0"),
  "oauth2-proxy": { pin: "oauth2-proxy=7.15.1" },
  actionlint: { pin: "actionlint=1.7.12" },
} satisfies Record<string, Source>;

export type CondaProgram = keyof typeof sources;

function helm(version: string): Source {
  const accepts = (path: string): boolean =>
    Bun.spawnSync([path, "version", "--short"]).stdout.toString().startsWith(`v${version[0]}.`);
  return { pin: `kubernetes-helm=${version}`, file: "helm", accepts };
}

const prefixOf = (pin: string): string => join(root, pin.replace("=", "-"));

/** The program's path, or undefined if `./run packages` could not provide it. */
export function condaProgram(name: CondaProgram): string | undefined {
  const { pin, file = name, accepts = () => true }: Source = sources[name];
  const onPath = Bun.which(file, { PATH: process.env.PATH ?? "" });
  if (onPath !== null && accepts(onPath)) return onPath;
  const installed = join(prefixOf(pin), "bin", file);
  return existsSync(installed) ? installed : undefined;
}

/** Installs what is missing, if there is a micromamba. Returns a sentence for each package that is still missing. */
export function provideCondaPrograms(wanted = Object.keys(sources) as CondaProgram[]): string[] {
  const missing = wanted.filter((name) => !condaProgram(name));
  return [...Map.groupBy(missing, (name) => sources[name].pin)].flatMap(([pin, names]) => {
    const trouble = install(pin);
    return trouble === undefined ? [] : [`${names.join(", ")} (${pin} of conda-forge): ${trouble}`];
  });
}

function install(pin: string): string | undefined {
  if (!Bun.which("micromamba")) return "put it on PATH, or install micromamba";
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
  if (!success) return `micromamba failed: ${stderr.toString().trim().split("\n").at(-1)}`;
  renameSync(unfinished, prefixOf(pin));
  return undefined;
}
