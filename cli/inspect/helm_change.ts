import type { Translate } from "./texts.ts";

type Fields = Record<string, unknown>;

/**
 * A merge patch of one of the chart's objects, as a change of its Helm value. There, the annotations stand beside the fields of the
 * spec. A null would reach the API server, which refuses it, so the user has to remove such a field.
 */
export function helmChange(value: string, { spec, metadata }: Fields, translate: Translate): string {
  const [setFields, removedFields] = split(Object(spec));
  const [annotations, removedAnnotations] = split(Object(Object(metadata).annotations));
  const set = { ...setFields, ...(Object.keys(annotations).length > 0 && { annotations }) };
  const removed = [...removedFields, ...removedAnnotations];
  const changes = [
    ...(removed.length > 0 ? [translate("removeFields", { names: removed.join(", ") })] : []),
    ...(Object.keys(set).length > 0 ? [translate("setFields", { fields: JSON.stringify(set) })] : []),
  ];
  return translate("changeHelmValue", { value, changes: changes.join("; ") });
}

function split(fields: Fields): [set: Fields, removed: string[]] {
  const set = Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== null));
  return [set, Object.keys(fields).filter((name) => fields[name] === null)];
}
