import { tenantOf } from "#core/report/mod.ts";
import { TokenReviewer } from "#k8s/mod.ts";
import type { ConsoleOptions } from "#server/mod.ts";
import type { HistoryRecorder } from "../history/mod.ts";
import type { ServerContext } from "../servers.ts";
import { consolePort } from "./console_port.ts";
import { Diagnostics } from "./diagnostics.ts";
import { Setup } from "./setup.ts";
import { UserAccess } from "./user_access.ts";
import { UserActions } from "./user_actions.ts";

/** What the console shows and can do in a running controller. */
export function consoleOptions(context: ServerContext, history: HistoryRecorder): ConsoleOptions {
  const { connection, loop, options, shadow, clock, log } = context;
  const port = consolePort(context, history);
  const actions = new UserActions(connection, loop.state, clock, context.marks);
  return {
    port,
    actions,
    tenantOf: (namespaces) => tenantOf(loop.state, namespaces),
    setup: new Setup(context, port, actions),
    diagnostics: new Diagnostics(connection, loop.state, port, options.version),
    // Not cached: a login by a one-time token must reach the API server.
    auth: new UserAccess(new TokenReviewer(connection.client), connection, loop.state),
    shadow: shadow && (() => shadow.report),
    // The chart names its Deployment and its roles after the release.
    installation: {
      namespace: connection.namespace,
      name: options.deployment?.match(/^(.+)-controller$/)?.[1] ?? "metallb",
    },
    baseUrl: options.consoleUrl,
    logoutUrl: options.consoleLogoutUrl,
    version: options.version,
    fault: log.error,
  };
}
