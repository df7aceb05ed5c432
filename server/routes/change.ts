/** Parses the changes that forms submit. */

import * as v from "valibot";
import { formLimits, LimitError, parseJson } from "#core/input/mod.ts";
import { objectKinds } from "#core/problem/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { type FormValues, writeFields } from "../editor/edit_text.ts";
import { type EditorKind, type EditorView, type FormKind, formKinds, isFormKind } from "../editor/fields.ts";
import type { Change } from "../ports.ts";

const name = v.pipe(v.string(), v.minLength(1), v.maxLength(253));
const text = v.string();
const opened = v.optional(text);
const target = v.object({ kind: v.picklist(objectKinds), namespace: v.exactOptional(name), name });

const change = v.variant("what", [
  v.object({ what: v.literal("create"), kind: v.picklist(objectKinds), text }),
  v.object({ what: v.literal("replace"), target, opened, text }),
  v.object({ what: v.literal("patch"), target, opened, patch: v.record(text, v.unknown()) }),
  v.object({ what: v.literal("delete"), target, opened }),
]);

/** Reads a change from one field of the form, as the preview and all buttons send it; undefined if it is invalid. */
export function parseChange(json: unknown): Change | undefined {
  if (typeof json !== "string") return undefined;
  checkRepeatable(json);
  try {
    return v.parse(change, parseJson(json, formLimits));
  } catch (error) {
    if (error instanceof LimitError) throw error;
    return undefined;
  }
}

export interface Draft {
  kind: FormKind;
  name?: string;
  text: string;
  /** The version of the object that the form was opened with. */
  opened?: string;
}

const ifText = v.fallback(v.optional(text), undefined);
const draft = v.object({ kind: v.picklist(formKinds), name: ifText, opened: ifText });

/** Reads the editor's form: its text, with the fields written into it if those were shown. */
export function parseDraft(form: Record<string, unknown>): Draft | undefined {
  const read = v.safeParse(draft, form);
  if (!read.success) return undefined;
  checkRepeatable(`${read.output.name}${read.output.opened}`);
  const text = editedText(form, read.output.kind);
  return text === undefined ? undefined : { ...read.output, text };
}

/** The view that the user has switched to, or else the one that the form was sent from. */
export function viewOf({ view, source }: Record<string, unknown>): EditorView {
  return (view ?? source) === "text" ? "text" : "fields";
}

function editedText(
  { text, source, ...fields }: Record<string, unknown>,
  kind: EditorKind,
): string | undefined {
  if (typeof text !== "string") return undefined;
  const written = text.replaceAll("\r\n", "\n");
  const edited = source === "fields" ? writeFields(written, kind, formValues(fields)) : written;
  checkRepeatable(edited);
  return edited;
}

/** Leaves room for the escapes in an object of the largest size. */
const repeatedLengthMax = 2 * 2 ** 20;

/** The answer repeats the input, and in HTML a character can become six. */
function checkRepeatable(input: string): void {
  if (input.length > repeatedLengthMax || Bun.escapeHTML(input).length > repeatedLengthMax)
    throw new LimitError(reason("input.object-size", { limit: formLimits.objectBytes / 2 ** 20 }));
}

export interface PlaygroundRequest {
  text: string;
  /** Nodes on which Pods are assumed, as typed; empty: all. */
  nodes: string;
  view: EditorView;
}

/** Enough for the names of 1,000 nodes. */
const nodesLengthMax = 64 * 1024;

/** Reads the playground's form: a Service, and the nodes of its Pods. */
export function parsePlayground(form: Record<string, unknown>): PlaygroundRequest | undefined {
  const text = editedText(form, "Service");
  const nodes = typeof form.nodes === "string" ? form.nodes : "";
  return text === undefined || nodes.length > nodesLengthMax
    ? undefined
    : { text, nodes, view: viewOf(form) };
}

export function changeOf({ kind, name, text, opened }: Draft): Change {
  return name === undefined
    ? { what: "create", kind, text }
    : { what: "replace", target: { kind, name }, text, opened };
}

/** The editor's content that leads to this change, if there is one. */
export function draftOf(change: Change): Draft | undefined {
  if (change.what !== "create" && change.what !== "replace") return undefined;
  const { kind } = change.what === "create" ? change : change.target;
  const stored = change.what === "replace" && { name: change.target.name, opened: change.opened };
  return isFormKind(kind) ? { kind, text: change.text, ...stored } : undefined;
}

function formValues(form: Record<string, unknown>): FormValues {
  const fields = Object.entries(form).filter(([name]) => name.startsWith("field:"));
  return Object.fromEntries(fields.map(([name, value]) => [name, [value].flat().map(String)]));
}
