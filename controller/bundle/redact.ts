/**
 * Removes passwords and tokens from a support bundle. Some fields can hold anything in any encoding, so their values are hidden
 * unless they are known to be harmless. Patterns only protect what has no structure, such as logs and messages.
 */
import { isHarmlessAnnotation } from "#core/config/mod.ts";
import type { HistoryRow } from "#core/report/mod.ts";
import { isRecord } from "#core/schema/mod.ts";
import type { KubeObject } from "#k8s/mod.ts";

/** The text that replaces a value which may be secret. */
export const hidden = "(hidden)";

type Fields = Readonly<Record<string, unknown>>;
/** Whether an entry of a field may be shown. `parent` is the object that has the field. */
type MayShow = (entryName: string, parent: Fields) => boolean;

const showNone: MayShow = () => false;

/** The fields with arbitrary content, wherever they occur in an object. */
const freeFormFields: ReadonlyMap<string, MayShow> = new Map<string, MayShow>([
  ["annotations", isHarmlessAnnotation],
  // ConfigMaps.
  ["data", (key) => key === "excludel2.yaml"],
  ["binaryData", showNone],
  // Containers, with their probes and hooks.
  ["command", (_, container) => runsMetallb(container)],
  ["args", (_, container) => runsMetallb(container)],
  ["env", (name, container) => runsMetallb(container) && isSetting(name)],
  ["httpHeaders", showNone],
  // Volumes of CSI and FlexVolume drivers.
  ["volumeAttributes", showNone],
  ["options", showNone],
]);

/** Names of fields, labels and variables whose values are secret. Those that only say where a secret is do not match. */
const secretName = /(password|passwd|secret|token|credential)(?!.*(name|namespace|path)$)/i;

/**
 * `password: x`, `"password":"x"` and `--password=x`. Quotes do not reliably say where the value ends, so it includes the rest of
 * the line, and the indented lines of a YAML block.
 */
const assigned =
  /((?:password|passwd|secret-?key|token|credentials?)(?:\\*["'])?\s*[:=][ \t]*).*(?:[\r\n]+[ \t].*)*/gi;
/** `neighbor 192.0.2.1 password x` in FRR's configuration, `password "x"` in BIRD's, and `--password x`. */
const afterKeyword = /(\bneighbor \S+ password |\bpassword (?=\\*["'])|--(?:password|token) ).+/g;
/** The password in `https://user:x@proxy`. */
const inUrl = /(:\/\/[^\s/:@]*:)[^\s/@]+(?=@)/g;

/** The object without managedFields, and without the values that may be secret. References to Secrets by name stay. */
export function redact(object: KubeObject): KubeObject {
  const { managedFields: _fields, ...metadata } = object.metadata;
  return clean({ ...object, metadata }) as KubeObject;
}

/** The history has no passwords, but it keeps other tools' annotations of most kinds, so that Undo can restore them. */
export function redactHistory(row: HistoryRow): HistoryRow {
  if (!row.edit) return row;
  const fields = row.edit.fields.map((field) => {
    const [, section, name = ""] = field.path;
    if (section !== "annotations" || isHarmlessAnnotation(name)) return field;
    return { ...field, before: field.before && hidden, after: field.after && hidden };
  });
  return { ...row, edit: { ...row.edit, fields } };
}

/** Redacts a log or a message. */
export function redactText(text: string): string {
  return text
    .replaceAll(assigned, `$1${hidden}`)
    .replaceAll(afterKeyword, `$1${hidden}`)
    .replaceAll(inUrl, `$1${hidden}`);
}

function clean(value: unknown): unknown {
  if (typeof value === "string") return redactText(value);
  if (Array.isArray(value)) return value.map(clean);
  if (!isRecord(value)) return value;
  return mapFields(value, (name, field) => {
    if (typeof field === "string" && field !== "" && secretName.test(name)) return hidden;
    const mayShow = freeFormFields.get(name);
    return clean(mayShow ? hideEntries(field, (entry) => mayShow(entry, value)) : field);
  });
}

/** Hides the values of a map, of a list of texts, or of a list of `name` and `value`. The names stay. */
function hideEntries(field: unknown, mayShow: (name: string) => boolean): unknown {
  const shown = (name: string, value: unknown): unknown => (mayShow(name) ? value : hidden);
  if (isRecord(field)) return mapFields(field, shown);
  if (!Array.isArray(field)) return field;
  return field.map((item: unknown) => {
    if (!isRecord(item)) return shown("", item);
    return "value" in item ? { ...item, value: shown(String(item.name), item.value) } : item;
  });
}

function mapFields(fields: Fields, change: (name: string, value: unknown) => unknown): Fields {
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, change(name, value)]));
}

/** Whether the container runs this program or MetalLB, neither of which takes a secret as a flag. */
function runsMetallb({ command, image }: Fields): boolean {
  if (Array.isArray(command)) return /(^|\/)metallb$/.test(command[0]);
  return /(^|\/)metallb(-ts|\/controller|\/speaker)([:@]|$)/.test(String(image));
}

/** METALLB_OBJECTS is no setting: it has the chart's whole configuration, including BGPPeers. */
function isSetting(variable: string): boolean {
  return variable.startsWith("METALLB_") && variable !== "METALLB_OBJECTS" && !secretName.test(variable);
}
