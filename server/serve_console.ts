import type { Hono } from "hono";
import { type Served, type ServeOptions, serve } from "./serve.ts";
import { certificateFolder, type ServeTlsOptions, serveTls, type TlsPolicy } from "./tls/mod.ts";

/** The console has lower limits of its own, and answers with a page that names them. */
const requestBytesMax = 64 * 2 ** 20;

/** Settings of a console over HTTPS. */
export interface ConsoleTls {
  /** Folder with tls.crt and tls.key; it is read again after changes. */
  certificateDirectory: string;
  policy: TlsPolicy;
}

/** Serves the console, over TLS if there is a certificate; the Unix socket is then not used. */
export function serveConsole(
  app: Hono,
  options: ServeOptions,
  tls: ConsoleTls | undefined,
  callbacks: Pick<ServeTlsOptions, "log" | "shown">,
): Promise<Served> {
  const listening = { ...options, requestBytesMax };
  if (!tls || options.port === undefined) return serve(app, listening);
  const { unixSocket: _, ...tcp } = listening;
  const certificate = certificateFolder(tls.certificateDirectory);
  return serveTls({ ...tcp, ...tls, ...callbacks, what: "the console over HTTPS", app, certificate });
}
