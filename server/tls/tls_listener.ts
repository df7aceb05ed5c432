import { idleTimeoutSeconds, removeSocket, type ServeOptions } from "../serve.ts";
import type { TlsPolicy } from "./tls_policy.ts";

/** A certificate with its private key, both as PEM; the certificate can include its chain. */
export interface ServingCertificate {
  readonly certPem: string;
  readonly keyPem: string;
}

export interface TlsListenerOptions extends ServeOptions {
  policy: TlsPolicy;
  /** Larger bodies are refused. */
  requestBytesMax: number;
  /** `server` is Bun's server object. */
  fetch(request: Request, server: unknown): Response | Promise<Response>;
}

/**
 * An HTTPS listener whose certificate can be replaced. Bun cannot change the certificate of a listener, so a second
 * listener takes over the port (SO_REUSEPORT) and the first one stops after its last response. A connection whose
 * handshake is unfinished at that moment is reset.
 */
export class TlsListener {
  #current: Bun.Server<undefined>[] = [];
  #port: number | undefined;

  constructor(private readonly options: TlsListenerOptions) {
    this.#port = options.port;
  }

  /** The port in use, or the requested one before the first {@link show}. 0 without TCP. */
  get port(): number {
    return this.#port ?? 0;
  }

  /** Switches to this certificate. Rejects if the port is in use. */
  async show({ certPem, keyPem }: ServingCertificate): Promise<void> {
    const { hostname, unixSocket, fetch, policy, requestBytesMax } = this.options;
    const before = this.#current;
    const common = {
      tls: { cert: certPem, key: keyPem, ...policy },
      maxRequestBodySize: requestBytesMax,
      fetch,
      development: false as const,
    };
    const current: Bun.Server<undefined>[] = [];
    if (this.#port !== undefined) {
      if (before.length === 0) await requireFree(hostname, this.#port);
      const port = this.#port;
      const tcp = Bun.serve({ ...common, hostname, port, reusePort: true, idleTimeout: idleTimeoutSeconds });
      this.#port = tcp.port ?? port;
      current.push(tcp);
    }
    this.#current = current;
    if (unixSocket !== undefined) {
      await removeSocket(unixSocket);
      current.push(Bun.serve({ ...common, unix: unixSocket }));
    }
    // Not awaited, because a stream can keep the old listener open indefinitely.
    for (const each of before) void each.stop(false);
  }

  async stop(): Promise<void> {
    const { unixSocket } = this.options;
    const current = this.#current;
    this.#current = [];
    await Promise.all(current.map((each) => each.stop(true)));
    if (unixSocket !== undefined && current.length > 0) await removeSocket(unixSocket);
  }
}

/** With SO_REUSEPORT another process could share the port unnoticed, so this checks first that it is free. */
async function requireFree(hostname: string, port: number): Promise<void> {
  if (port === 0) return;
  const alone = Bun.serve({
    hostname,
    port,
    reusePort: false,
    fetch: () => new Response(null, { status: 503 }),
  });
  await alone.stop(true);
}
