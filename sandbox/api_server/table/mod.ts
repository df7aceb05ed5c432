/**
 * `kubectl get` is printed by the server: columns, their cells, and the Table object that carries them.
 *
 * ```ts
 * tableOf({ columns, objects, metadata: { resourceVersion: "7" }, includeObject: "Metadata", context: { now } });
 * ```
 */

export { fieldNames, parseJsonPath } from "./json_path.ts";
export {
  ageOf,
  type CellContext,
  type Column,
  humanDuration,
  type IncludeObject,
  metadataOf,
  type PrinterColumn,
  printerColumn,
  tableOf,
} from "./table.ts";
