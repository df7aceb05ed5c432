import { textsOf } from "#core/config/mod.ts";
import { isRecord, valueText } from "#core/schema/mod.ts";
import { readDocuments } from "#k8s/yaml/mod.ts";
import { advertisementFields, type OldObject, poolFields, sectionNames } from "./fields.ts";
import type { TextKey } from "./texts.ts";

/** The old configuration, and the namespace of the object that contained it. */
export interface OldConfig {
  readonly config: OldObject;
  readonly namespace?: string;
}

export interface InputTrouble {
  readonly code: Extract<TextKey, `input.${string}`>;
  readonly values: Readonly<Record<string, string | number>>;
}

/**
 * Finds the configuration among the documents of a text: in a ConfigMap, under `configInline` in Helm values, in
 * AddressPools (0.12 with the operator, 0.13), or as a document of its own. Other objects are ignored.
 */
export function readInput(text: string): OldConfig | InputTrouble {
  const documents = parseTexts(text);
  if (!Array.isArray(documents)) return documents;
  const objects = documents.flatMap(itemsOf);
  const addressPools = objects.filter(({ kind }) => kind === "AddressPool");
  const found = objects.map(configOf).filter((each) => each !== undefined);
  const [only, ...more] = found;
  if (more.length > 0) {
    return {
      code: "input.several",
      values: { count: found.length, names: found.map(({ name }) => name).join(", ") },
    };
  }
  if (!only && addressPools.length === 0) return nothingIn(objects);
  const config = only ? readConfig(only.config) : {};
  if ("code" in config) return config as InputTrouble;
  const namespace = only?.namespace ?? namespaceOf(addressPools[0]);
  return {
    config: addressPools.length === 0 ? config : withPools(config, addressPools),
    namespace,
  };
}

interface Found {
  readonly name: string;
  /** The configuration, or its text. */
  readonly config: unknown;
  readonly namespace?: string | undefined;
}

function configOf(object: OldObject): Found | undefined {
  const { kind, data, metadata } = object;
  if (isRecord(data) && data.config !== undefined) {
    const name = isRecord(metadata) ? valueText(metadata.name) : "?";
    return { name, config: data.config, namespace: namespaceOf(object) };
  }
  if (kind !== undefined) return undefined;
  if (sectionNames.some((name) => name in object)) return { name: "the document", config: object };
  // MetalLB's chart, or a chart that includes it.
  const values = [object, ...Object.values(object).filter(isRecord)].find(({ configInline }) => configInline);
  return values && { name: "configInline", config: values.configInline };
}

function readConfig(config: unknown): OldObject | InputTrouble {
  if (isRecord(config)) return config;
  const inner = parseTexts(valueText(config));
  if (!Array.isArray(inner)) return inner;
  return inner[0] ?? { code: "input.empty", values: {} };
}

/** An AddressPool has the same fields as a pool in the ConfigMap, with different names. */
function withPools(config: OldObject, addressPools: readonly OldObject[]): OldObject {
  const spelled = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(spelled);
    if (!isRecord(value)) return value;
    return Object.fromEntries(
      Object.entries(value).map(([name, inner]) => [oldNames[name] ?? name, spelled(inner)]),
    );
  };
  const pools = addressPools.map(({ metadata, spec }) => ({
    name: isRecord(metadata) ? metadata.name : undefined,
    ...(spelled(isRecord(spec) ? spec : {}) as OldObject),
  }));
  const others = config["address-pools"];
  return { ...config, "address-pools": [...(Array.isArray(others) ? others : []), ...pools] };
}

const oldNames: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries({ ...poolFields, ...advertisementFields }).map(([old, [name]]) => [name, old]),
);

function nothingIn(objects: readonly OldObject[]): InputTrouble {
  if (objects.length === 0) return { code: "input.empty", values: {} };
  if (objects.some(({ kind }) => kind === "ConfigMap")) return { code: "input.no-config-key", values: {} };
  const kind = objects.find((each) => each.kind !== undefined)?.kind;
  if (kind !== undefined) return { code: "input.objects", values: { kind: valueText(kind) } };
  return { code: "input.other", values: { known: sectionNames.join(", ") } };
}

/** Every document with its scalars as written: a password of digits and a community `1:20` stay strings. */
function parseTexts(text: string): OldObject[] | InputTrouble {
  const documents = readDocuments(text, { asWritten: true });
  const fault = documents.find((document) => document.fault)?.fault;
  if (fault) return { code: "input.malformed", values: { detail: fault.message, line: fault.line } };
  if (documents.some(({ value }) => !isRecord(value))) {
    return { code: "input.other", values: { known: sectionNames.join(", ") } };
  }
  return documents.map(({ value }) => value).filter(isRecord);
}

function itemsOf(object: OldObject): OldObject[] {
  if (!valueText(object.kind).endsWith("List")) return [object];
  return Array.isArray(object.items) ? object.items.filter(isRecord) : [];
}

function namespaceOf(object: OldObject | undefined): string | undefined {
  return textsOf(object?.metadata).namespace || undefined;
}
