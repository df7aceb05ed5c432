/**
 * The operations on objects, over HTTP and in the process. Everything is synchronous, so a read and
 * the write that rests on it are one step; each throws a `StatusError` where a real server would answer one.
 *
 * ```ts
 * const stored = createObject(context, kind, "default", { metadata: { name: "a" } }, {});
 * deleteObject(context, kind, "default", "a");
 * ```
 */
export { type ApiContext, timestamp, type WriteOptions } from "./context.ts";
export { createObject } from "./create.ts";
export { decodeCopy, encode, fromStored, toStored } from "./draft.ts";
export { listObjects, type Page, Pager, type Selection, selectionOf } from "./list.ts";
export { type PatchKind, patchObject } from "./patch.ts";
export { type DeleteOptions, deleteObject, foregroundFinalizer, orphanFinalizer } from "./remove.ts";
export { scaleOf, updateScale } from "./scale.ts";
export { updateObject } from "./update.ts";
export { finalizersOf } from "./validate.ts";
