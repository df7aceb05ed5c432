import type { V1CustomResourceDefinition } from "@kubernetes/client-node";
import type { Schema } from "#core/schema/mod.ts";
import { isRecord } from "#core/schema/mod.ts";
import { shell } from "#core/shell/mod.ts";
import { installedDefinitions } from "#k8s/installation/mod.ts";
import { configKinds, configResources, type ObjectOf } from "#k8s/mod.ts";
import type { UpgradeFacts } from "./facts.ts";
import { type Finding, finding, named } from "./finding.ts";

type Definition = ObjectOf<V1CustomResourceDefinition>;

const group = "metallb.io";

/** Compares the cluster's CRDs of metallb.io with ours, field by field. */
export function* checkDefinitions(facts: UpgradeFacts): Generator<Finding> {
  if (!facts.definitions) return;
  const theirs = new Map(
    facts.definitions
      .filter((object) => (object as Definition).spec?.group === group)
      .map((object) => [object.metadata.name, object as Definition]),
  );
  const ours = new Map(installedDefinitions.map((object) => [object.metadata.name, object as Definition]));
  const missing = [...ours.keys()].filter((name) => !theirs.has(name));
  const unknown = [...theirs.keys()].filter((name) => !ours.has(name));
  const compared = [...theirs.values()].flatMap((definition) => {
    const own = ours.get(definition.metadata.name);
    return own ? [...compare(definition, own, facts)] : [];
  });
  const isSame = !compared.some(({ code }) => code === "crd.fields-used" || code === "crd.fields-unused");
  if (theirs.size > 0 && isSame) yield finding("crd.ok", { count: theirs.size - unknown.length });
  if (missing.length > 0) yield finding("crd.missing", { names: missing.join(", ") });
  if (unknown.length > 0) yield finding("crd.unknown", { names: unknown.join(", ") });
  yield* compared;
  yield* ownedByHelm([...theirs.values()]);
}

function* compare(theirs: Definition, ours: Definition, facts: UpgradeFacts): Generator<Finding> {
  const crd = theirs.metadata.name;
  for (const { name: version, schema } of theirs.spec.versions) {
    const own = ours.spec.versions.find(({ name }) => name === version)?.schema?.openAPIV3Schema;
    if (!own) continue;
    const before = new Set(pathsOf((schema?.openAPIV3Schema ?? {}) as Schema));
    const after = new Set(pathsOf(own as Schema));
    const lost = outermost([...before].filter((path) => !covers(after, path)));
    const added = outermost([...after].filter((path) => !covers(before, path)));
    const users = objectsUsing(theirs, lost, facts);
    const fields = named(lost);
    if (users.length > 0) {
      yield finding("crd.fields-used", { crd, version, fields, objects: named(users) });
    } else if (lost.length > 0) yield finding("crd.fields-unused", { crd, version, fields });
    if (added.length > 0) yield finding("crd.fields-added", { crd, version, fields: named(added) });
  }
  const served = new Set(ours.spec.versions.map(({ name }) => name));
  const stored = (theirs.status?.storedVersions ?? []).filter((version) => !served.has(version));
  if (stored.length > 0) yield finding("crd.stored", { crd, versions: stored.join(", ") });
  const { conversion } = theirs.spec;
  if (conversion?.strategy === "Webhook") {
    const service = conversion.webhook?.clientConfig?.service?.name ?? "?";
    yield finding("crd.conversion", { crd, service });
  }
}

const anything = "*";

/** Every field as a path: `spec.nodeSelectors[].matchLabels`; `.*` where any name is allowed. */
function* pathsOf(schema: Schema, at = ""): Generator<string> {
  const below = (name: string): string => (at === "" ? name : `${at}.${name}`);
  if (schema["x-kubernetes-preserve-unknown-fields"] || schema.additionalProperties) yield below(anything);
  for (const [name, inner] of Object.entries(schema.properties ?? {})) {
    // Every object has these; schemas may leave them out.
    if (at === "" && ["apiVersion", "kind", "metadata"].includes(name)) continue;
    yield below(name);
    yield* pathsOf(inner, below(name));
  }
  if (schema.items) yield* pathsOf(schema.items, `${at}[]`);
}

function covers(paths: ReadonlySet<string>, path: string): boolean {
  const isBelow = (open: string): boolean => open.endsWith(anything) && path.startsWith(open.slice(0, -1));
  return paths.has(path) || paths.values().some(isBelow);
}

/** Without the paths that lie inside another one. */
function outermost(paths: readonly string[]): string[] {
  return paths
    .filter((path) => !paths.some((outer) => path.startsWith(`${outer}.`) || path.startsWith(`${outer}[]`)))
    .sort();
}

/** Objects whose spec has one of the fields. The status does not matter: its owner writes it again. */
function objectsUsing({ spec }: Definition, lost: readonly string[], facts: UpgradeFacts): string[] {
  const kind = configKinds.find((each) => configResources[each].plural === spec.names.plural);
  const objects = kind ? facts.configuration[kind] : [];
  const inSpec = lost.filter((path) => path.startsWith("spec"));
  return objects
    .filter(({ stored }) => inSpec.some((path) => hasField(stored, path.split("."))))
    .map(({ metadata }) => metadata.name);
}

function hasField(value: unknown, [step, ...rest]: readonly string[]): boolean {
  if (step === undefined) return value !== undefined;
  const isList = step.endsWith("[]");
  const name = isList ? step.slice(0, -2) : step;
  const inner = isRecord(value) ? value[name] : undefined;
  if (isList) return Array.isArray(inner) && inner.some((item) => hasField(item, rest));
  return hasField(inner, rest);
}

/** An upgrade deletes objects of the release that the new chart lacks, unless their annotation says keep. */
function ownedByHelm(definitions: readonly Definition[]): Finding[] {
  const atRisk = definitions.filter(({ metadata: { annotations = {} } }) => {
    return annotations["meta.helm.sh/release-name"] && annotations["helm.sh/resource-policy"] !== "keep";
  });
  const byRelease = Map.groupBy(atRisk, ({ metadata }) =>
    String(metadata.annotations?.["meta.helm.sh/release-name"]),
  );
  return [...byRelease].map(([release, owned]) => {
    const names = owned.map(({ metadata }) => metadata.name);
    const command = shell`kubectl annotate crd ${names} helm.sh/resource-policy=keep`;
    return finding("crd.helm", { release, names: named(names), list: names.join(" "), command });
  });
}
