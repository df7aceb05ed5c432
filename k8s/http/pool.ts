import { Connection, type ConnectionOwner, type Target } from "./connection.ts";
import type { HttpAnswer, HttpRequest } from "./types.ts";

/** With one of these, `fetch` decides by NO_PROXY whether a request takes the proxy. */
const proxyVariables = ["HTTPS_PROXY", "HTTP_PROXY", "ALL_PROXY"].flatMap((name) => [
  name,
  name.toLowerCase(),
]);

export interface PoolOptions {
  /** Further requests go to `fetch`, which sends 256 at a time and queues the others. Default: 128. */
  readonly connectionsMax?: number;
  readonly env?: Readonly<Record<string, string | undefined>>;
}

/** Sends each request on an idle connection or a new one. What it cannot do itself is left to `fetch`. */
export class ConnectionPool {
  readonly #hasProxy: boolean;
  readonly #connectionsMax: number;
  #connections = 0;
  /** The last one is used first, so that the others expire after a burst. */
  #idle: Connection[] = [];
  readonly #owner: ConnectionOwner = {
    idle: (connection) => this.#idle.push(connection),
    closed: (connection) => {
      this.#idle = this.#idle.filter((each) => each !== connection);
    },
    released: () => this.#connections--,
  };

  constructor({ connectionsMax = 128, env = process.env }: PoolOptions = {}) {
    this.#connectionsMax = connectionsMax;
    this.#hasProxy = proxyVariables.some((name) => env[name]);
  }

  async fetch(text: string, request: HttpRequest): Promise<HttpAnswer> {
    const { method, signal } = request;
    const url = new URL(text);
    const isHttp = url.protocol === "https:" || url.protocol === "http:";
    if (this.#hasProxy || request.proxy || url.username || !isHttp) return byFetch(text, request);
    signal.throwIfAborted();
    const bytes = encode(url, request);
    const target = targetOf(url, request);
    const idle = this.#takeIdle(target);
    if (!idle && this.#connections >= this.#connectionsMax) return byFetch(text, request);
    try {
      return await (idle ?? this.#connect(target)).send(bytes, signal);
    } catch (error) {
      // Whatever broke this connection has most likely broken the others.
      for (const other of this.#idle) if (Bun.deepEquals(other.target, target)) other.close();
      if (signal.aborted) throw error;
      // Nothing was sent. Bun reports every failure to connect as a refusal; `fetch` names the real cause.
      if ((error as NodeJS.ErrnoException).syscall === "connect") return byFetch(text, request);
      // RFC 9112 §9.3.1: the server may have closed it just then. A write may have taken effect.
      if (idle && method === "GET") return this.fetch(text, request);
      throw error;
    }
  }

  #takeIdle(target: Target): Connection | undefined {
    const at = this.#idle.findLastIndex((connection) => Bun.deepEquals(connection.target, target));
    return at < 0 ? undefined : this.#idle.splice(at, 1)[0];
  }

  #connect(target: Target): Connection {
    this.#connections++;
    return new Connection(target, this.#owner);
  }
}

/** Bun's own limit (360 s of silence) would end a quiet watch. */
function byFetch(url: string, request: HttpRequest): Promise<HttpAnswer> {
  const init = { ...request, redirect: "error", timeout: false } as const;
  return fetch(url, init);
}

function targetOf({ protocol, hostname, port }: URL, { tls = {} }: HttpRequest): Target {
  const isTls = protocol === "https:";
  return {
    hostname: hostname.startsWith("[") ? hostname.slice(1, -1) : hostname,
    port: port === "" ? (isTls ? 443 : 80) : Number(port),
    tls: isTls ? tls : undefined,
  };
}

/** RFC 9110 §5.1 and §5.5. A token may come from a console's user, and a line end in it would start another header. */
const headerName = /^[\w!#$%&'*+.^`|~-]+$/;
const headerValue = /^[\t -~\u0080-\uffff]*$/;

function encode({ host, pathname, search }: URL, { method, headers, body }: HttpRequest): Buffer {
  let text = `${method} ${pathname}${search} HTTP/1.1\r\nHost: ${host}\r\n`;
  for (const name in headers) {
    const value = (headers[name] as string).trim();
    if (!headerName.test(name) || !headerValue.test(value))
      throw new Error(`the header ${JSON.stringify(name)} has a character that HTTP does not allow`);
    text += `${name}: ${value}\r\n`;
  }
  if (body !== undefined) text += `Content-Length: ${Buffer.byteLength(body)}\r\n`;
  return Buffer.from(`${text}\r\n${body ?? ""}`);
}
