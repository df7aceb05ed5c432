import { type Document, isMap, visit } from "yaml";
import { poolAnnotations } from "#core/config/mod.ts";
import { formLimits, LimitError } from "#core/input/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { valueText } from "#core/schema/mod.ts";
import { rangesIn } from "#core/setup/mod.ts";
import { parseYaml } from "#yaml/mod.ts";
import { type EditorKind, type Field, fields } from "./fields.ts";

/** Form values by field path, as texts from the browser. */
export type FormValues = Readonly<Record<string, readonly string[]>>;

const namePath = ["metadata", "name"];

/** The field's name in the form. */
export function fieldName(path: readonly string[]): string {
  return `field:${path.join("/")}`;
}

/** A text that can be shown as fields, or why it cannot: a limit, or the parser's message. */
export type Parsed =
  | { readonly document: Document; readonly value: unknown }
  | { readonly fault: Reason | string };

export function parseText(text: string): Parsed {
  try {
    const [document, second] = parseYaml(text, { isOneObject: true, limits: formLimits });
    const [error] = document.errors;
    if (error) return { fault: error.message };
    if (second || !isMap(document.contents)) return { fault: "apiVersion, kind, metadata, spec" };
    // Unknown anchors show only now.
    return { document, value: document.toJS({ maxAliasCount: -1 }) };
  } catch (cause) {
    return { fault: cause instanceof LimitError ? cause.why : (cause as Error).message };
  }
}

/** Whether two texts describe the same object, however they are formatted. */
export function isSameObject(text: string, other: string | undefined): boolean {
  if (other === undefined) return false;
  if (text === other) return true;
  const [one, two] = [parseText(text), parseText(other)];
  return "value" in one && "value" in two && Bun.deepEquals(one.value, two.value);
}

/** What the editor's fields show for a text, or why they cannot show it. */
export type TextFields = { readonly values: FormValues } | { readonly fault: Reason | string };

export function fieldsOfText(text: string, kind: EditorKind): TextFields {
  const parsed = parseText(text);
  return "fault" in parsed ? parsed : { values: readFields(parsed.value, kind) };
}

/** An object's value for each field of the kind, as the form shows it. */
export function readFields(object: unknown, kind: EditorKind): FormValues {
  const values: Record<string, readonly string[]> = {
    [fieldName(namePath)]: [valueText(namePath.reduce(child, object) ?? "")],
  };
  for (const field of fields[kind]) values[fieldName(field.path)] = shown(object, field);
  return values;
}

function shown(object: unknown, { path, type }: Field): string[] {
  const value = path.reduce(child, object);
  if (value === undefined) return [];
  if (type === "pairs") {
    const pairs = Array.isArray(value) ? value : [];
    return pairs.map((pair) => `${valueText(child(pair, "name"))}=${valueText(child(pair, "value"))}`);
  }
  return (Array.isArray(value) ? value : [value]).map(valueText);
}

function child(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null ? (value as Record<string, unknown>)[name] : undefined;
}

/** The text with the form's values. Comments, everything without a field, and a text with a fault stay as they are. */
export function writeFields(text: string, kind: EditorKind, values: FormValues): string {
  checkLineCount(values);
  const parsed = parseText(text);
  if ("fault" in parsed) return text;
  const { document } = parsed;
  const before = readFields(parsed.value, kind);
  // An edit may remove an anchor, so aliases become copies.
  visit(document, {
    Alias: (_, alias) =>
      document.createNode(alias.toJS(document, { maxAliasCount: -1 }), { aliasDuplicateObjects: false }),
  });
  const [name] = values[fieldName(namePath)] ?? [];
  if (name !== undefined && name.trim() !== before[fieldName(namePath)]?.[0]) {
    set(document, namePath, name.trim());
  }
  for (const field of fields[kind]) {
    const key = fieldName(field.path);
    const given = linesOf(values[key]);
    // An unchanged value keeps the author's formatting.
    if (isUnchanged(given, before[key], field)) continue;
    if (given.length === 0) remove(document, field.path);
    else set(document, field.path, stored(given, field));
    const parent = document.getIn(field.path.slice(0, -1));
    if (isMap(parent)) parent.flow = false;
  }
  // A DHCP pool has no ranges, but the schema requires the field.
  if (
    document.hasIn(["metadata", "annotations", poolAnnotations.dhcp.name]) &&
    !document.hasIn(["spec", "addresses"])
  ) {
    document.setIn(["spec", "addresses"], document.createNode([]));
  }
  return document.toString({ lineWidth: 0 });
}

/** Each line of a field becomes a node of the document. */
function checkLineCount(values: FormValues): void {
  const limit = formLimits.objectEntries;
  if (
    Object.values(values)
      .flat()
      .join("\n")
      .split("\n", limit + 1).length > limit
  )
    throw new LimitError(reason("input.object-entries", { limit }));
}

function linesOf(values: readonly string[] = []): string[] {
  return values
    .flatMap((value) => value.split(/\r?\n/))
    .map((line) => line.trim())
    .filter((line) => line !== "");
}

/** A browser removes the line breaks from the value of a field of one line. */
function isUnchanged(given: readonly string[], shown: readonly string[] = [], { type }: Field): boolean {
  return Bun.deepEquals(
    given,
    linesOf(type === "text" ? shown.map((text) => text.replace(/[\r\n]/g, "")) : shown),
  );
}

/** Replaces a parent that is not a mapping, such as an empty `spec:`. */
function set(document: Document, path: readonly string[], value: unknown): void {
  for (let length = 1; length < path.length; length++) {
    const parent = path.slice(0, length);
    if (!isMap(document.getIn(parent))) document.setIn(parent, document.createNode({}));
  }
  document.setIn(path, document.createNode(value));
}

function stored(given: readonly string[], { type }: Field): unknown {
  const [first = ""] = given;
  if (type === "ranges") return given.flatMap(rangesIn);
  if (type === "lines") return given.flatMap((line) => line.split(/\s*,\s*/).filter(Boolean));
  if (type === "names") return given;
  if (type === "block") return given.join("\n");
  if (type === "flag") return first === "true";
  if (type === "number") return /^\d+$/.test(first) ? Number(first) : first;
  if (type !== "pairs") return first;
  return given.map((line) => {
    const [name = "", ...rest] = line.split("=");
    return { name: name.trim(), value: rest.join("=").trim() };
  });
}

/** Removes the value, and the annotations or the reference if they are empty then. */
function remove(document: Document, path: readonly string[]): void {
  document.deleteIn(path);
  const parent = path.slice(0, -1);
  const rest = document.getIn(parent);
  if (parent.length > 1 && isMap(rest) && rest.items.length === 0) document.deleteIn(parent);
}
