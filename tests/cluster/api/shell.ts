import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { condaProgram } from "../../packages/conda.ts";
import { must } from "../../support/run.ts";
import { temporaryDirectory } from "../../support/temporary.ts";
import type { ControlPlane } from "../harness/control_plane.ts";
import { root } from "./support.ts";

export type Shell = (script: string) => Promise<string>;

/**
 * Runs the manual's commands in a directory that looks like a checkout. No Pod starts without nodes, so Helm
 * neither waits for Pods nor runs the chart's Job.
 */
export function checkoutShell(plane: ControlPlane, variables: Record<string, string> = {}): Shell {
  const directory = temporaryDirectory("checkout");
  for (const folder of ["k8s", "docs"]) symlinkSync(join(root, folder), join(directory, folder));
  const helm = `helm() { "${condaProgram("helm4")}" "\${@/#--wait/--no-hooks}"; }`;
  return (script) =>
    must(["env", "-C", directory, "bash", "-eo", "pipefail", "-c", `${helm}\n${script}`], {
      env: { ...plane.env, ...variables },
      timeoutMs: 240_000,
    });
}
