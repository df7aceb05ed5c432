import { selfSignedSource } from "#k8s/certificates/mod.ts";
import { type Clock, type Connection, type ControllerCaches, type Logger, PathAccess } from "#k8s/mod.ts";
import {
  createControllerServer,
  registryMetrics,
  serveConsole,
  serveHealth,
} from "#server/controller/mod.ts";
import { serveSecureMetrics } from "#server/secure_metrics/mod.ts";
import { Admission } from "./admission.ts";
import { prepareConsole } from "./console/prepare.ts";
import { recordWriters } from "./history/mod.ts";
import type { Leadership } from "./leadership.ts";
import type { ControllerMetrics } from "./metrics.ts";
import type { Model } from "./model.ts";
import type { ControllerOptions } from "./options.ts";
import type { Shadow } from "./shadow/mod.ts";
import { WebhookServer } from "./webhooks/mod.ts";

interface Parts {
  readonly options: ControllerOptions;
  readonly connection: Connection;
  readonly caches: ControllerCaches;
  readonly model: Model;
  readonly leadership: Leadership;
  readonly metrics: ControllerMetrics;
  readonly shadow: Shadow | undefined;
  readonly log: Logger;
  readonly clock: Clock;
  /** Stops the webhooks; {@link Servers.stop} stops the others. */
  readonly signal: AbortSignal;
}

export interface Servers {
  readonly port: number;
  readonly secureMetricsPort: number | undefined;
  stop(): Promise<void>;
}

/** Everything that listens: the console with JSON API and /metrics, probes, /metrics over HTTPS, and webhooks. */
export async function openServers(parts: Parts): Promise<Servers> {
  const { options, connection, caches, model, metrics, shadow, log, clock, signal } = parts;
  const webhooks = options.webhooks && !shadow ? openWebhooks(parts, options.webhooks) : undefined;
  const waitingFor = () => [
    ...(model.configuration.config ? [] : ["the configuration is not listed yet"]),
    ...(webhooks?.isSettled === false ? ["the webhooks are not served yet"] : []),
  ];
  const consoleParts = { ...model, connection, caches, options, log, clock, signal };
  const sessionKey = prepareConsole(consoleParts);
  const app = createControllerServer({
    waitingFor,
    metrics: options.isPlainMetricsOff ? undefined : registryMetrics(metrics.registry),
    fault: log.error,
    async openConsole() {
      const [{ createConsole }, { consoleOptions }] = await Promise.all([
        import("#server/mod.ts"),
        import("./console/mod.ts"),
      ]);
      return createConsole({
        ...consoleOptions(consoleParts),
        sessionKey,
        version: options.version,
        shadow: shadow && (() => shadow.report),
        fault: log.error,
      });
    },
  });
  const place = {
    hostname: options.hostname,
    port: options.port,
    ...(options.unixSocket !== undefined && { unixSocket: options.unixSocket }),
  };
  const served = await serveConsole(app, place, options.consoleTls, {
    log,
    shown: metrics.certificate("console"),
  });
  const health = await serveHealth(options.hostname, options.healthPort ?? 0, waitingFor);
  const secureMetrics = await serveSecureMetrics(options.secureMetrics, {
    hostname: options.hostname,
    metrics: registryMetrics(metrics.registry),
    access: new PathAccess(connection.client, log),
    selfSigned: selfSignedSource("metallb-controller", clock),
    shown: metrics.certificate("metrics"),
    log,
  });
  void webhooks?.run();
  return {
    port: served.port,
    secureMetricsPort: secureMetrics?.port,
    async stop() {
      await Promise.all([served.stop(), secureMetrics?.stop(), health?.stop()]);
    },
  };
}

function openWebhooks(parts: Parts, options: NonNullable<ControllerOptions["webhooks"]>): WebhookServer {
  const { connection, caches, model, leadership, metrics, log, clock, signal } = parts;
  const { configuration, allocation, speakers } = model;
  const { namespace } = connection;
  const admission = new Admission({
    ...{ namespace, speakers },
    resources: () => configuration.resources(),
    config: () => configuration.config,
    services: caches.services,
    nodes: caches.nodes,
    namespaces: caches.namespaces,
    book: allocation.book,
  });
  return new WebhookServer(options, {
    ...{ leadership, namespace, log, clock, signal },
    admission: recordWriters(admission, model.view),
    client: leadership.client,
    shown: metrics.certificate("webhooks"),
  });
}
