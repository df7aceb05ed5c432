import { valueText } from "#core/schema/mod.ts";
import { evictPod } from "../eviction/mod.ts";
import type { Kind } from "../kinds/mod.ts";
import { isRecord, record, text } from "../object.ts";
import {
  createObject,
  deleteObject,
  patchObject,
  scaleOf,
  updateObject,
  updateScale,
} from "../operations/mod.ts";
import { applyJsonPatch, applyMergePatch } from "../patch/mod.ts";
import type { ReviewKind } from "../reviews.ts";
import { applyDefaults, builtInSchema, decodeAsGoType, pruneUnknown, type Schema } from "../schema/mod.ts";
import { badRequest, methodNotAllowed } from "../status_error.ts";
import type { Stored } from "../store/mod.ts";
import { type AccountTokens, answerTokenRequest, tokenRequestKind } from "../tokens/mod.ts";
import type { User } from "../users.ts";
import { admitted } from "./admitted.ts";
import { readObject, readPatch } from "./body.ts";
import {
  type Call,
  deleteOptionsOf,
  deletionOptions,
  findStored,
  isForced,
  isTrue,
  optionsOf,
  revision,
} from "./call.ts";
import { checkNotFuture } from "./collection_requests.ts";
import { reply, replyValue, shown } from "./reply.ts";

/** Get, update, patch and delete of one object, and the first three of its status. */
export async function answerObject(call: Call, name: string, subresource?: "status"): Promise<Response> {
  const { context, request, query, kind, namespace = "", warnings } = call;
  const target = { namespace, name, subresource };
  const write = { operation: "UPDATE", name, subresource } as const;
  switch (request.method) {
    case "GET":
    case "HEAD":
      if (isTrue(query, "watch")) throw methodNotAllowed("watch");
      checkNotFuture(revision(query), context.store.revision);
      return shown(call, findStored(call, name), 200);
    case "PUT": {
      const body = await readObject(request, kind.schema);
      const options = { ...optionsOf(call), isPut: true };
      const { stored } = await admitted(call, write, ({ isDryRun: dryRun, replacement }) => {
        const change = () => structuredClone(replacement ?? body);
        return { stored: updateObject(context, kind, target, change, { ...options, dryRun }) };
      });
      return shown(call, stored, 200);
    }
    case "PATCH": {
      const { kind: patchKind, patch } = await readPatch(request);
      const isApplied = patchKind === "apply";
      const options = { ...optionsOf(call), force: isForced(query, isApplied), mayCreate: call.mayCreate };
      // An apply must name its field manager; the user agent does not count.
      if (isApplied) options.fieldManager = query.get("fieldManager") ?? undefined;
      const { stored, isCreated } = await admitted(call, write, ({ isDryRun: dryRun, replacement }) => {
        // After webhooks changed an apply, its managed fields are still those of the apply.
        const all = { ...options, dryRun, isApplied: isApplied && replacement !== undefined };
        // A copy, because an attempt changes the object and there may be another.
        const wanted = structuredClone(replacement ?? patch);
        if (replacement === undefined) return patchObject(context, kind, target, patchKind, wanted, all);
        if (context.store.collection(kind.collection).get(namespace, name) === undefined)
          return { stored: createObject(context, kind, namespace, wanted, all), isCreated: true };
        return { stored: updateObject(context, kind, target, () => wanted, all), isCreated: false };
      });
      return shown(call, stored, isCreated ? 201 : 200);
    }
    case "DELETE": {
      if (subresource !== undefined) throw methodNotAllowed("delete");
      const options = await deleteOptionsOf(call);
      const removal = { operation: "DELETE", name } as const;
      const { isGone, stored } = await admitted(
        { ...call, isDryRun: options.dryRun === true },
        removal,
        ({ isDryRun: dryRun }) => deleteObject(context, kind, namespace, name, { ...options, dryRun }),
      );
      if (!isGone) return shown(call, stored, 200);
      return reply(JSON.stringify(deleted(kind, stored)), 200, warnings);
    }
    default:
      throw methodNotAllowed(request.method.toLowerCase());
  }
}

