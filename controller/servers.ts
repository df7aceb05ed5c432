import { selfSignedSource } from "#k8s/certificates/mod.ts";
import { type Connection, PathAccess } from "#k8s/mod.ts";
import { createControllerServer, registryMetrics, serveConsole } from "#server/controller/mod.ts";
import type { AdmissionPort } from "#server/ports.ts";
import { serveSecureMetrics } from "#server/secure_metrics/mod.ts";
import type { ApiWatch } from "./api_watch.ts";
import { sharedSessionKey } from "./console/session_key.ts";
import type { Context } from "./context.ts";
import type { DeadPodMarks } from "./dead_pod_marks.ts";
import { HistoryRecorder, openHistory } from "./history/mod.ts";
import type { IncidentKeeper } from "./incidents/mod.ts";
import type { Leadership } from "./leader/leadership.ts";
import type { ControllerMetrics } from "./metrics.ts";
import type { ControllerOptions } from "./options.ts";
import type { Shadow } from "./shadow/mod.ts";
import type { SpeakerPolls } from "./speaker_polls.ts";
import { Admission } from "./webhooks/admission.ts";
import type { WebhookServerOptions } from "./webhooks/mod.ts";
import { WebhookServer } from "./webhooks/mod.ts";

/** Everything of a running controller that its servers show or use. */
export interface ServerContext extends Context {
  readonly options: ControllerOptions;
  readonly connection: Connection;
  readonly leadership: Leadership;
  readonly metrics: ControllerMetrics;
  readonly apiWatch: ApiWatch;
  /** One of these reads the speakers' states. */
  readonly polls: SpeakerPolls | undefined;
  readonly shadow: Shadow | undefined;
  readonly incidents: IncidentKeeper;
  readonly marks?: DeadPodMarks;
}

/** The Secret that the controller's Role allows. */
const secretNameDefault = "metallb-webhook-cert";

export interface Servers {
  readonly port: number;
  readonly secureMetricsPort: number | undefined;
  waitingFor(): string[];
  stop(): Promise<void>;
}

/** Everything that listens: the console with JSON API and /metrics, /metrics over HTTPS, and webhooks. */
export async function openServers(context: ServerContext): Promise<Servers> {
  const { options, connection, loop, metrics, shadow, log, clock } = context;
  const history = new HistoryRecorder(context, openHistory(options.historyFile, log));
  const webhooks = options.webhooks && !shadow ? openWebhooks(context, options.webhooks, history) : undefined;
  const waitingFor = () => [
    ...(loop.state.configuration ? [] : ["the configuration is not listed yet"]),
    ...(webhooks?.isSettled === false ? ["the webhooks are not served yet"] : []),
  ];
  const secretName = options.webhooks?.secretName || secretNameDefault;
  const sessionKey = sharedSessionKey(context, { secretName, isReadOnly: shadow !== undefined });
  const apps = createControllerServer({
    waitingFor,
    metrics: options.isPlainMetricsOff ? undefined : registryMetrics(metrics.registry),
    fault: log.error,
    async openConsole() {
      const [{ createConsole }, { consoleOptions }] = await Promise.all([
        import("#server/mod.ts"),
        import("./console/mod.ts"),
      ]);
      return createConsole({ ...consoleOptions(context, history), sessionKey });
    },
  });
  const place = { hostname: options.hostname, port: options.port, unixSocket: options.unixSocket };
  const callbacks = { log, shown: metrics.certificate("console") };
  const served = await serveConsole(apps.everything, place, options.consoleTls, callbacks);
  const consolePlace = { hostname: options.hostname, port: options.consolePort };
  const consoleOnly = await serveConsole(apps.consoleOnly, consolePlace, options.consoleTls, callbacks);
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
    waitingFor,
    async stop() {
      await Promise.all([served.stop(), consoleOnly.stop(), secureMetrics?.stop()]);
    },
  };
}

function openWebhooks(
  context: ServerContext,
  options: WebhookServerOptions,
  history: HistoryRecorder,
): WebhookServer {
  const { loop, leadership, metrics, namespace, clock } = context;
  const admission = new Admission(loop.state, namespace, clock);
  const review: AdmissionPort["review"] = (request) => {
    const { kind, name, username, isDryRun } = request;
    // Only the webhook learns who changes an object.
    if (username !== undefined && !isDryRun) history.edits.recordWriter(kind, name, username, "webhook");
    return admission.review(request);
  };
  return new WebhookServer(
    options,
    { ...context, client: leadership.client },
    {
      leadership,
      admission: { review },
      shown: metrics.certificate("webhooks"),
    },
  );
}
