import type { V1DaemonSet, V1Deployment } from "@kubernetes/client-node";
import type { KubeObject, ObjectOf } from "#k8s/mod.ts";
import type { ClusterFacts } from "./facts.ts";

/** A container of a Deployment or DaemonSet, with its flags and variables. */
export interface Container {
  readonly name: string;
  readonly image: string;
  /** `--lb-class=x`, `--lb-class x` and `--ml-wan-config` alike, by name without dashes. */
  readonly flags: ReadonlyMap<string, string>;
  /** The environment variables by name. A variable without a literal value maps to undefined. */
  readonly variables: ReadonlyMap<string, string | undefined>;
  readonly hostPorts: readonly number[];
  readonly limits: Readonly<Record<string, string>>;
  /** It runs `metallb controller` or `metallb speaker`: this program, not MetalLB. */
  readonly isOurs: boolean;
}

/** The parts of a Deployment or DaemonSet that the check needs. */
export interface Workload {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly podLabels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly containers: readonly Container[];
  /** MetalLB's own container, not a sidecar. */
  readonly main: Container | undefined;
  readonly serviceAccount: string;
  readonly graceSeconds: number | undefined;
}

export function workloadOf(object: KubeObject): Workload {
  const { metadata } = object;
  const template = (object as ObjectOf<V1Deployment | V1DaemonSet>).spec?.template ?? {};
  const { spec = { containers: [] } } = template;
  const containers = (spec.containers ?? []).map(
    ({ name = "", image = "", args = [], command = [], ...more }) => ({
      name,
      image,
      flags: flagsOf([...command, ...args]),
      isOurs: [...command, ...args].some((word) => word === "controller" || word === "speaker"),
      variables: new Map((more.env ?? []).map(({ name: variable, value }) => [variable, value])),
      limits: more.resources?.limits ?? {},
      hostPorts: (more.ports ?? []).flatMap(({ containerPort, hostPort }) =>
        hostPort !== undefined ? [hostPort] : spec.hostNetwork && containerPort ? [containerPort] : [],
      ),
    }),
  );
  return {
    kind: String(object.kind),
    namespace: metadata.namespace ?? "",
    name: metadata.name,
    labels: metadata.labels ?? {},
    annotations: metadata.annotations ?? {},
    podLabels: template.metadata?.labels ?? {},
    serviceAccount: spec.serviceAccountName ?? "default",
    graceSeconds: spec.terminationGracePeriodSeconds,
    containers,
    main: containers.find(({ name }) => name === "controller" || name === "speaker") ?? containers[0],
  };
}

function flagsOf(words: readonly string[]): Map<string, string> {
  const flags = new Map<string, string>();
  words.forEach((word, index) => {
    const [, name, value] = word.match(/^--?([a-z][\w-]*)(?:=(.*))?$/s) ?? [];
    if (name === undefined) return;
    const next = words[index + 1];
    flags.set(name, value ?? (next === undefined || next.startsWith("-") ? "true" : next));
  });
  return flags;
}

/** MetalLB as it is installed. */
export interface Installed {
  readonly controller?: Workload;
  readonly speaker?: Workload;
  readonly all: readonly Workload[];
}

/** Finds MetalLB by the labels of its manifests (app) or of its chart (app.kubernetes.io/name). */
export function installedIn({ deployments = [], daemonSets = [], namespace }: ClusterFacts): Installed {
  const all = [...deployments, ...daemonSets].map(workloadOf);
  const part = (component: string) =>
    all.find(
      ({ namespace: inside, podLabels }) =>
        inside === namespace &&
        ((podLabels.app === "metallb" && podLabels.component === component) ||
          (podLabels["app.kubernetes.io/name"] === "metallb" &&
            podLabels["app.kubernetes.io/component"] === component)),
    );
  return { all, controller: part("controller"), speaker: part("speaker") };
}

/** The value of a flag, or else of a variable. */
export function setting(workload: Workload | undefined, flag: string, variable = ""): string | undefined {
  return workload?.main?.flags.get(flag) ?? workload?.main?.variables.get(variable);
}

/** The parts that MetalLB still runs. */
export function partsToReplace(
  installed: Installed,
): { part: "controller" | "speaker"; workload: Workload }[] {
  return (["controller", "speaker"] as const).flatMap((part) => {
    const workload = installed[part];
    return workload && !workload.main?.isOurs ? { part, workload } : [];
  });
}

export function titleOf({ kind, namespace, name }: Workload): string {
  return `${kind} ${namespace}/${name}`;
}
