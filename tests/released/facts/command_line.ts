import { join } from "node:path";
import { metallbCommand } from "../../program.ts";
import { type Finished, must, run } from "../../support/run.ts";
import { todaysTree } from "../release.ts";

export const inputs: string = join(import.meta.dir, "..", "inputs");

/** Runs the tree's program. A word that ends in `.yaml` names a file in inputs/. */
export function metallb(tree: string, words: string, kubeconfig = join(inputs, "absent")): Promise<Finished> {
  const argv = words.split(" ").map((word) => (word.endsWith(".yaml") ? join(inputs, word) : word));
  const env = { KUBECONFIG: kubeconfig, KUBERNETES_SERVICE_HOST: "", LC_ALL: "C.UTF-8" };
  const program = tree === todaysTree ? metallbCommand : [process.execPath, join(tree, "main.ts")];
  return run([...program, ...argv], { env });
}

export async function flagFacts(tree: string): Promise<string[]> {
  const preload = join(import.meta.dir, "list_commands.ts");
  return (await must([process.execPath, "--preload", preload, join(tree, "main.ts")])).split("\n");
}

const withoutCluster = [
  "--version",
  "no-such-verb",
  "speaker --no-such-flag",
  "controller --port many",
  "status",
  "check cluster.yaml",
  "check annotations.yaml",
  "check wrong_annotations.yaml",
  "check absent.yaml",
  "check config_map.yaml",
  "convert config_map.yaml",
  "convert absent.yaml",
  "sandbox status --state-dir absent",
  "check upgrade",
  "cleanup",
];

export async function exitCodeFacts(tree: string): Promise<string[]> {
  const facts: string[] = [];
  for (const words of withoutCluster)
    facts.push(`metallb ${words}: exit ${(await metallb(tree, words)).code}`);
  return facts;
}

/** An annotation is understood if `check` says nothing about a right value, and names it for a wrong one. */
export async function annotationFacts(tree: string): Promise<string[]> {
  const facts: string[] = [];
  for (const file of ["annotations.yaml", "wrong_annotations.yaml"]) {
    const { stdout } = await metallb(tree, `check ${file}`);
    const text = await Bun.file(join(inputs, file)).text();
    for (const [, name = "", value] of text.matchAll(/^ +(metallb\.[\w./-]+): (.*)$/gm))
      facts.push(`${name}: ${value} is ${stdout.includes(name) ? "reported" : "accepted"}`);
  }
  return facts;
}
