import { StatusError, statusOf } from "../status_error.ts";
import type { Stored } from "../store/mod.ts";
import type { IncludeObject } from "../table/mod.ts";
import type { Call } from "./call.ts";

const jsonHeaders = { "Content-Type": "application/json", "Cache-Control": "no-cache, private" };

export function reply(json: string, status = 200, warnings: readonly string[] = []): Response {
  return new Response(json, { status, headers: headersWith(warnings) });
}

/** The answer to a get or a list, compressed if the client accepts it and it saves enough. */
export function replyRead(request: Request, json: string, warnings: readonly string[] = []): Response {
  const packed = request.method === "GET" ? gzipped(request.headers.get("accept-encoding"), json) : undefined;
  if (packed === undefined) return reply(json, 200, warnings);
  const headers = new Headers(headersWith(warnings));
  headers.set("Content-Encoding", "gzip");
  headers.append("Vary", "Accept-Encoding");
  return new Response(packed, { headers });
}

/** A document that clients cache and revalidate (RFC 9110 §13.1.2). */
export function replyTagged(
  request: Request,
  json: string,
  etag: string,
  headers: Readonly<Record<string, string>> = {},
): Response {
  const all = { ...jsonHeaders, ETag: etag, ...headers };
  const known = (request.headers.get("if-none-match") ?? "").split(",").map((each) => each.trim());
  const isKnown = known.some((each) => each === "*" || each.replace(/^W\//, "") === etag);
  return isKnown ? new Response(null, { status: 304, headers: all }) : new Response(json, { headers: all });
}

/** One object in the version and form of the request. */
export async function shown(
  { context, kind, presenter, request, warnings }: Call,
  stored: Stored,
  status: number,
): Promise<Response> {
  await context.conversions.prepare(kind, [stored]);
  const json = presenter.object(stored);
  return status === 200 ? replyRead(request, json, warnings) : reply(json, status, warnings);
}

export function replyStream(body: ReadableStream<Uint8Array>, warnings: readonly string[]): Response {
  return new Response(body, { headers: headersWith(warnings) });
}

export function replyValue(value: unknown, status = 200): Response {
  return reply(JSON.stringify(value), status);
}

/** The Status for an error; any error other than a StatusError is a bug of this server. */
export function replyError(error: unknown): Response {
  const refusal =
    error instanceof StatusError
      ? error
      : new StatusError(
          500,
          "InternalError",
          `Internal error occurred: ${(error as Error)?.message ?? error}`,
        );
  const answer = replyValue(statusOf(refusal), refusal.code);
  const retryAfterSeconds = refusal.details?.retryAfterSeconds;
  if (retryAfterSeconds !== undefined) answer.headers.set("Retry-After", String(retryAfterSeconds));
  return answer;
}

/** RFC 7234 §5.5.4: code 299 and no agent; kubectl prints each on a line of its own. */
function headersWith(warnings: readonly string[]): Headers | typeof jsonHeaders {
  if (warnings.length === 0) return jsonHeaders;
  const headers = new Headers(jsonHeaders);
  for (const text of warnings) {
    // A header holds bytes, and kubectl reads them as UTF-8.
    headers.append("Warning", Buffer.from(`299 - ${JSON.stringify(text)}`).toString("latin1"));
  }
  return headers;
}

/** Smaller answers are not worth compressing (kube-apiserver's `defaultGzipThresholdBytes`). */
const thresholdBytes = 128 * 1024;
/** Fast, and JSON shrinks to a tenth; a real server uses this level too. */
const level = 1;

/** The answer as gzip; undefined if the client does not accept it, or it is too small. */
export function gzipped(acceptEncoding: string | null, json: string): Uint8Array<ArrayBuffer> | undefined {
  // UTF-8 has at most three bytes for a UTF-16 unit.
  if (json.length * 3 <= thresholdBytes || !takesGzip(acceptEncoding)) return undefined;
  const bytes = Buffer.from(json);
  return bytes.length > thresholdBytes ? Bun.gzipSync(bytes, { level }) : undefined;
}

/** RFC 9110 §12.5.3: a weight of 0 means "not acceptable". */
function takesGzip(acceptEncoding: string | null): boolean {
  return (acceptEncoding ?? "").split(",").some((each) => {
    const [coding = "", weight = ""] = each.split(";", 2).map((part) => part.trim().toLowerCase());
    return coding === "gzip" && !/^q=0(\.0*)?$/.test(weight);
  });
}

/** The form of the answer: whole objects, a Table, or metadata only. */
export type Form = "object" | "table" | "metadata";

interface MediaType {
  readonly type: string;
  readonly parameters: Readonly<Record<string, string>>;
}

/** The first form of the Accept header that this server supports; throws 406 if there is none. */
export function acceptedForm(accept: string | null): Form {
  const wanted = parseAccept(accept);
  if (wanted.length === 0) return "object";
  for (const { type, parameters } of wanted) {
    if (!isJson(type)) continue;
    const { as, v = "v1", g = "meta.k8s.io" } = parameters;
    if (as === undefined) return "object";
    if (v !== "v1" || g !== "meta.k8s.io") continue;
    if (as === "Table") return "table";
    if (as === "PartialObjectMetadata" || as === "PartialObjectMetadataList") return "metadata";
  }
  throw new StatusError(
    406,
    "NotAcceptable",
    "only the following media types are accepted: application/json, application/json;as=Table;v=v1;g=meta.k8s.io, application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io",
  );
}

/** Whether the client accepts aggregated discovery in the served version, v2. */
export function acceptsAggregatedDiscovery(accept: string | null): boolean {
  return parseAccept(accept).some(
    ({ type, parameters }) =>
      isJson(type) &&
      parameters.g === "apidiscovery.k8s.io" &&
      parameters.v === "v2" &&
      parameters.as === "APIGroupDiscoveryList",
  );
}

export function includeObjectOf(text: string | null): IncludeObject {
  return text === "None" || text === "Object" ? text : "Metadata";
}

function isJson(type: string): boolean {
  return type === "application/json" || type === "application/*" || type === "*/*";
}

function parseAccept(accept: string | null): MediaType[] {
  return (accept ?? "")
    .split(",")
    .map((entry) => entry.trim())
    .filter((entry) => entry !== "")
    .map((entry) => {
      const [type = "", ...parameters] = entry.split(";").map((part) => part.trim());
      return { type, parameters: Object.fromEntries(parameters.map((each) => each.split("=", 2))) };
    });
}
