import type { Hono } from "hono";
import type { Served } from "../serve.ts";
import { type ServingCertificate, TlsListener, type TlsListenerOptions } from "./tls_listener.ts";

/** Returns the current certificate; called repeatedly. Rejects while there is none. */
export type CertificateSource = () => Promise<ServingCertificate>;

export interface ServeTlsOptions extends Omit<TlsListenerOptions, "unixSocket" | "fetch"> {
  app: Hono;
  /** Name for the log: "metrics over HTTPS". */
  what: string;
  certificate: CertificateSource;
  log: Record<"info" | "warn", (message: string, fields?: Readonly<Record<string, unknown>>) => void>;
  /** Called with each new certificate, as PEM. */
  shown?: (certPem: string) => void;
  /** How often the certificate is checked for changes. */
  checkMs?: number;
}

/** As in controller-runtime's certificate watcher. */
const checkStandardMs = 10_000;

/**
 * Serves over TLS and replaces the certificate when it changes. Problems, such as no certificate yet or a port in use,
 * are logged once and retried: announcements must continue without metrics and console.
 */
export async function serveTls(options: ServeTlsOptions): Promise<Served> {
  const { what, certificate, log, checkMs = checkStandardMs } = options;
  const fetch = (request: Request, server: unknown) =>
    options.app.fetch(request, { server, received: request });
  const listener = new TlsListener({ ...options, fetch });
  let shown: ServingCertificate | undefined;
  let trouble: string | undefined;
  let isChecking = false;
  let isStopped = false;

  async function check(): Promise<void> {
    if (isChecking || isStopped) return;
    isChecking = true;
    try {
      const now = await certificate();
      if (!isStopped && (now.certPem !== shown?.certPem || now.keyPem !== shown.keyPem)) {
        await listener.show(now);
        if (isStopped) return await listener.stop();
        log.info(shown ? `serving ${what} with a new certificate` : `serving ${what}`, {
          port: listener.port,
        });
        shown = now;
        options.shown?.(now.certPem);
      }
      trouble = undefined;
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      if (message !== trouble) {
        const state = shown ? `the certificate of ${what} stays the old one` : `not serving ${what} yet`;
        log.warn(`${state}; trying again`, { error });
      }
      trouble = message;
    } finally {
      isChecking = false;
    }
  }

  await check();
  const timer = setInterval(check, checkMs);
  return {
    get port() {
      return listener.port;
    },
    async stop() {
      isStopped = true;
      clearInterval(timer);
      await listener.stop();
    },
  };
}
