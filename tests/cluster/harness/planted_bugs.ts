/** A build of the product whose optional features throw while a file exists. The product itself has no such switch. */
import { chmodSync, cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { must } from "../../support/run.ts";
import { patienceMs, projectRoot } from "./cluster.ts";
import { forgetInstallation, untilRolledOut } from "./product.ts";
import { afterTest, cluster, system } from "./shared.ts";

const workloads = { speaker: "daemonset/speaker", controller: "deployment/controller" } as const;
type Component = keyof typeof workloads;

export const plantedMessage = "a planted bug";

/** Each of these statements then throws first. Together they are every way into a supervised feature. */
const entries: Readonly<Record<string, readonly string[]>> = {
  "core/supervisor/supervisor.ts": ["this.#instance = this.feature.start(", "      return work(instance);"],
  "io/supervised_tasks.ts": ["const result = measure("],
};
const throwIfAsked = `if (require("node:fs").existsSync(process.env.PLANTED_BUG ?? "")) throw new Error("${plantedMessage}");`;

const directory = (): string => join(cluster.state, "planted");
let building: Promise<void> | undefined;

async function build(): Promise<void> {
  const tree = join(directory(), "tree");
  rmSync(directory(), { recursive: true, force: true });
  mkdirSync(tree, { recursive: true });
  const files = await must(["git", "-c", `safe.directory=${projectRoot}`, "-C", projectRoot, "ls-files"]);
  const topLevel = new Set(
    files
      .trim()
      .split("\n")
      .map((file) => file.split("/")[0]),
  );
  for (const name of topLevel) cpSync(join(projectRoot, name), join(tree, name), { recursive: true });
  symlinkSync(join(projectRoot, "node_modules"), join(tree, "node_modules"));
  for (const [file, statements] of Object.entries(entries))
    for (const statement of statements) {
      const source = readFileSync(join(tree, file), "utf8");
      if (!source.includes(statement))
        throw new Error(`Cannot plant a bug in ${file}: it has no "${statement}"`);
      writeFileSync(join(tree, file), source.replace(statement, `${throwIfAsked} ${statement}`));
    }
  const script = `await (await import("${tree}/tools/image/build.ts")).compileProgram("${directory()}")`;
  await must([process.execPath, "--eval", script], { timeoutMs: patienceMs });
  rmSync(tree, { recursive: true });
  // The controller does not run as root.
  chmodSync(directory(), 0o755);
}

/** Mounts that build over the program in all Pods of the installed product. */
export async function installPlantedBuild(): Promise<void> {
  building ??= build();
  await building;
  forgetInstallation();
  for (const [component, workload] of Object.entries(workloads)) {
    const container = {
      name: component,
      env: [{ name: "PLANTED_BUG", value: `/planted/${component}-throws` }],
      volumeMounts: [
        { name: "planted", mountPath: "/planted", readOnly: true },
        { name: "planted", mountPath: "/usr/bin/metallb", subPath: "metallb", readOnly: true },
      ],
    };
    const spec = { containers: [container], volumes: [{ name: "planted", hostPath: { path: directory() } }] };
    await system("patch", workload, "--patch", JSON.stringify({ spec: { template: { spec } } }));
  }
  await untilRolledOut();
}

/** Makes the optional features of that component throw in all its Pods. Returns the function that ends the fault. */
export function startThrowing(component: Component): () => void {
  const file = join(directory(), `${component}-throws`);
  const end = (): void => rmSync(file, { force: true });
  afterTest(end);
  writeFileSync(file, "");
  return end;
}
