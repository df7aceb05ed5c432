import type { ReportTables, SpeakerState } from "#core/cluster/mod.ts";
import { selfSignedSource } from "#k8s/certificates/mod.ts";
import { PathAccess, TokenReviewer } from "#k8s/mod.ts";
import { serveSecureMetrics } from "#server/secure_metrics/mod.ts";
import { createSpeakerServer, registryMetrics, serve } from "#server/speaker/mod.ts";
import type { Connection } from "./connection.ts";
import type { Prober } from "./layer2/mod.ts";

/** What the endpoints answer with. */
interface Endpoints {
  state(): SpeakerState;
  readonly tables: ReportTables;
  /** Undefined if announcements are only recorded. */
  readonly prober: Prober | undefined;
  /** The address that a Pod on this node calls out from. */
  sourceOf(pod: string): string | undefined;
  /** Updates the figures that take time to read. */
  beforeScrape(): Promise<void>;
  /** Missing conditions for readiness; empty when the speaker is ready. */
  waitingFor(): string[];
}

/** Serves state, metrics and health checks. */
export async function serveSpeaker(
  { options, client, namespace, metrics, version, log, clock }: Connection,
  { state, tables, prober, sourceOf, beforeScrape, waitingFor }: Endpoints,
): Promise<{ port: number; stop(): Promise<void> }> {
  const { contentType, render } = registryMetrics(metrics.registry);
  const scraped = { contentType, render: (accept: string) => beforeScrape().then(() => render(accept)) };
  const app = createSpeakerServer({
    state,
    tables,
    sourceOf,
    version: () => version.number,
    waitingFor,
    waitForChange: (...request) => version.wait(...request),
    auth: new TokenReviewer(client, { rememberMs: 60_000, ownNamespace: namespace }),
    probe: prober && ((request, signal) => prober.ask(request, signal)),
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
