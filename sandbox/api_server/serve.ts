import type { ApiServer } from "./api.ts";
import type { ServingCertificate } from "./certificates.ts";
import type { MessageSocket, SocketHandler, Upgrade } from "./streams/mod.ts";

export interface ServeOptions {
  readonly hostname: string;
  /** 0 takes any free port. */
  readonly port: number;
  /** Also listens here, with the same certificate. */
  readonly unixSocket?: string;
  readonly certificate: ServingCertificate;
}

export interface ServingApiServer {
  /** `https://host:port`, without a final slash. */
  readonly url: string;
  readonly port: number;
  /** Closes every listener and connection, including open watches. */
  stop(): Promise<void>;
}

/** Serves the API on HTTPS, over TCP and, if `unixSocket` is set, over a Unix socket. */
export function serveApiServer(api: ApiServer, options: ServeOptions): ServingApiServer {
  const { hostname, port, unixSocket, certificate } = options;
  const tls = { cert: certificate.certPem, key: certificate.keyPem };
  const common = {
    tls,
    development: false as const,
    websocket,
    error: () => new Response("internal error", { status: 500 }),
  };
  const fetch = async (request: Request, server: Bun.Server<WebSocketData>) => {
    // An idle watch sends nothing for a minute, which is longer than Bun's idle timeout.
    server.timeout(request, 0);
    const upgrade = upgradeOf(server, request);
    const response = await api.fetch(request, upgrade.take);
    return upgrade.isTaken ? undefined : response;
  };
  // Explicit, because outside development Bun would share the port with other servers.
  const tcp = Bun.serve({ ...common, hostname, port, fetch, reusePort: false });
  const listeners: { stop(closeActive: boolean): Promise<void> }[] = [tcp];
  try {
    if (unixSocket !== undefined) {
      // On a Unix socket Bun uses idleTimeout, which its types do not have, and not server.timeout().
      const patience: object = { idleTimeout: 0 };
      listeners.push(Bun.serve({ ...common, unix: unixSocket, fetch, ...patience }));
    }
  } catch (error) {
    void tcp.stop(true);
    throw error;
  }
  const host = hostname.includes(":") ? `[${hostname}]` : hostname;
  return {
    url: `https://${host}:${tcp.port}`,
    port: tcp.port ?? port,
    async stop() {
      await Promise.all(listeners.map((listener) => listener.stop(true)));
    },
  };
}

/** Data of a WebSocket. */
export interface WebSocketData {
  readonly handler: SocketHandler;
  /** Senders that wait for the client. */
  readonly waiting: Set<() => void>;
}

/** spdystream writes 32 KiB at a time to a tunnel, and kubectl sends its input in the same size. */
const messageBytesMax = 1024 * 1024;

const pollMs = 20;

/** Passes each event to the connection's handler; senders wait while the client reads slowly. */
export const websocket: Bun.WebSocketHandler<WebSocketData> = {
  maxPayloadLength: messageBytesMax,
  // A forwarded port can be idle for any time.
  idleTimeout: 0,
  perMessageDeflate: false,
  open(socket) {
    socket.data.handler.open(messageSocket(socket));
  },
  message(socket, message) {
    socket.data.handler.message(typeof message === "string" ? Buffer.from(message) : message);
  },
  drain({ data }) {
    release(data);
  },
  close({ data }) {
    release(data);
    data.handler.closed();
  },
};

export function upgradeOf(
  server: Bun.Server<WebSocketData>,
  request: Request,
): { take: Upgrade; readonly isTaken: boolean } {
  let isTaken = false;
  return {
    take(protocol, handler) {
      const data = { handler, waiting: new Set<() => void>() };
      isTaken = server.upgrade(request, { data, headers: { "Sec-WebSocket-Protocol": protocol } });
      return isTaken;
    },
    get isTaken() {
      return isTaken;
    },
  };
}

function messageSocket(socket: Bun.ServerWebSocket<WebSocketData>): MessageSocket {
  return {
    async send(bytes) {
      // -1: it is queued, and the queue is more than the client accepts now; 0: the client has disconnected.
      if (socket.sendBinary(bytes) !== -1) return;
      // Bun 1.4.5 does not report every queue that it has emptied, so this also polls.
      while (socket.readyState === WebSocket.OPEN && socket.getBufferedAmount() > 0) await room(socket.data);
    },
    close: (code, reason) => socket.close(code, reason),
  };
}

function room({ waiting }: WebSocketData): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const timer = setTimeout(resolve, pollMs);
  waiting.add(resolve);
  return promise.finally(() => {
    clearTimeout(timer);
    waiting.delete(resolve);
  });
}

function release({ waiting }: WebSocketData): void {
  const all = [...waiting];
  waiting.clear();
  for (const resolve of all) resolve();
}
