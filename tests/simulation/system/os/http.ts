/** `fetch` and `Bun.serve` on the simulated TCP. Messages travel as objects, one request per connection. */
import { gunzipSync } from "node:zlib";
import { listen, socketError, TcpSocket } from "./tcp.ts";

export interface HttpRequest {
  readonly url: string;
  readonly method: string;
  readonly headers: HeadersInit;
  readonly body: string | null;
}

interface HttpResponse {
  readonly status: number;
  readonly headers: Headers;
  /** Undefined: chunks follow, and an empty one ends the body. */
  readonly body?: string;
}

export type HttpSocket = TcpSocket<HttpRequest | HttpResponse | Uint8Array>;

export function fetch(url: string, init: RequestInit = {}): Promise<Response> {
  const { method = "GET", headers = {}, body = null, signal } = init;
  if (signal?.aborted) return Promise.reject(signal.reason);
  const { promise, resolve, reject } = Promise.withResolvers<Response>();
  const { hostname, port } = new URL(url);
  globalThis.traceWork?.(url.includes("/api/v1/state") ? "polls" : "requests");
  const socket: HttpSocket = TcpSocket.connect(hostname, Number(port));
  let stream: ReadableStreamDefaultController<Uint8Array> | undefined;
  const close = () => {
    signal?.removeEventListener("abort", abort);
    socket.close();
  };
  const fail = (error: unknown) => {
    close();
    if (stream) stream.error(error);
    else reject(error);
  };
  const abort = () => fail(signal?.reason);
  const start = (controller: typeof stream) => {
    stream = controller;
  };
  signal?.addEventListener("abort", abort);
  socket.onEnd = (error) => fail(error ?? socketError("ECONNRESET"));
  socket.onData = (data) => {
    if (data instanceof Uint8Array) {
      if (data.length > 0) return stream?.enqueue(data);
      stream?.close();
      return close();
    }
    const { body, ...head } = data as HttpResponse;
    resolve(
      new Response(body === undefined ? new ReadableStream({ start, cancel: close }) : body || null, head),
    );
    if (body !== undefined) close();
  };
  socket.write({ url, method, headers, body: body as string | null });
  return promise;
}

/** In place of `k8s/http.ts`. */
export class ConnectionPool {
  readonly fetch = fetch;
}

export function listenHttp(
  port: number,
  handle: (request: HttpRequest, socket: HttpSocket) => Promise<void>,
) {
  return listen(port, (socket: HttpSocket) => {
    socket.onData = (request) => void handle(request as HttpRequest, socket);
  });
}

/** The API server compresses a long list, and a real `fetch` unpacks it. */
export async function respond(socket: HttpSocket, response: Response): Promise<void> {
  const { status, headers } = response;
  const isCompressed = headers.get("Content-Encoding") === "gzip";
  const body = isCompressed ? gunzipSync(await response.bytes()).toString() : await response.text();
  socket.write({ status, headers, body });
  socket.close();
}

interface ServeOptions {
  readonly port: number;
  fetch(request: Request, server: object): Response | Promise<Response>;
}

export function serve(options: ServeOptions): { port: number; stop(): Promise<void> } {
  const listener = listenHttp(options.port, async ({ url, ...init }, socket) => {
    const gone = new AbortController();
    socket.onEnd = () => gone.abort();
    const server = { timeout() {}, requestIP: () => ({ address: socket.remote?.address }) };
    await respond(socket, await options.fetch(new Request(url, { ...init, signal: gone.signal }), server));
  });
  return { port: options.port, stop: async () => listener.close() };
}