function deleted({ group, plural }: Kind, { name, object }: Stored): Record<string, unknown> {
  return {
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Success",
    details: { name, ...(group === "" ? {} : { group }), kind: plural, uid: object.metadata.uid },
  };
}

/** Answers a posted object that is not stored. */
export async function answerReview(
  request: Request,
  review: ReviewKind,
  user: User,
  namespace = "",
): Promise<Response> {
  const body = await readPosted(request, review);
  const { group, version: apiVersion, kind } = review;
  return replyValue(
    {
      kind,
      apiVersion: `${group}/${apiVersion}`,
      metadata: { ...(namespace && { namespace }), creationTimestamp: null },
      ...(body.spec === undefined ? {} : { spec: body.spec }),
      status: review.answer(body, user, namespace),
    },
    201,
  );
}

/** POST to the `token` subresource of a ServiceAccount. */
export async function answerToken(
  tokens: AccountTokens,
  { request, context, namespace = "" }: Pick<Call, "request" | "context" | "namespace">,
  name: string,
): Promise<Response> {
  const body = await readPosted(request, tokenRequestKind);
  return replyValue(answerTokenRequest(tokens, context.store, { namespace, name }, body), 201);
}

async function readPosted(
  request: Request,
  { kind, schema }: { kind: string; schema: Schema },
): Promise<Record<string, unknown>> {
  if (request.method !== "POST") throw methodNotAllowed(request.method.toLowerCase());
  const body = (await readObject(request, schema)) ?? {};
  if (!isRecord(body)) throw badRequest("the body of the request must be a JSON object");
  if (body.kind !== undefined && body.kind !== kind)
    throw badRequest(`the kind in the data (${valueText(body.kind)}) is not ${kind}`);
  pruneUnknown(body, schema);
  decodeAsGoType(body, schema, kind);
  applyDefaults(body, schema);
  return body;
}

/** Get, update and patch of the `scale` subresource. */
export async function answerScale(call: Call, name: string): Promise<Response> {
  const { context, request, kind, namespace = "" } = call;
  const options = optionsOf(call);
  const write = (change: (current: unknown) => unknown) =>
    replyValue(scaleOf(updateScale(context, kind, { namespace, name }, change, options), kind));
  switch (request.method) {
    case "GET":
      return replyValue(scaleOf(findStored(call, name), kind));
    case "PUT": {
      const body = await readObject(request, builtInSchema("V1Scale"));
      return write(() => body);
    }
    case "PATCH": {
      const { kind: patchKind, patch } = await readPatch(request);
      // A Scale has no lists, so a strategic merge and an apply are plain merges.
      return write((current) =>
        patchKind === "json" ? applyJsonPatch(current, patch) : applyMergePatch(current, patch),
      );
    }
    default:
      throw methodNotAllowed(request.method.toLowerCase());
  }
}

/** POST of a policy/v1 Eviction to `pods/<name>/eviction`. */
export async function answerEviction(call: Call, name: string): Promise<Response> {
  const { context, request, kind, namespace = "" } = call;
  if (request.method !== "POST") throw methodNotAllowed(request.method.toLowerCase());
  const schema = builtInSchema("V1Eviction");
  const body = await readObject(request, schema);
  if (!isRecord(body)) throw badRequest("the body of the request must be a JSON object");
  pruneUnknown(body, schema);
  decodeAsGoType(body, schema, "Eviction");
  const { apiVersion = "policy/v1", kind: kindName = "Eviction" } = body;
  if (apiVersion !== "policy/v1" || kindName !== "Eviction") {
    throw badRequest(`the object in the data (${apiVersion} ${kindName}) is not a policy/v1 Eviction`);
  }
  const named = text(record(body, "metadata"), "name");
  if (named !== "" && named !== name) throw badRequest("name in URL does not match name in Eviction object");
  evictPod(context, kind, namespace, name, deletionOptions(call, record(body, "deleteOptions")));
  return replyValue({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Success", code: 201 }, 201);
}
