import { forbidden, invalid, notSupported, tooLong } from "#k8s/built_in/mod.ts";
import type { Admission } from "../admission/mod.ts";
import type { EscalationGuard } from "../authorization/mod.ts";
import type { Kind } from "../kinds/mod.ts";
import { isRecord, record } from "../object.ts";
import type { ApiContext, DeleteOptions, WriteOptions } from "../operations/mod.ts";
import { builtInSchema, decodeAsGoType, pruneUnknown } from "../schema/mod.ts";
import { badRequest, invalidObject, notFound } from "../status_error.ts";
import type { Stored } from "../store/mod.ts";
import type { User } from "../users.ts";
import { readObject } from "./body.ts";
import type { Presenter } from "./presenter.ts";

/** One request for a stored kind, with everything that handlers need of it. */
export interface Call {
  readonly context: ApiContext;
  readonly request: Request;
  readonly query: URLSearchParams;
  readonly kind: Kind;
  /** The namespace in the path. It is undefined for a request across all namespaces, and for cluster-scoped kinds. */
  readonly namespace: string | undefined;
  readonly presenter: Presenter;
  /** Throws if the user lacks the right to create, because an apply or an update can create objects. */
  readonly mayCreate: () => void;
  readonly user: User;
  readonly admission: Admission;
  readonly escalation: EscalationGuard;
  /** From the query; a delete can also set it in its body. */
  readonly isDryRun: boolean;
  /** Sent with the answer as `Warning` headers. */
  readonly warnings: string[];
}

export function optionsOf({ query, request, warnings }: Call): WriteOptions {
  const fieldManager = fieldManagerOf(query, request.headers.get("user-agent"));
  return {
    ...writeOptions(query, (text) => void (warnings.includes(text) || warnings.push(text))),
    fieldManager,
  };
}

export function findStored(
  { context, kind, namespace = "" }: Pick<Call, "context" | "kind" | "namespace">,
  name: string,
): Stored {
  const stored = context.store.collection(kind.collection).get(namespace, name);
  if (stored === undefined) throw notFound(kind, name);
  return stored;
}

/** DeleteOptions come in the body, in the query, or in both. */
export async function deleteOptionsOf(call: Call): Promise<DeleteOptions> {
  const schema = builtInSchema("V1DeleteOptions");
  const body = await readObject(call.request, schema);
  const given = isRecord(body) ? body : {};
  pruneUnknown(given, schema);
  decodeAsGoType(given, schema, "DeleteOptions");
  return deletionOptions(call, given);
}

/** `given` are the DeleteOptions of a body. */
export function deletionOptions(
  { query }: Pick<Call, "query">,
  given: Record<string, unknown>,
): DeleteOptions {
  const policy = given.propagationPolicy ?? query.get("propagationPolicy") ?? undefined;
  if (policy !== undefined && policy !== "Background" && policy !== "Foreground" && policy !== "Orphan") {
    throw badRequest(
      `propagationPolicy: Unsupported value: ${JSON.stringify(policy)}: supported values: "Background", "Foreground", "Orphan"`,
    );
  }
  const grace = given.gracePeriodSeconds ?? query.get("gracePeriodSeconds") ?? undefined;
  if (grace !== undefined && !/^-?\d+$/.test(String(grace)))
    throw badRequest(`gracePeriodSeconds: ${JSON.stringify(grace)} is not a whole number`);
  const inBody = Array.isArray(given.dryRun) ? given.dryRun.map(String) : [];
  return {
    dryRun: isDryRun([...query.getAll("dryRun"), ...inBody]),
    propagationPolicy: policy,
    ...(grace !== undefined && { gracePeriodSeconds: Number(grace) }),
    preconditions: record(given, "preconditions") as { uid?: string; resourceVersion?: string },
  };
}

/** The options in a write's query. */
export function writeOptions(query: URLSearchParams, warn: (text: string) => void): WriteOptions {
  const validation = query.get("fieldValidation") ?? "";
  if (validation !== "" && validation !== "Strict" && validation !== "Warn" && validation !== "Ignore") {
    const allowed = ["Ignore", "Strict", "Warn"];
    throw invalidObject(options("CreateOptions"), "", [notSupported("fieldValidation", validation, allowed)]);
  }
  return { dryRun: isDryRun(query.getAll("dryRun")), fieldValidation: validation || "Warn", warn };
}

/** Longer names are refused (apimachinery `FieldManagerMaxLength`). */
const fieldManagerCharactersMax = 128;

/** The field manager: from the query, or else the first word of the user agent, up to the slash. */
export function fieldManagerOf(query: URLSearchParams, userAgent: string | null): string {
  const named = query.get("fieldManager") ?? "";
  if ([...named].length > fieldManagerCharactersMax) {
    throw invalidObject(options("PatchOptions"), "", [tooLong("fieldManager", fieldManagerCharactersMax)]);
  }
  if (!/^\P{C}*$/u.test(named)) {
    const error = invalid("fieldManager", named, "should only contain printable characters");
    throw invalidObject(options("PatchOptions"), "", [error]);
  }
  const word = (userAgent ?? "").split("/", 1)[0]?.replace(/\p{C}/gu, "") ?? "";
  return named || [...word].slice(0, fieldManagerCharactersMax).join("") || "unknown";
}

/** Whether an apply takes over fields of other managers; only an apply can be forced. */
export function isForced(query: URLSearchParams, isApply: boolean): boolean {
  const forced = isTrue(query, "force");
  if (query.has("force") && !isApply) {
    const error = forbidden("force", "may not be specified for non-apply patch");
    throw invalidObject(options("PatchOptions"), "", [error]);
  }
  return forced;
}

export function isDryRun(values: readonly string[]): boolean {
  const wrong = values.find((value) => value !== "All");
  if (wrong === undefined) return values.length > 0;
  throw invalidObject(options("DeleteOptions"), "", [notSupported("dryRun", wrong, ["All"])]);
}

export function isTrue(query: URLSearchParams, key: string): boolean {
  const value = query.get(key);
  return value === "true" || value === "1" || value === "";
}

/** A whole number that is not negative; 0 where absent. */
export function count(query: URLSearchParams, key: string): number {
  const value = query.get(key);
  if (value === null || value === "") return 0;
  if (/^\d+$/.test(value)) return Number(value);
  throw badRequest(`${key}: ${JSON.stringify(value)} is not a whole number`);
}

/** Undefined for none and for "0", which any moment satisfies. */
export function revision(query: URLSearchParams): number | undefined {
  const value = query.get("resourceVersion") ?? "";
  if (value === "" || value === "0") return undefined;
  if (/^\d{1,15}$/.test(value)) return Number(value);
  const error = invalid("resourceVersion", value, "must be a number that an answer of this server gave");
  throw invalidObject(options("ListOptions"), "", [error]);
}

export function options(kind: string) {
  return { group: "meta.k8s.io", plural: "", kind };
}
