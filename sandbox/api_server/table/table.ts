import type { WallMs } from "#core/time/mod.ts";
import { isRecord, type KubeObject } from "../object.ts";
import { parseJsonPath } from "./json_path.ts";

/** How much of each object is included in its row. */
export type IncludeObject = "None" | "Metadata" | "Object";

/** A `meta.k8s.io/v1` Table: what `kubectl get` prints. */
export function tableOf(options: {
  columns: readonly Column[];
  objects: readonly KubeObject[];
  metadata: Record<string, unknown>;
  includeObject: IncludeObject;
  context: CellContext;
  /** Later events of a watch leave the definitions out. */
  withColumns?: boolean;
}): Record<string, unknown> {
  const { columns, objects, metadata, includeObject, context, withColumns = true } = options;
  return {
    kind: "Table",
    apiVersion: "meta.k8s.io/v1",
    metadata,
    columnDefinitions: withColumns ? columns.map(definition) : null,
    rows: objects.map((object) => ({
      cells: columns.map((column) => column.cell(object, context) ?? null),
      ...(includeObject === "None"
        ? {}
        : { object: includeObject === "Object" ? object : metadataOf(object) }),
    })),
  };
}

/** An object cut down to its metadata, in the form that metadata informers ask for. */
export function metadataOf({ metadata }: KubeObject): Record<string, unknown> {
  return { kind: "PartialObjectMetadata", apiVersion: "meta.k8s.io/v1", metadata };
}

function definition({ name, type, format = "", description, priority = 0 }: Column) {
  return { name, type, format, description, priority };
}

/** Context for cells. */
export interface CellContext {
  /** Milliseconds since the epoch, for ages. */
  readonly now: WallMs;
}

/** A column of `kubectl get`, as the server describes and fills it (meta/v1 TableColumnDefinition). */
export interface Column {
  readonly name: string;
  readonly type: "string" | "integer" | "number" | "boolean" | "date";
  /** `name` marks the column that kubectl prefixes with the kind if several kinds are shown. */
  readonly format?: string;
  readonly description: string;
  /** 0 is always shown, 1 and more only with `-o wide`. */
  readonly priority?: number;
  cell(object: KubeObject, context: CellContext): unknown;
}

/** One of `additionalPrinterColumns` of a CustomResourceDefinition. */
export interface PrinterColumn {
  name: string;
  type: string;
  jsonPath: string;
  format?: string;
  description?: string;
  priority?: number;
}

const types: Readonly<Record<string, Column["type"]>> = {
  integer: "integer",
  number: "number",
  boolean: "boolean",
  date: "date",
};

export function printerColumn(declared: PrinterColumn): Column {
  const path = parseJsonPath(declared.jsonPath);
  const type = types[declared.type] ?? "string";
  return {
    name: declared.name,
    type,
    description:
      declared.description ?? `Custom resource definition column (in JSONPath format): ${declared.jsonPath}`,
    ...(declared.format ? { format: declared.format } : {}),
    ...(declared.priority ? { priority: declared.priority } : {}),
    cell: (object, { now }) => cell(type, path?.(object)[0], now),
  };
}

/** A value that does not fit its column leaves the cell empty; text columns show lists and objects as JSON. */
function cell(type: Column["type"], value: unknown, now: WallMs): unknown {
  if (value === undefined || value === null) return null;
  if (type === "date") return typeof value === "string" ? ageOf(value, now) : null;
  if (type === "string") {
    return Array.isArray(value) || isRecord(value) ? JSON.stringify(value) : String(value);
  }
  if (type === "boolean") return typeof value === "boolean" ? value : null;
  if (typeof value !== "number") return null;
  return type === "integer" ? Math.trunc(value) : value;
}

const minuteS = 60;
const hourS = 3_600;
const dayS = 86_400;
const yearS = 365 * dayS;

/** A duration as kubectl shows ages: two units for short ones, then one (apimachinery HumanDuration). */
export function humanDuration(milliseconds: number): string {
  const seconds = Math.floor(milliseconds / 1000);
  if (seconds < -1) return "<invalid>";
  if (seconds < 2 * minuteS) return `${Math.max(0, seconds)}s`;
  if (seconds < 10 * minuteS) return twoUnits(seconds, minuteS, "m", 1, "s");
  if (seconds < 3 * hourS) return `${Math.floor(seconds / minuteS)}m`;
  if (seconds < 8 * hourS) return twoUnits(seconds, hourS, "h", minuteS, "m");
  if (seconds < 2 * dayS) return `${Math.floor(seconds / hourS)}h`;
  if (seconds < 8 * dayS) return twoUnits(seconds, dayS, "d", hourS, "h");
  if (seconds < 2 * yearS) return `${Math.floor(seconds / dayS)}d`;
  if (seconds < 8 * yearS) return twoUnits(seconds, yearS, "y", dayS, "d");
  return `${Math.floor(seconds / yearS)}y`;
}

/** How long ago an RFC 3339 time was; `<unknown>` for an absent one. */
export function ageOf(time: unknown, now: WallMs): string {
  if (typeof time !== "string" || time === "") return "<unknown>";
  const then = Date.parse(time);
  return Number.isNaN(then) ? "<invalid>" : humanDuration(now - then);
}

function twoUnits(seconds: number, largeS: number, large: string, smallS: number, small: string): string {
  const rest = Math.floor((seconds % largeS) / smallS);
  return `${Math.floor(seconds / largeS)}${large}${rest === 0 ? "" : `${rest}${small}`}`;
}
