/** Opens the controller's listening ports. */

import { servicePlaces } from "#core/report/mod.ts";
import { selfSignedSource } from "#k8s/certificates/mod.ts";
import { PathAccess } from "#k8s/mod.ts";
import { createControllerServer, registryMetrics, serveConsole } from "#server/controller/mod.ts";
import type { AdmissionPort } from "#server/ports.ts";
import { serveSecureMetrics } from "#server/secure_metrics/mod.ts";
import { sharedLogins } from "./console/shared_logins.ts";
import type { Context } from "./context.ts";
import type { ControllerContext } from "./features/mod.ts";
import { editWarnings, reviewValues } from "./helm_values/mod.ts";
import { Admission } from "./webhooks/admission.ts";
import { WebhookServer } from "./webhooks/mod.ts";

/** The Secret that the controller's Role allows. */
const secretNameDefault = "metallb-webhook-cert";

export interface Servers {
  readonly port: number;
  readonly secureMetricsPort: number | undefined;
  waitingFor(): string[];
  stop(): Promise<void>;
}

/** Opens the console with its JSON API and /metrics, and /metrics over HTTPS. Stopping the result also stops the webhooks. */
export async function openServers(context: ControllerContext): Promise<Servers> {
  const { options, connection, loop, metrics, webhooks, log, clock } = context;
  const waitingFor = () => [
    ...(loop.state.configuration ? [] : ["the configuration is not listed yet"]),
    ...(webhooks?.isSettled === false ? ["the webhooks are not served yet"] : []),
  ];
  const secretName = options.webhooks?.secretName || secretNameDefault;
  // With `--shadow`, the controller may not read Secrets and writes nothing.
  const logins = options.isShadow ? {} : sharedLogins(context, secretName);
  const apps = createControllerServer({
    waitingFor,
    metrics: options.isPlainMetricsOff
      ? undefined
      : { ...registryMetrics(metrics.registry), servicePlaces: () => servicePlaces(loop.state) },
    fault: log.error,
    async openConsole() {
      const [{ createConsole }, { consoleOptions }] = await Promise.all([
        import("#server/mod.ts"),
        import("./console/mod.ts"),
      ]);
      return createConsole({ ...consoleOptions(context), ...logins });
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
  return {
    port: served.port,
    secureMetricsPort: secureMetrics?.port,
    waitingFor,
    async stop() {
      await Promise.all([served.stop(), consoleOnly.stop(), secureMetrics?.stop(), webhooks?.stop()]);
    },
  };
}

/** Returns undefined if this controller serves no webhooks. The server listens once its feature has got a certificate. */
export function createWebhookServer(
  context: Context & Pick<ControllerContext, "options" | "metrics" | "features">,
): WebhookServer | undefined {
  const { options, loop, metrics, features, namespace, clock, log } = context;
  if (!options.webhooks || options.isShadow) return undefined;
  const admission = new Admission(loop.state, namespace, clock, (warn) =>
    features.call("admission-warnings", warn),
  );
  const review: AdmissionPort["review"] = (request) => {
    const { kind, name, username, isDryRun } = request;
    // Only the webhook learns who changes an object.
    if (username !== undefined && !isDryRun)
      features.call("history", ({ edits }) => edits.recordWriter(kind, name, username, "webhook"));
    const result = admission.review(request);
    const undone = options.appliesHelmValues ? editWarnings(request) : [];
    if (!result || undone.length === 0) return result;
    // The Services of a deleted pool keep their addresses until it is back.
    return { ...result, warnings: request.object ? [...undone, ...result.warnings] : undone };
  };
  return new WebhookServer(options.webhooks, log, {
    admission: { review, reviewValues: (data) => reviewValues(loop.state, clock, data) },
    shown: metrics.certificate("webhooks"),
  });
}
