import { Hono } from "hono";
import { compress } from "hono/compress";
import { contextStorage, getContext } from "hono/context-storage";
import { csrf } from "hono/csrf";
import { HTTPException } from "hono/http-exception";
import { LimitError } from "#core/input/mod.ts";
import { withCause } from "#core/reason/mod.ts";
import type { ShadowReport, Tenant } from "#core/report/mod.ts";
import { isOwnOrigin } from "./access/client.ts";
import { Logins } from "./access/logins.ts";
import { actionsFor, portFor } from "./access/scoped_port.ts";
import { TokenCheck } from "./access/token_check.ts";
import { serveAsset } from "./assets.ts";
import type { Fault } from "./fault.ts";
import { words } from "./i18n/mod.ts";
import { Hub } from "./live/hub.ts";
import { ConsoleLoad } from "./load/console_load.ts";
import { manualRoutes } from "./manual/routes.tsx";
import type {
  ActionPort,
  AuthPort,
  ConsolePort,
  DiagnosticsPort,
  Identity,
  LogoutPort,
  SetupPort,
} from "./ports.ts";
import { apiRoutes } from "./routes/api.ts";
import type { ConsoleEnv, PageContext } from "./routes/context.ts";
import { diagnosticsRoutes } from "./routes/diagnostics.tsx";
import { serveEvents } from "./routes/events.ts";
import { readForms, redirectToDocument } from "./routes/forms.ts";
import {
  identifyRequest,
  requireClusterWide,
  requireSession,
  requireValidToken,
  savePreferences,
} from "./routes/guard.ts";
import { loginRoutes } from "./routes/login.tsx";
import { writeOnce } from "./routes/once.ts";
import { refuseAsTooLarge, takeTurns } from "./routes/overload.ts";
import { addressPages } from "./routes/pages/addresses.tsx";
import { networkPages } from "./routes/pages/network.tsx";
import { overviewPages } from "./routes/pages/overview.tsx";
import { pastPages } from "./routes/pages/past.tsx";
import { setupPages } from "./routes/pages/setup.tsx";
import { InvalidQuery } from "./routes/query.ts";
import { safeModeRoutes } from "./routes/safe_mode.tsx";
import { showMessage, showMissing } from "./routes/show.tsx";
import { writeRoutes } from "./routes/writes.tsx";
import { strictHeaders } from "./strict_headers.ts";
import { addSubPath, subPathOf, withoutSubPath } from "./sub_path.ts";
import type { Installation } from "./views/login.tsx";
import { safeModePath } from "./views/paths.ts";

export interface ConsoleOptions {
  port: ConsolePort;
  auth: AuthPort;
  /** What a user of these namespaces may see. */
  tenantOf: (namespaces: readonly string[]) => Tenant;
  /** 32 bytes, shared by all replicas and runs, so that logins survive a restart and a change of the leader. */
  sessionKey?: Promise<Uint8Array | undefined>;
  /** Needed wherever the key is shared. */
  logouts?: LogoutPort;
  /** The CPU time that this thread has used, by which the console limits its share. */
  cpuMs?: () => number;
  /** Shown in the footer. */
  version: string;
  /** Logs our own errors. */
  fault?: Fault;
  /** The address that users type if there is a proxy before the console: `https://metallb.example.net`. It may have a path. */
  baseUrl?: string;
  /** Where users go to log out if a proxy has logged them in. */
  logoutUrl?: string;
  /** For the commands on the login page. */
  installation: Installation;
  actions: ActionPort;
  diagnostics: DiagnosticsPort;
  setup: SetupPort;
  /** With `--shadow`: what this controller would do differently. */
  shadow?: (() => ShadowReport) | undefined;
}

/** The forms that write to the API server, or whose work is limited by a rate. */
const writingPaths = ["/apply", safeModePath, "/setup", "/setup/test", "/diagnostics/bundle"];

/** The console, its JSON API and its live events. */
export function createConsole(options: ConsoleOptions): Hono {
  const { port, auth, sessionKey, diagnostics, setup, tenantOf } = options;
  const baseUrl = options.baseUrl === undefined ? undefined : new URL(options.baseUrl);
  const subPath = subPathOf(baseUrl);
  const tenantFor = (identity: Identity | undefined) => identity?.namespaces && tenantOf(identity.namespaces);
  const portOf = (identity: Identity | undefined) => portFor(tenantFor(identity), port);
  const currentTenant = () => tenantFor(getContext<ConsoleEnv>().var.session?.identity);
  const features = { ...options, actions: actionsFor(currentTenant, options.actions) };
  const tokens = new TokenCheck(auth);
  const logins = new Logins({
    auth,
    tokens,
    sessionKey,
    logouts: options.logouts,
    now: () => port.now(),
    tlsHost: baseUrl?.protocol === "https:" ? baseUrl.host : undefined,
  });
  const hub = new Hub(port, Date.now, options.fault);
  const load = new ConsoleLoad(options.cpuMs ?? (() => 0));
  const app = new Hono<ConsoleEnv>();
  app.use(strictHeaders);
  app.use(compress());
  if (subPath !== "") app.use(addSubPath(subPath));
  app.get("/assets/:name", serveAsset);
  app.use(contextStorage());
  app.use(identifyRequest(portOf, logins, features));
  app.use(takeTurns(load));
  app.use(csrf({ origin: (origin, c) => isOwnOrigin(origin, c, baseUrl) }));
  app.post("*", readForms(), redirectToDocument);
  app.post("/preferences", savePreferences);
  app.route("/", loginRoutes(logins, tokens, options));
  app.route("/api/v1", apiRoutes(portOf, tokens, subPath));
  app.use(requireSession);
  app.use(requireClusterWide);
  app.on(
    "POST",
    [...writingPaths, "/preview", "/reserve", "/diagnostics/probe", "/diagnostics/notification"],
    requireValidToken(logins),
  );
  app.on("POST", writingPaths, writeOnce());
  app.get(
    "/events",
    serveEvents(hub, load, (c) => logins.isActive(c.var.session)),
  );
  app.route("/", writeRoutes(port, features.actions));
  app.route("/", diagnosticsRoutes(port, diagnostics));
  app.route("/", safeModeRoutes);
  app.route("/", manualRoutes);
  app.route("/", setupPages(setup));
  for (const pages of [overviewPages, addressPages, networkPages, pastPages]) app.route("/", pages);
  app.notFound((c) => showMissing(c, c.var.words.t("message.notFound", { path: c.req.path })));
  app.onError((error, c) => showError(c, error, options.fault ?? console.error));
  if (subPath !== "") return withoutSubPath(subPath, app);
  // Callers do not need the types of our middleware's variables.
  return app as unknown as Hono;
}

function showError(c: PageContext, error: Error, fault: Fault): Response | Promise<Response> {
  const { t } = c.var.words ?? words("en");
  if (error instanceof InvalidQuery) {
    const { parameter: name, value, allowed } = error;
    return showMessage(c, 422, t("message.invalidTitle"), t("message.invalid", { name, value, allowed }));
  }
  if (error instanceof LimitError) {
    return refuseAsTooLarge(c, c.var.words.reason(withCause("text.too-large", {}, error.why)));
  }
  if (error instanceof HTTPException && error.status === 403) {
    return showMessage(c, 403, t("message.forbiddenTitle"), t("message.forbidden"));
  }
  fault(`console: ${c.req.method} ${c.req.path} failed`, { error, stack: error.stack });
  if (!c.var.words) return c.text(t("message.failed"), 500);
  return showMessage(c, 500, t("message.failedTitle"), t("message.failed"));
}
