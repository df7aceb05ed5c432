import { unknownAnnotations } from "../annotations/issues.ts";
import { originOf } from "../origins.ts";
import type { Config, Resource } from "../types.ts";
import type { ConfigFinding, LintFacts } from "./types.ts";

/** An object as a finding names it. */
interface Annotated {
  readonly kind: string;
  readonly name: string;
  readonly annotations: Readonly<Record<string, string>> | undefined;
}

/** The configuration, nodes and Services. */
export function annotatedObjects(config: Config, { nodes = [], services = [] }: LintFacts): Annotated[] {
  const objects = Object.values(config)
    .flat()
    .flatMap((value: object) => originOf(value) ?? []);
  return [
    ...objects.map(({ kind, metadata: { name, annotations } }) => ({ kind, name, annotations })),
    ...nodes.map(({ name, annotations }) => ({ kind: "Node", name, annotations })),
    ...services.map(({ service, annotations }) => ({ kind: "Service", name: service, annotations })),
  ];
}

/** Annotations with MetalLB's prefix that have no effect. */
export function lintAnnotations(objects: readonly Annotated[]): ConfigFinding[] {
  return objects.flatMap(({ kind, name, annotations }) =>
    unknownAnnotations(kind, annotations).map((unknown) => ({
      ...{ severity: "warning", kind, name, why: unknown.why },
      path: `metadata.annotations["${unknown.name}"]`,
    })),
  );
}

/** The same for one object of any kind, as in a manifest. A Service's name is `namespace/name`. */
export function annotationFindings({ kind, metadata }: Pick<Resource, "kind" | "metadata">): ConfigFinding[] {
  const { name, namespace = "default", annotations } = metadata;
  return lintAnnotations([{ kind, name: kind === "Service" ? `${namespace}/${name}` : name, annotations }]);
}
