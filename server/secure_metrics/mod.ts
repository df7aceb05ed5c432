/**
 * `/metrics` over HTTPS for accounts that may read it. Separate from the console, which speakers do not load.
 *
 * ```ts
 * const settings = { port: 9120, policy: tlsPolicy() };
 * const served = await serveSecureMetrics(settings, { hostname: "::", metrics, access, selfSigned, log });
 * ```
 */
export {
  type SecureMetricsSettings,
  serveSecureMetrics,
} from "./secure_metrics.ts";
