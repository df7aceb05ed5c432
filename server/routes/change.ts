/** Parses the changes that forms submit. */
import * as v from "valibot";
import { parseJson } from "#core/input/mod.ts";
import { objectKinds } from "#core/problem/mod.ts";
import { type FormValues, writeFields } from "../editor/edit_text.ts";
import { type EditorKind, type FormKind, formKinds, isFormKind } from "../editor/fields.ts";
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
  try {
    return v.parse(change, parseJson(json));
  } catch {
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

/** Reads the editor's form: its text, with the fields written into it if those were edited last. */
export function parseDraft(form: Record<string, unknown>): Draft | undefined {
  const read = v.safeParse(draft, form);
  if (!read.success) return undefined;
  const text = editedText(form, read.output.kind);
  return text === undefined ? undefined : { ...read.output, text };
}

function editedText(
  { text, source, ...fields }: Record<string, unknown>,
  kind: EditorKind,
): string | undefined {
  if (typeof text !== "string") return undefined;
  const written = text.replaceAll("\r\n", "\n");
  return source === "fields" ? writeFields(written, kind, formValues(fields)) : written;
}

export interface PlaygroundRequest {
  text: string;
  /** Nodes on which Pods are assumed, as typed; empty: all. */
  nodes: string;
}

/** Reads the playground's form: a Service, and the nodes of its Pods. */
export function parsePlayground(form: Record<string, unknown>): PlaygroundRequest | undefined {
  const text = editedText(form, "Service");
  return text === undefined ? undefined : { text, nodes: typeof form.nodes === "string" ? form.nodes : "" };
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
