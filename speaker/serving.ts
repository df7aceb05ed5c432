import { selfSignedSource } from "#k8s/certificates/mod.ts";
import { PathAccess } from "#k8s/mod.ts";
import { serveSecureMetrics } from "#server/secure_metrics/mod.ts";
import type { SpeakerServerOptions } from "#server/speaker/mod.ts";
import { createSpeakerServer, registryMetrics, serve } from "#server/speaker/mod.ts";
import { speakerAuth } from "./access.ts";
import type { Connection } from "./connection.ts";

interface Endpoints extends Omit<SpeakerServerOptions, "version" | "waitForChange" | "auth" | "metrics"> {
  /** Updates the figures that take time to read. */
  beforeScrape(): Promise<void>;
}

/** Starts the speaker's HTTP servers, which serve its state, metrics and health checks. */
export async function serveSpeaker(
  { options, client, namespace, metrics, version, log, clock }: Connection,
  { beforeScrape, ...endpoints }: Endpoints,
): Promise<{ port: number; stop(): Promise<void> }> {
  const { contentType, render } = registryMetrics(metrics.registry);
  const scraped = { contentType, render: (accept: string) => beforeScrape().then(() => render(accept)) };
  const app = createSpeakerServer({
    ...endpoints,
    version: () => version.number,
    waitForChange: (...request) => version.wait(...request),
    auth: speakerAuth(client, namespace),
    metrics: options.isPlainMetricsOff ? undefined : scraped,
  });
  const served = await serve(app, {
    hostname: options.host,
    port: options.port,
    unixSocket: options.unixSocket,
  });
  const secureMetrics = await serveSecureMetrics(options.secureMetrics, {
    hostname: options.host,
    metrics: scraped,
    access: new PathAccess(client, log),
    selfSigned: selfSignedSource("metallb-speaker", clock),
    shown: metrics.certificate("metrics"),
    log,
  });
  return {
    port: served.port,
    async stop() {
      await Promise.all([served.stop(), secureMetrics?.stop()]);
    },
  };
}
