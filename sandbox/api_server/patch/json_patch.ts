import { applyPatch, type Operation, Pointer } from "rfc6902";
import { isRecord, updateField } from "../object.ts";
import { badRequest, StatusError } from "../status_error.ts";

/** As in a real server. */
const operationsMax = 10_000;
const kinds: ReadonlySet<unknown> = new Set(["add", "replace", "remove", "move", "copy", "test"]);

/** RFC 6902: applies the operations in order to `document`, which may be changed, and returns the result. */
export function applyJsonPatch(document: unknown, patch: unknown): unknown {
  if (!Array.isArray(patch)) throw badRequest("a JSON patch must be an array of operations");
  if (patch.length > operationsMax) {
    throw new StatusError(
      413,
      "RequestEntityTooLarge",
      `The allowed maximum operations in a JSON patch is ${operationsMax}, got ${patch.length}`,
    );
  }
  // The library changes the document in place, so replacing the whole document needs a wrapper.
  const holder = { document };
  for (const operation of patch) apply(holder, checked(operation));
  return holder.document;
}

function checked(operation: unknown): Operation {
  if (!isRecord(operation) || typeof operation.op !== "string" || typeof operation.path !== "string") {
    throw badRequest('each operation of a JSON patch needs the texts "op" and "path"');
  }
  const { op, path, from } = operation;
  if (!kinds.has(op)) throw badRequest(`unexpected kind of operation in a JSON patch: ${JSON.stringify(op)}`);
  if ((op === "add" || op === "replace") && !("value" in operation)) {
    throw badRequest(`operation "${op}" of a JSON patch needs "value"`);
  }
  const isMove = op === "move" || op === "copy";
  for (const pointer of isMove ? [path, from] : [path]) {
    if (typeof pointer !== "string" || !/^(\/([^~]|~[01])*)?$/.test(pointer)) {
      throw badRequest(`${JSON.stringify(pointer ?? "")} is not a JSON pointer`);
    }
    // The library skips these names, and would change another field.
    const [, skipped] = /\/(__proto__|constructor|prototype)(\/|$)/.exec(pointer) ?? [];
    if (skipped) throw rejected(`a JSON patch cannot name the field "${skipped}" here; use a merge patch`);
  }
  const within = (pointer: unknown) => `/document${pointer}`;
  // A copy, because the patch can insert the same value twice.
  return {
    ...structuredClone(operation),
    path: within(path),
    ...(isMove && { from: within(from) }),
  } as Operation;
}

function apply(holder: { document: unknown }, operation: Operation): void {
  const [error] = hasPaths(holder, operation)
    ? applyPatch(holder, [operation])
    : [new Error("path does not exist")];
  if (!error) return;
  const path = operation.path.slice("/document".length);
  throw rejected(
    operation.op === "test"
      ? `testing value ${path} failed: test failed`
      : `${operation.op} operation does not apply: doc is missing path: "${path}": ${error.message}`,
  );
}

/** The library accepts the index "01", follows inherited fields, and throws if a parent is not a container. */
function hasPaths(holder: object, operation: Operation): boolean {
  const tokensOf = (pointer: string): string[] => Pointer.fromJSON(pointer).tokens.slice(1);
  const target = tokensOf(operation.path);
  if (operation.op === "test") return true;
  if (operation.op === "replace" || operation.op === "remove") return valueAt(holder, target) !== undefined;
  if (operation.op !== "add" && valueAt(holder, tokensOf(operation.from)) === undefined) return false;
  // RFC 6902 §4.4: a value cannot move into one of its children.
  if (operation.op === "move" && operation.path.startsWith(`${operation.from}/`)) return false;
  const parent = valueAt(holder, target.slice(0, -1));
  return isRecord(parent) || Array.isArray(parent);
}

function valueAt(root: unknown, tokens: readonly string[]): unknown {
  const child = (value: unknown, token: string): unknown => {
    const field =
      typeof value === "object" && value ? Object.getOwnPropertyDescriptor(value, token) : undefined;
    return field?.enumerable ? field.value : undefined;
  };
  return tokens.reduce(child, root);
}

/** The real server's answer to a valid patch that does not fit the object. */
function rejected(why: string): StatusError {
  const causes = [{ reason: "UnexpectedServerResponse", message: why, field: "patch" }];
  const message = `the server rejected our request due to an error in our request: ${why}`;
  return new StatusError(422, "Invalid", message, { causes });
}

/** RFC 7386 §2, `MergePatch(Target, Patch)`. The target may be changed; the result may share parts of the patch. */
export function applyMergePatch(target: unknown, patch: unknown): unknown {
  if (!isRecord(patch)) return patch;
  const result = isRecord(target) ? target : {};
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) delete result[key];
    else updateField(result, key, (old) => applyMergePatch(old, value));
  }
  return result;
}
