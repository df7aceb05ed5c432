import { lstat, unlink } from "node:fs/promises";
import type { Context, Hono } from "hono";

export interface ServeOptions {
  hostname: string;
  /** 0 picks a free port, see {@link Served.port}; undefined: no TCP. */
  port: number | undefined;
  /** Also listens on this Unix socket, which other network namespaces can reach. An old socket is replaced. */
  unixSocket?: string;
  /** Larger requests get an empty 413. Default: {@link requestBytesMax}. */
  requestBytesMax?: number;
}

export interface Served {
  /** 0 without TCP. */
  readonly port: number;
  /** Closes the listeners and every open connection, streams included. */
  stop(): Promise<void>;
}

/** Idle connections are closed after this long, except those with {@link keepOpen}. */
export const idleTimeoutSeconds = 30;

/** Largest request body without a login: a login form. */
export const requestBytesMax = 64 * 1024;

/** Serves the app over TCP, a Unix socket, or both. */
export async function serve(app: Hono, options: ServeOptions): Promise<Served> {
  const common = {
    maxRequestBodySize: options.requestBytesMax ?? requestBytesMax,
    fetch: (request: Request, server: unknown) => app.fetch(request, { server, received: request }),
  };
  const { hostname, port } = options;
  const tcp =
    port === undefined
      ? undefined
      : Bun.serve({
          ...common,
          hostname,
          port,
          // Bun's default outside development is true, so a second process could listen on the same port.
          reusePort: false,
          idleTimeout: idleTimeoutSeconds,
        });
  const servers = tcp ? [tcp] : [];
  if (options.unixSocket !== undefined) {
    await removeSocket(options.unixSocket);
    // Bun's `timeout()` has no effect on a Unix socket (1.4.5). idleTimeout has, but is missing in the types.
    const noTimeout: object = { idleTimeout: 0 };
    servers.push(Bun.serve({ ...common, unix: options.unixSocket, ...noTimeout }));
  }
  return {
    port: tcp?.port ?? 0,
    async stop() {
      await Promise.all(servers.map((server) => server.stop(true)));
      if (options.unixSocket !== undefined) await removeSocket(options.unixSocket);
    },
  };
}

export async function removeSocket(path: string): Promise<void> {
  const status = await lstat(path).catch(() => undefined);
  if (status?.isSocket()) await unlink(path);
}

/**
 * {@link serve} passes Bun's server in `c.env`, `app.request()` does not. Bun knows a connection by the request that it
 * received; middleware may have replaced that one.
 */
function connectionOf(c: Context): { server?: Bun.Server<undefined>; received: Request } {
  return { received: c.req.raw, ...(c.env as object | undefined) };
}

/** Exempts a stream or a long poll from Bun's idle timeout. */
export function keepOpen(c: Context): void {
  const { server, received } = connectionOf(c);
  server?.timeout(received, 0);
}

/** The client's address, for rate limits; `local` for a Unix socket. */
export function remoteAddress(c: Context): string {
  const { server, received } = connectionOf(c);
  const address = server?.requestIP(received)?.address ?? "local";
  // A listener on `::` sees IPv4 clients as IPv4-mapped addresses (RFC 4291 §2.5.5.2).
  return address.replace(/^::ffff:(?=\d+\.)/, "");
}
