import { mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { condaProgram } from "../../packages/conda.ts";
import { metallbCommand } from "../../program.ts";
import { type Finished, must, run } from "../../support/run.ts";
import { type Cluster, patienceMs, projectRoot } from "./cluster.ts";

export interface TerminalOptions {
  readonly helm?: "helm3" | "helm4";
  /** The checkout whose `./run`, `k8s` and `docs` are in the working directory. */
  readonly tree?: string;
  readonly variables?: Readonly<Record<string, string>>;
}

/** An admin's shell on the client, in which the docs' commands run unchanged. `ctr` runs on every node. */
export class Terminal {
  readonly directory: string;
  readonly #cluster: Cluster;
  readonly #variables: Record<string, string>;

  constructor(cluster: Cluster, { helm = "helm4", tree = projectRoot, variables }: TerminalOptions = {}) {
    this.#cluster = cluster;
    this.directory = join(cluster.state, "terminals", crypto.randomUUID());
    const bin = join(this.directory, ".local", "bin");
    mkdirSync(bin, { recursive: true });
    const script = (path: string, body: string): void =>
      writeFileSync(path, `#!/bin/sh -e\n${body}\n`, { mode: 0o755 });
    for (const folder of ["k8s", "docs"]) symlinkSync(join(tree, folder), join(this.directory, folder));
    symlinkSync(condaProgram(helm) ?? helm, join(bin, "helm"));
    script(join(this.directory, "run"), `exec "${tree}/run" "$@"`);
    script(join(bin, "metallb"), `exec "${metallbCommand.join('" "')}" "$@"`);
    script(
      join(bin, "ctr"),
      `for node in ${cluster.nodes.join(" ")}; do
        nsenter --target "$(cat "${cluster.state}/$node.pid")" --all env --chdir="$PWD" "${Bun.which("ctr")}" "$@"
      done`,
    );
    this.#variables = {
      PATH: [bin, dirname(process.execPath), process.env.PATH].join(":"),
      HOME: this.directory,
      KUBECONFIG: cluster.kubeconfig,
      SSL_CERT_FILE: join(cluster.state, "ca.crt"),
      LANG: "C.UTF-8",
      ...variables,
    };
  }

  command(...argv: string[]): string[] {
    const variables = Object.entries(this.#variables).map(([name, value]) => `${name}=${value}`);
    return this.#cluster.command("client", "env", `--chdir=${this.directory}`, ...variables, ...argv);
  }

  /** Fails at the first command that fails. */
  run(script: string): Promise<string> {
    return must(this.command("bash", "-eo", "pipefail", "-c", script), { timeoutMs: 2 * patienceMs });
  }

  tryRun(script: string): Promise<Finished> {
    return run(this.command("bash", "-eo", "pipefail", "-c", script), { timeoutMs: patienceMs });
  }

  [Symbol.dispose](): void {
    rmSync(this.directory, { recursive: true, force: true });
  }
}
