/** Parses the changes that forms submit. */
import * as v from "valibot";
import { poolAnnotations, serviceAnnotations } from "#core/config/mod.ts";
import { parseJson } from "#core/input/mod.ts";
import type { PoolPolicies } from "#core/report/mod.ts";
import { type FormValues, writeFields } from "../editor/edit_text.ts";
import { type EditorKind, type FormKind, isFormKind } from "../editor/fields.ts";
import { annotate, type Change, writableKinds } from "../ports.ts";

const name = v.pipe(v.string(), v.minLength(1), v.maxLength(253));
const podNodesMax = 1_000;
const text = v.string();
const target = v.object({ kind: v.picklist(writableKinds), namespace: v.exactOptional(name), name });

const change = v.variant("what", [
  v.object({ what: v.literal("create"), kind: v.picklist(writableKinds), text }),
  v.object({ what: v.literal("replace"), target, text }),
  v.object({ what: v.literal("patch"), target, patch: v.record(text, v.unknown()) }),
  v.object({ what: v.literal("delete"), target }),
]);

/** Reads a change from one field of the form, as the preview and all buttons send it; undefined if it is invalid. */
export function parseChange(json: unknown): Change | undefined {
  if (typeof json !== "string") return undefined;
  try {
    const read = v.safeParse(change, parseJson(json));
    return read.success ? read.output : undefined;
  } catch {
    return undefined;
  }
}

const serviceAction = v.object({
  action: v.picklist(["move", "pin"]),
  namespace: name,
  service: name,
  value: v.pipe(v.string(), v.trim(), v.maxLength(253)),
});

/** Reads the forms on a Service's page. Also removes the older spellings of the annotations. */
export function parseServiceAction(form: Record<string, unknown>): Change | undefined {
  const read = v.safeParse(serviceAction, form);
  if (!read.success) return undefined;
  const { action, namespace, service, value } = read.output;
  const { addressPool, loadBalancerIps } = serviceAnnotations;
  const annotations =
    action === "pin"
      ? loadBalancerIps.patch(value || null)
      : // A requested address belongs to the old pool.
        { ...addressPool.patch(value || null), ...loadBalancerIps.patch(null) };
  return annotate({ kind: "Service", namespace, name: service }, annotations);
}

const reservation = v.object({
  pool: name,
  address: v.pipe(v.string(), v.trim(), v.regex(/^[\da-fA-F.:]{2,45}$/)),
  service: v.pipe(v.string(), v.trim(), v.regex(/^[^\s/=]{1,63}\/[^\s/=]{1,63}$/)),
});

export type ReservationRequest = v.InferOutput<typeof reservation>;

export function parseReservation(form: Record<string, unknown>): ReservationRequest | undefined {
  const read = v.safeParse(reservation, form);
  return read.success ? read.output : undefined;
}

/** Adds a reservation to the pool's annotation. */
export function reserveChange(
  { pool, address, service }: ReservationRequest,
  policies: PoolPolicies | undefined,
): Change {
  const byName = new Map(
    (policies?.reservations ?? [])
      .filter(({ by }) => by === "pool")
      .map(({ namespace, name: of, addresses }) => [`${namespace}/${of}`, [...addresses]]),
  );
  byName.set(service, [...new Set([...(byName.get(service) ?? []), address])]);
  const text = Array.from(byName, ([of, addresses]) => `${of}=${addresses.join(",")}`).join(" ");
  return annotate({ kind: "IPAddressPool", name: pool }, poolAnnotations.reservations.patch(text));
}

export interface Draft {
  kind: FormKind;
  name?: string;
  text: string;
}

/** Reads the editor's form: its text, with the fields written into it if those were edited last. */
export function parseDraft(form: Record<string, unknown>): Draft | undefined {
  const { kind, name: known } = form;
  if (typeof kind !== "string" || !isFormKind(kind)) return undefined;
  const text = editedText(form, kind);
  return text === undefined ? undefined : { kind, text, ...(typeof known === "string" && { name: known }) };
}

function editedText(
  { text, source, ...fields }: Record<string, unknown>,
  kind: EditorKind,
): string | undefined {
  if (typeof text !== "string") return undefined;
  const written = text.replaceAll("\r\n", "\n");
  return source === "fields" ? writeFields(written, kind, formValues(fields)) : written;
}

export interface TrialRequest {
  text: string;
  /** Nodes on which Pods are assumed; empty: all. */
  podNodes: string[];
}

/** Reads the playground's form: a Service, and the nodes of its Pods. */
export function parseTrial(form: Record<string, unknown>): TrialRequest | undefined {
  const text = editedText(form, "Service");
  const nodes = typeof form.nodes === "string" ? form.nodes.split(/[\s,]+/).filter(Boolean) : [];
  return text === undefined || nodes.length > podNodesMax ? undefined : { text, podNodes: nodes };
}

export function changeOf({ kind, name, text }: Draft): Change {
  return name === undefined
    ? { what: "create", kind, text }
    : { what: "replace", target: { kind, name }, text };
}

function formValues(form: Record<string, unknown>): FormValues {
  const values: Record<string, string[]> = {};
  for (const [name, value] of Object.entries(form)) {
    if (name.startsWith("field:")) values[name] = (Array.isArray(value) ? value : [value]).map(String);
  }
  return values;
}
