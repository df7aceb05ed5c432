import type { V1Status } from "@kubernetes/client-node";
import { type Clock, sleep } from "#clock/mod.ts";
import type { Access, Credentials } from "./credentials.ts";
import type { Fetch, HttpRequest } from "./http.ts";
import { errorMessage, hasCode, KubeError } from "./types.ts";

export interface TransportOptions {
  credentials: Credentials;
  userAgent: string;
  fetch: Fetch;
  clock: Clock;
  /** Called after each request: verb as `LIST`, resource as `services/status`, code as `200` or `error`. */
  observe?: ((verb: string, resource: string, code: string, seconds: number) => void) | undefined;
  contact?: ContactListener | undefined;
}

/** Is notified how the API server answers this component. */
export interface ContactListener {
  /** An answer or data of a watch arrived. */
  answered(): void;
  /** Whether the right for this request is known to be missing. */
  isDenied(request: NeededRight): boolean;
  /** A right is missing: the API server refused the request several times in a row. `repeat` sends it again, and discards the answer. */
  denied(request: NeededRight, error: KubeError, repeat: () => Promise<unknown>): void;
  allowed(request: NeededRight): void;
}

/** The part of a request that RBAC decides by. */
export interface NeededRight {
  /** As in the metrics: GET, LIST, WATCH, POST, PATCH, DELETE. */
  verb: string;
  /** Plural name, with the subresource: `services/status`. */
  resource: string;
  /** The only object that a list or a watch selects. */
  name?: string | undefined;
}

export interface KubeRequest extends NeededRight {
  path: string;
  body?: string;
  contentType?: string;
  /** Time limit for the whole answer; for a watch only until its headers. */
  timeoutMs: number;
  signal?: AbortSignal | undefined;
  /** Called right before the request is sent; it may throw. */
  mayGo?: (() => void) | undefined;
  /** See `ListOptions.mayLackPermission`. */
  mayLackPermission?: boolean | undefined;
}

const methods: Record<string, string> = { LIST: "GET", WATCH: "GET" };
const attemptsMax = 4;
const retryAfterMaxMs = 30_000;
/**
 * Pauses before retries of a refused request: an API server that just started refuses allowed requests until it has
 * loaded its rules.
 */
const refusalPausesMs = [1_000, 2_000, 4_000];

/** One HTTP request to the API server, with credentials, TLS, time limit and metrics. Status objects become errors. */
export class Transport {
  constructor(private readonly options: TransportOptions) {}

  /** The successful response of a watch: headers read and body open. The time limit is for the headers only. */
  open(request: KubeRequest): Promise<Response> {
    return this.#withRetries(request, async (response) => response);
  }

  json<T>(request: KubeRequest): Promise<T> {
    return this.#withRetries(request, async (response) => parse<T>(await response.text(), request));
  }

  /** For answers that are not JSON, such as a Pod's log. */
  text(request: KubeRequest): Promise<string> {
    return this.#withRetries(request, (response) => response.text());
  }

