/**
 * HTTPS servers: the policy of MetalLB's `--tls-*` flags, a listener whose certificate can be replaced, and certificates
 * that are read from a folder again when they change.
 *
 * ```ts
 * const policy = tlsPolicy({ minVersion: "VersionTLS12", curvePreferences: "29,23" });
 * const served = await serveTls({ hostname: "::", port: 9120, policy, certificate: folder("/certs"), fetch, log });
 * ```
 */
export { certificateFolder } from "./certificate_folder.ts";
export { type CertificateSource, type ServeTlsOptions, serveTls } from "./serve_tls.ts";
export { TlsListener } from "./tls_listener.ts";
export { type TlsPolicy, tlsPolicy } from "./tls_policy.ts";
