/** Kubernetes objects: the manual's examples, varied by the schemas and the tables of annotations. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import * as config from "#core/config/mod.ts";
import type { Schema } from "#core/schema/mod.ts";
import type { KubeObject } from "#k8s/mod.ts";
import { configKinds } from "#k8s/schema/definitions.ts";
import { readDocuments } from "#k8s/yaml/mod.ts";
import type { Choices } from "../choices.ts";
import { damageJson, damageText, edgeNumbers, edgeTexts } from "../damage.ts";

export function objectsIn(pattern: string): KubeObject[] {
  return [...new Bun.Glob(pattern).scanSync({ cwd: join(import.meta.dir, "../../.."), absolute: true })]
    .sort()
    .flatMap((path) => readDocuments(readFileSync(path, "utf8")).map(({ value }) => value as KubeObject));
}

export const examples = objectsIn("docs/examples/configuration/*.yaml");
export const configExamples = examples.filter(({ kind = "" }) => configKinds.has(kind));
export const serviceExamples = examples.filter(({ kind }) => kind === "Service");

const usualTexts = [
  ...[
    "web",
    "default",
    "eth0",
    "In",
    "Exists",
    "True",
    "true",
    "keep",
    "5",
    "30s",
    "64512:7",
    "team-a=10,*=5",
  ],
  ...["10.0.0.1", "10.0.0.0/24", "fd00::1", "fd00::/120", "10.0.0.1,fd00::1", "default/web=10.0.0.1"],
];

/** A value of the schema's shape. Its texts and numbers may break the schema's other rules. */
export function valueOfSchema(choose: Choices, schema: Schema, depth = 0): unknown {
  const child = (of: Schema): unknown => valueOfSchema(choose, of, depth + 1);
  if (schema.enum) return choose.pick(schema.enum);
  if (schema.format === "date-time") return "2026-01-02T03:04:05Z";
  switch (schema.type) {
    case "boolean":
      return choose.oneIn(2);
    case "integer":
    case "number":
      return choose.pick([schema.minimum ?? 1, schema.maximum ?? 80, 24, choose.pick(edgeNumbers)]);
    case "array":
      return choose.list(2, () => child(schema.items ?? {}));
    case "object": {
      const { properties = {}, additionalProperties, required = [] } = schema;
      if (typeof additionalProperties === "object") return { app: child(additionalProperties) };
      const fields = Object.entries(properties);
      const rarity = 2 + depth * Math.floor(fields.length / 5);
      const chosen = fields.filter(([name]) => required.includes(name) || choose.oneIn(rarity));
      return Object.fromEntries(chosen.map(([name, field]) => [name, child(field)]));
    }
    default:
      return choose.pick(choose.oneIn(8) ? edgeTexts : usualTexts);
  }
}

export function anyAnnotations(choose: Choices, kind: string): Record<string, string> {
  const names = [
    ...(config.annotationsOfKind.get(kind) ?? []).map(({ name }) => name),
    config.rejectedAnnotation,
  ];
  return Object.fromEntries(
    choose.list(2, () => [choose.pick(names), damageText(choose, choose.pick(usualTexts))]),
  );
}

/** The example, sometimes with more fields of its schema or more annotations. */
export function varied(choose: Choices, example: KubeObject): KubeObject {
  const { kind = "", apiVersion = "", metadata } = example;
  const schema = configKinds.get(kind)?.schemas.get(apiVersion.split("/")[1] ?? "")?.properties?.spec;
  const fields = schema && choose.oneIn(3) ? (valueOfSchema(choose, schema, 1) as object) : {};
  const annotations = { ...metadata.annotations, ...(choose.oneIn(3) && anyAnnotations(choose, kind)) };
  return {
    ...example,
    metadata: { ...metadata, annotations },
    spec: { ...(example.spec as object), ...fields },
  };
}

/** As YAML or JSON, with damage in either the structure or the syntax. */
export function damagedDocument(choose: Choices, value: unknown): string {
  const write = (each: unknown): string => (choose.oneIn(5) ? `${JSON.stringify(each)}\n` : stringify(each));
  return choose.oneIn(3) ? damageText(choose, write(value)) : write(damageJson(choose, value));
}
