import { type Context, Hono } from "hono";
import { compress } from "hono/compress";
import { csrf } from "hono/csrf";
import { HTTPException } from "hono/http-exception";
import type { ShadowReport } from "#core/report/mod.ts";
import { Sessions } from "./access/sessions.ts";
import { TokenCheck } from "./access/token_check.ts";
import { type Fault, faultFields, toStandardError } from "./fault.ts";
import { words } from "./i18n/mod.ts";
import { Hub } from "./live/hub.ts";
import type { ActionPort, AuthPort, ConsolePort, DiagnosticsPort } from "./ports.ts";
import { actionRoutes } from "./routes/actions.tsx";
import { apiRoutes } from "./routes/api.ts";
import { serveAsset } from "./routes/assets.ts";
import type { ConsoleEnv, ConsoleParts } from "./routes/context.ts";
import { diagnosticsRoutes } from "./routes/diagnostics.tsx";
import { serveEvents } from "./routes/events.ts";
import { identifyRequest, requireClusterWide, requireSession } from "./routes/guard.ts";
import { loginRoutes } from "./routes/login.tsx";
import { pageRoutes } from "./routes/pages.tsx";
import { savePreferences } from "./routes/preferences.ts";
import { InvalidQuery } from "./routes/query.ts";
import { requireReadableForm } from "./routes/readable_form.ts";
import { showMessage } from "./routes/show.tsx";
import { strictHeaders } from "./strict_headers.ts";

export interface ConsoleOptions {
  port: ConsolePort;
  auth: AuthPort;
  /** 32 bytes, shared by all replicas and runs, so that logins survive a restart and a change of the leader. */
  sessionKey?: Promise<Uint8Array>;
  /** Shown in the footer. */
  version: string;
  /** Logs our own errors. */
  fault?: Fault;
  /** The address that users type if there is a proxy before the console: `https://metallb.example.net`. */
  baseUrl?: string;
  /** Absent: the console is read-only. */
  actions?: ActionPort;
  /** Absent: there is no diagnostics page. */
  diagnostics?: DiagnosticsPort;
  /** With `--shadow`: what this controller would do differently. */
  shadow?: (() => ShadowReport) | undefined;
}

/** The console, its JSON API and its live events. */
export function createConsole(options: ConsoleOptions): Hono {
  const parts: ConsoleParts = {
    port: options.port,
    auth: options.auth,
    tokens: new TokenCheck(options.auth),
    sessions: new Sessions(options.sessionKey),
    hub: new Hub(
      (listener) => options.port.subscribe(listener),
      Date.now,
      (isWatched) => options.port.watched?.(isWatched),
    ),
    version: options.version,
    baseUrl: options.baseUrl === undefined ? undefined : new URL(options.baseUrl),
    shadow: options.shadow,
    actions: options.actions,
    diagnostics: options.diagnostics,
  };
  const app = new Hono<ConsoleEnv>();
  app.use(strictHeaders);
  app.use(compress());
  app.get("/assets/:name", serveAsset);
  app.use(identifyRequest(parts));
  app.use(csrf({ origin: (origin, c) => isOwnOrigin(origin, c, parts) }));
  app.post("*", requireReadableForm(parts));
  app.post("/preferences", savePreferences);
  app.route("/", loginRoutes(parts));
  app.route("/api/v1", apiRoutes(parts));
  app.use(requireSession);
  app.use(requireClusterWide(parts));
  app.get(
    "/events",
    serveEvents(parts.hub, (c) => isStillAllowed(c, parts)),
  );
  if (options.actions) app.route("/", actionRoutes(parts, options.actions));
  if (options.diagnostics) app.route("/", diagnosticsRoutes(parts, options.diagnostics));
  app.route("/", pageRoutes(parts));
  app.notFound((c) => {
    const { t } = c.var.words;
    const sentences = [t("message.notFound", { path: c.req.path })];
    return showMessage(c, parts, { status: 404, title: t("message.notFoundTitle"), sentences });
  });
  const fault = options.fault ?? toStandardError;
  app.onError((error, c) => showError(c, parts, error, fault));
  // Callers do not need the types of our middleware's variables.
  return app as unknown as Hono;
}

/** Compares hosts, not schemes, because a proxy may end TLS. */
function isOwnOrigin(origin: string, c: Context, parts: ConsoleParts): boolean {
  const host = URL.parse(origin)?.host;
  if (host === undefined) return false;
  return host === new URL(c.req.url).host || host === parts.baseUrl?.host;
}

function isStillAllowed(c: Context<ConsoleEnv>, parts: ConsoleParts): boolean {
  const { session } = c.var;
  return session !== undefined && parts.sessions.use(session.id, parts.port.now()) !== undefined;
}

function showError(
  c: Context<ConsoleEnv>,
  parts: ConsoleParts,
  error: Error,
  fault: Fault,
): Response | Promise<Response> {
  const { t } = c.var.words ?? words("en");
  if (error instanceof InvalidQuery) {
    const { parameter, value, allowed } = error;
    const sentences = [t("message.invalid", { name: parameter, value, allowed })];
    return showMessage(c, parts, { status: 422, title: t("message.invalidTitle"), sentences });
  }
  if (error instanceof HTTPException && error.status === 403) {
    const sentences = [t("message.forbidden")];
    return showMessage(c, parts, { status: 403, title: t("message.forbiddenTitle"), sentences });
  }
  fault(`console: ${c.req.method} ${c.req.path} failed`, faultFields(error));
  if (!c.var.words) return c.text(t("message.failed"), 500);
  return showMessage(c, parts, {
    status: 500,
    title: t("message.failedTitle"),
    sentences: [t("message.failed")],
  });
}
