import { type Context, Hono } from "hono";
import type { SteadyMs } from "#core/time/mod.ts";
import { type GuardResult, PathGuard } from "../access/path_guard.ts";
import { bearerToken } from "../access/token_check.ts";
import type { MetricsPort, PathAccessPort } from "../ports/access.ts";
import { serveMetrics } from "../routes/metrics.ts";
import { remoteAddress, type Served } from "../serve.ts";
import {
  type CertificateSource,
  certificateFolder,
  type ServeTlsOptions,
  serveTls,
  type TlsPolicy,
} from "../tls/mod.ts";

export interface SecureMetricsOptions {
  metrics: MetricsPort;
  access: PathAccessPort;
  now?: () => SteadyMs;
}

const path = "/metrics";

/**
 * `/metrics` for accounts that may `get` the nonResourceURL `/metrics`, as with kube-rbac-proxy and MetalLB since 0.16.
 * The caller adds TLS.
 */
export function createSecureMetrics({
  metrics,
  access,
  now = () => performance.now(),
}: SecureMetricsOptions): Hono {
  const app = new Hono();
  const guard = new PathGuard(access);
  app.get(path, async (c, next) => {
    const token = bearerToken(c.req.header("Authorization"));
    const result = token === undefined ? undefined : await guard.check(token, path, remoteAddress(c), now());
    return result?.code === "allowed" ? await next() : refuse(c, result);
  });
  app.get(path, serveMetrics(metrics));
  app.notFound((c) => c.text(`${c.req.method} ${c.req.path} is not served here; GET ${path} is\n`, 404));
  return app;
}

function refuse(c: Context, result: Exclude<GuardResult, { code: "allowed" }> | undefined): Response {
  if (result?.code === "forbidden") {
    const rule = `nonResourceURLs: ["${path}"], verbs: [get]`;
    return c.text(
      `${result.username} may not read ${path}: a ClusterRole with ${rule} would allow it\n`,
      403,
    );
  }
  if (result?.code === "limited") {
    c.header("Retry-After", String(Math.ceil(result.retryAfterMs / 1_000)));
    return c.text("too many invalid tokens from this address; see the Retry-After header\n", 429);
  }
  if (result?.code === "away") {
    c.header("Retry-After", "10");
    return c.text("the API server could not check the token; the log says why\n", 503);
  }
  c.header("WWW-Authenticate", "Bearer");
  const reason = result
    ? "the bearer token is not valid"
    : "a bearer token is required: Authorization: Bearer <token>";
  return c.text(`${reason}\n`, 401);
}

export interface SecureMetricsSettings {
  port: number;
  policy: TlsPolicy;
  /** Folder with tls.crt and tls.key; absent: a self-signed certificate. */
  certificateDirectory?: string;
  /** How often the certificate is checked for changes. */
  checkMs?: number;
}

export interface ServeSecureMetricsOptions
  extends SecureMetricsOptions,
    Pick<ServeTlsOptions, "hostname" | "log" | "shown"> {
  /** Used if there is no folder. */
  selfSigned: CertificateSource;
}

/** A scrape has no body. */
const requestBytesMax = 4 * 1024;

/** Serves {@link createSecureMetrics} over TLS; does nothing without settings. */
export async function serveSecureMetrics(
  settings: SecureMetricsSettings | undefined,
  { selfSigned, ...options }: ServeSecureMetricsOptions,
): Promise<Served | undefined> {
  if (!settings) return undefined;
  const { certificateDirectory, ...listening } = settings;
  const app = createSecureMetrics(options);
  return await serveTls({
    ...listening,
    ...options,
    what: "metrics over HTTPS",
    certificate: certificateDirectory === undefined ? selfSigned : certificateFolder(certificateDirectory),
    requestBytesMax,
    app,
  });
}
