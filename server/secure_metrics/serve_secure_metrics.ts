import type { Served } from "../serve.ts";
import {
  type CertificateSource,
  certificateFolder,
  type ServeTlsOptions,
  serveTls,
  type TlsPolicy,
} from "../tls/mod.ts";
import { createSecureMetrics, type SecureMetricsOptions } from "./secure_metrics.ts";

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
  { hostname, log, shown, selfSigned, ...options }: ServeSecureMetricsOptions,
): Promise<Served | undefined> {
  if (!settings) return undefined;
  const { certificateDirectory, ...listening } = settings;
  const app = createSecureMetrics(options);
  return await serveTls({
    ...listening,
    hostname,
    log,
    shown,
    what: "metrics over HTTPS",
    certificate: certificateDirectory === undefined ? selfSigned : certificateFolder(certificateDirectory),
    requestBytesMax,
    app,
  });
}
