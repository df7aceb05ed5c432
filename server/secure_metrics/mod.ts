/**
 * `/metrics` over HTTPS for accounts that may read it. Separate from the console, which speakers do not load.
 *
 * ```ts
 * const settings = { port: 9120, policy: tlsPolicy() };
 * const served = await serveSecureMetrics(settings, { hostname: "::", metrics, access, selfSigned, log });
 * ```
 */
export { createSecureMetrics, type SecureMetricsOptions } from "./secure_metrics.ts";
export {
  type SecureMetricsSettings,
  type ServeSecureMetricsOptions,
  serveSecureMetrics,
} from "./serve_secure_metrics.ts";