  /** Retries when the server asks for it (API Priority and Fairness, a restart), and before a refusal counts. */
  async #withRetries<T>(request: KubeRequest, read: (response: Response) => Promise<T>): Promise<T> {
    const { clock, contact } = this.options;
    for (let attempt = 1; ; attempt++) {
      try {
        const answer = await this.#withCredentials(request, read);
        // RBAC may allow an optional request by resourceNames, so its success does not end a denial for other objects of that kind.
        if (!request.mayLackPermission) contact?.allowed(request);
        return answer;
      } catch (error) {
        if (!(error instanceof KubeError) || (request.mayLackPermission && error.isMissingRight)) throw error;
        const pauseMs = this.#pauseMs(request, error, attempt);
        if (pauseMs === undefined) {
          if (error.isMissingRight)
            contact?.denied(request, error, () => this.text({ ...request, signal: undefined }));
          // The API server checks rights first, so any other answer means that the right exists.
          else if (error.code < 500 && error.code !== 401 && error.code !== 429) contact?.allowed(request);
          throw error;
        }
        const signal = request.signal ?? new AbortController().signal;
        await sleep(clock, pauseMs, signal);
        if (signal.aborted) throw error;
      }
    }
  }

  /** Undefined: the answer is final. */
  #pauseMs(request: KubeRequest, error: KubeError, attempt: number): number | undefined {
    const { contact } = this.options;
    if (error.isMissingRight)
      return contact && !contact.isDenied(request) ? refusalPausesMs[attempt - 1] : undefined;
    const isPostponed = (error.code === 429 || error.code >= 500) && error.retryAfterMs !== undefined;
    return isPostponed && attempt < attemptsMax ? Math.min(error.retryAfterMs, retryAfterMaxMs) : undefined;
  }

  /** A login may wait for a person, so it comes before the time limit. After a 401, new credentials get one more attempt. */
  async #withCredentials<T>(request: KubeRequest, read: (response: Response) => Promise<T>): Promise<T> {
    const access = await this.#access(request);
    try {
      return await this.#exchange(request, access, read);
    } catch (error) {
      if (!hasCode(error, 401) || !access.discard?.()) throw error;
      return await this.#exchange(request, await this.#access(request), read);
    }
  }

  async #access({ verb, resource }: KubeRequest): Promise<Access> {
    const { credentials, observe } = this.options;
    try {
      return await credentials.access();
    } catch (error) {
      observe?.(verb, resource, "error", 0);
      throw unreachable(credentials.server, error);
    }
  }

  async #exchange<T>(
    request: KubeRequest,
    access: Access,
    read: (response: Response) => Promise<T>,
  ): Promise<T> {
    const { credentials, fetch, clock, observe, contact } = this.options;
    const startedAt = performance.now();
    const timeout = new AbortController();
    const cancel = clock.after(request.timeoutMs, () => timeout.abort());
    const signal = request.signal ? AbortSignal.any([timeout.signal, request.signal]) : timeout.signal;
    let code = "error";
    try {
      const init = this.#init(request, access, signal);
      request.mayGo?.();
      const response = await fetch(`${credentials.server}${request.path}`, init);
      // "Bad gateway" comes from a proxy, not from the API server.
      if (response.status < 500) contact?.answered();
      if (!response.ok) throw await toKubeError(response);
      const answer = await read(response);
      code = String(response.status);
      return answer;
    } catch (error) {
      if (error instanceof KubeError) code = String(error.code);
      if (error instanceof KubeError || request.signal?.aborted) throw error;
      if (!timeout.signal.aborted) throw unreachable(credentials.server, error);
      const message = `The API server ${credentials.server} did not answer within ${request.timeoutMs / 1000} s`;
      throw new Error(message, { cause: error });
    } finally {
      cancel();
      observe?.(request.verb, request.resource, code, (performance.now() - startedAt) / 1000);
    }
  }

  #init(request: KubeRequest, access: Access, signal: AbortSignal): HttpRequest {
    const { verb, body, contentType = "application/json" } = request;
    const { credentials, userAgent } = this.options;
    const headers = {
      Accept: "application/json",
      // The API server compresses only answers above 128 kB.
      "Accept-Encoding": verb === "WATCH" ? "identity" : "gzip",
      "User-Agent": userAgent,
      ...(body !== undefined && { "Content-Type": contentType }),
      ...access.headers,
    };
    return {
      method: methods[verb] ?? verb,
      headers,
      body,
      signal,
      tls: access.tls,
      proxy: credentials.proxy,
    };
  }
}

/** A 200 from another server, such as a captive portal, does not count as an answer. */
function parse<T>(body: string, { verb, resource }: KubeRequest): T {
  try {
    return JSON.parse(body) as T;
  } catch (cause) {
    throw new Error(`the answer to ${verb} ${resource} is not JSON: "${body.slice(0, 120)}"`, {
      cause,
    });
  }
}

/** Bun's message suggests a typo in the URL; ours has the server and the cause. */
function unreachable(server: string, cause: unknown): Error {
  const code = cause instanceof Error && "code" in cause ? cause.code : undefined;
  const why = typeof code === "string" ? code : errorMessage(cause);
  return new Error(`Cannot reach the API server ${server}: ${why}`, { cause });
}

async function toKubeError(response: Response): Promise<KubeError> {
  const text = await response.text().catch(() => "");
  const retryAfter = Number(response.headers.get("Retry-After") ?? Number.NaN);
  const retryAfterMs = Number.isFinite(retryAfter) && retryAfter >= 0 ? retryAfter * 1000 : undefined;
  let status: V1Status | undefined;
  try {
    status = JSON.parse(text) as V1Status;
  } catch {
    // The answer comes from a proxy or load balancer, not from the API server: its text is the message.
  }
  const reason = typeof status?.reason === "string" ? status.reason : "";
  const message = typeof status?.message === "string" ? status.message : text.slice(0, 300).trim();
  return new KubeError(
    response.status,
    reason,
    message || `HTTP ${response.status} ${response.statusText}`.trim(),
    retryAfterMs,
  );
}
