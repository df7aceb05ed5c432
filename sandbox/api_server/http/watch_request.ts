import { type FieldError, forbidden, notSupported } from "#k8s/built_in/mod.ts";
import type { Kind } from "../kinds/mod.ts";
import type { ApiContext, Selection } from "../operations/mod.ts";
import { invalidObject, StatusError } from "../status_error.ts";
import type { WatchNotice, WatchRequest, WatchSink } from "../watch/mod.ts";
import { count, isTrue, options, revision } from "./call.ts";
import { checkNotFuture } from "./collection_requests.ts";

/**
 * A real server ends watches without a timeout after half an hour to an hour; the random part spreads them.
 */
const defaultTimeoutMs = 30 * 60_000;

/** The query of a watch (kubernetes.io "API Concepts", Semantics for watch; KEP-3157). */
export function watchRequest(
  kind: Kind,
  selection: Selection,
  query: URLSearchParams,
  current: number,
): WatchRequest {
  checkInitialEvents(query);
  const wantsInitial = query.has("sendInitialEvents") ? isTrue(query, "sendInitialEvents") : undefined;
  const start = revision(query);
  if (wantsInitial === true) checkNotFuture(start, current);
  const seconds = count(query, "timeoutSeconds");
  const { namespace, labels, fields } = selection;
  return {
    scope: {
      namespace: namespace ?? (kind.namespaced ? fields?.namespace : ""),
      name: fields?.name,
    },
    labels,
    fields,
    startRevision:
      wantsInitial === true ? undefined : (start ?? (wantsInitial === false ? current : undefined)),
    marksInitialEventsEnd: wantsInitial === true,
    allowBookmarks: isTrue(query, "allowWatchBookmarks"),
    timeoutMs: seconds > 0 ? seconds * 1_000 : defaultTimeoutMs * (1 + Math.random()),
  };
}

function checkInitialEvents(query: URLSearchParams): void {
  const field = "resourceVersionMatch";
  const match = query.get(field) ?? "";
  const hasInitial = query.has("sendInitialEvents");
  const errors: FieldError[] = [];
  if (hasInitial && match !== "NotOlderThan")
    errors.push(forbidden(field, `sendInitialEvents requires setting ${field} to NotOlderThan`));
  if (match !== "") {
    if (!hasInitial)
      errors.push(forbidden(field, `${field} is forbidden for watch unless sendInitialEvents is provided`));
    if (match !== "NotOlderThan") errors.push(notSupported(field, match, ["NotOlderThan"]));
    if ((query.get("continue") ?? "") !== "")
      errors.push(forbidden(field, `${field} is forbidden when continue is provided`));
  }
  if (errors.length > 0) throw invalidObject(options("ListOptions"), "", errors);
}

/** A watch of a kind that a webhook converts: notices wait for the conversion and keep their order. */
export function convertingSink(context: ApiContext, kind: Kind, sink: WatchSink): WatchSink {
  if (!kind.isCustom || kind.conversion === undefined) return sink;
  let waiting: WatchNotice[] = [];
  let isDraining = false;
  let isClosing = false;
  const drain = async () => {
    isDraining = true;
    try {
      while (waiting.length > 0) {
        const batch = waiting;
        waiting = [];
        await context.conversions.prepare(
          kind,
          batch.flatMap((each) => ("stored" in each ? [each.stored] : [])),
        );
        for (const notice of batch) sink.notify(notice);
      }
    } catch (error) {
      const reported =
        error instanceof StatusError ? error : new StatusError(500, "InternalError", String(error));
      sink.notify({ type: "ERROR", error: reported });
      isClosing = true;
    }
    isDraining = false;
    if (isClosing) sink.close();
  };
  return {
    notify(notice) {
      if (isClosing) return;
      waiting.push(notice);
      if (!isDraining) void drain();
    },
    close() {
      isClosing = true;
      if (!isDraining) sink.close();
    },
  };
}
