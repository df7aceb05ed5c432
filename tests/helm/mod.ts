/**
 * Renders a chart with Helm 4. In `./run test all` Helm 3 must agree.
 *
 * ```ts
 * const { objects } = renderChart({ chart: "k8s/chart", release: "metallb", namespace: "metallb-system" });
 * ```
 */
import { parseAllDocuments } from "yaml";
import { condaProgram } from "../packages/conda.ts";
import { isAll } from "../run_all/runs.ts";

export const helms = ["helm3", "helm4"] as const;
export type Helm = (typeof helms)[number];

const paths: Record<Helm, string | undefined> = {
  helm3: condaProgram("helm3"),
  helm4: condaProgram("helm4"),
};

export const hasHelm: boolean = helms.every((helm) => paths[helm] !== undefined);
/** For the name of a test that is skipped without them. */
export const needsHelm: string = hasHelm ? "" : " (needs Helm 3 and Helm 4)";

export interface RenderOptions {
  /** Directory of the chart. */
  chart: string;
  release: string;
  namespace: string;
  values?: Record<string, unknown>;
}

export interface Rendered {
  objects: Record<string, unknown>[];
  notes: string;
}

/** Helm's output; throws its error. It reaches a cluster only by `--kubeconfig`. */
export async function runHelm(helm: Helm, args: string[], input = ""): Promise<string> {
  const path = paths[helm];
  if (path === undefined) throw new Error(`${helm} is missing: run ./run packages`);
  const child = Bun.spawn([path, ...args], {
    env: { ...process.env, KUBECONFIG: "/dev/null" },
    stdin: Buffer.from(input),
    stderr: "pipe",
  });
  const [output, error, code] = await Promise.all([child.stdout.text(), child.stderr.text(), child.exited]);
  if (code !== 0) throw new Error(`${helm} ${args[0]}: ${error}${output}`);
  return output;
}

/** Throws the errors of both if both refuse. If they disagree, the error names no value. */
export async function renderChart({
  chart,
  release,
  namespace,
  values = {},
}: RenderOptions): Promise<Rendered> {
  const args = [release, chart, "--namespace", namespace, "--values", "-"];
  const input = JSON.stringify(values);
  // Only Helm 4 prints the notes without a cluster.
  const rendering = runHelm("helm4", ["install", ...args, "--dry-run=client", "--output=json"], input).then(
    (text) => {
      const { manifest, hooks = [], info } = JSON.parse(text);
      const manifests = [manifest, ...hooks.map((hook) => hook.manifest)];
      return { objects: manifests.flatMap(documents), notes: info.notes };
    },
  );
  if (!isAll) return rendering;
  const [three, four] = await Promise.allSettled([runHelm("helm3", ["template", ...args], input), rendering]);
  if (three.status === "rejected" && four.status === "rejected")
    throw new Error(`${three.reason.message}\n${four.reason.message}`);
  if (three.status === "rejected" || four.status === "rejected")
    throw new Error("Only one of Helm 3 and Helm 4 refuses the chart", { cause: { three, four } });
  if (!Bun.deepEquals(byName(four.value.objects), byName(documents(three.value))))
    throw new Error("Helm 3 and Helm 4 render different objects");
  return four.value;
}

/** The two install kinds in different orders. */
function byName(objects: Record<string, unknown>[]): Record<string, unknown> {
  return Object.groupBy(objects, ({ kind, metadata }) => `${kind}/${(metadata as { name: string }).name}`);
}

/** The objects of a text with several documents, without empty ones. */
export function documents(text: string): Record<string, unknown>[] {
  return parseAllDocuments(text).flatMap((document) => {
    const [fault] = document.errors;
    if (fault) throw fault;
    return document.toJS() ?? [];
  });
}
