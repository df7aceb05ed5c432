/**
 * What the history keeps of a change of an object, and how to undo it.
 *
 * ```ts
 * const edit = editOf({ apiVersion, kind: "IPAddressPool", name }, before, after); // undefined: nothing that users write
 * undoOf({ kind: "changed", edit }); // { what: "patch", target, patch }
 * ```
 */
export { type Edit, editKind, editOf, fieldLines, isOverlapping, type Written } from "./edit.ts";
export { undoOf } from "./undo.ts";
