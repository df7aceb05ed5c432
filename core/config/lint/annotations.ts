import { isIgnored } from "../annotations/ignored_findings.ts";
import { type AnnotationIssue, annotationsAsLabels, unknownAnnotations } from "../annotations/issues.ts";
import { origins } from "../origins.ts";
import type { Config, Resource } from "../types.ts";
import { lintServiceAnnotations } from "./service_annotations.ts";
import type { ConfigFinding, LintFacts } from "./types.ts";

/** An object as a finding names it. */
interface Annotated {
  readonly kind: string;
  readonly name: string;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

/** The configuration, nodes and Services. */
export function annotatedObjects(config: Config, { nodes = [], services = [] }: LintFacts): Annotated[] {
  const objects = Object.values(config)
    .flat()
    .flatMap((value: object) => origins.get(value) ?? []);
  return [
    ...objects.map(({ kind, metadata }) => ({ ...metadata, kind })),
    ...nodes.map(({ name, annotations, labels }) => ({ kind: "Node", name, annotations, labels })),
    ...services.map(({ service, annotations, labels }) => ({
      kind: "Service",
      name: service,
      annotations,
      labels,
    })),
  ];
}

/** Annotations with MetalLB's prefix that have no effect. */
export function lintAnnotations(objects: readonly Annotated[]): ConfigFinding[] {
  return objects.flatMap((object) => [
    ...unknownAnnotations(object.kind, object.annotations).map((issue) =>
      findingOf(object, "annotations", issue),
    ),
    ...annotationsAsLabels(object.kind, object).map((issue) => findingOf(object, "labels", issue)),
    ...(object.kind === "Service" ? lintServiceAnnotations(object.name, object) : []),
  ]);
}

function findingOf({ kind, name }: Annotated, field: string, issue: AnnotationIssue): ConfigFinding {
  return { severity: "warning", kind, name, path: `metadata.${field}["${issue.name}"]`, why: issue.why };
}

/** Lints the annotations of one object of any kind, as in a manifest. A Service's name is `namespace/name`. */
export function annotationFindings({ kind, metadata }: Pick<Resource, "kind" | "metadata">): ConfigFinding[] {
  const { name, namespace = "default", annotations, labels } = metadata;
  const object = { kind, name: kind === "Service" ? `${namespace}/${name}` : name, annotations, labels };
  return lintAnnotations([object]).filter(({ why }) => !isIgnored(why, annotations));
}
