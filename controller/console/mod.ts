/** The console of a running controller: its data, and requests with the rights of the logged-in user. */
import { tenantOf } from "#core/report/mod.ts";
import type { ConsoleOptions } from "#server/mod.ts";
import type { ControllerContext } from "../features/mod.ts";
import { nothingCompared } from "../shadow/mod.ts";
import { consolePort } from "./console_port.ts";
import { diagnosticsPort } from "./diagnostics.ts";
import { Setup } from "./setup.ts";
import { userAccess } from "./user_access.ts";
import { UserActions } from "./user_actions.ts";

export function consoleOptions(context: ControllerContext): ConsoleOptions {
  const { connection, loop, options, features, clock, log } = context;
  const port = consolePort(context);
  const actions = new UserActions(connection, loop.state, clock, {
    predict: (node) => features.call("dead-node-pods", (deadPods) => deadPods.predict(node)),
  });
  return {
    port,
    actions,
    tenantOf: (namespaces) => tenantOf(loop.state, namespaces),
    setup: new Setup(context, port, actions),
    diagnostics: diagnosticsPort(context, port),
    auth: userAccess(connection, loop.state),
    shadow: options.isShadow
      ? () => features.call("shadow", ({ report }) => report) ?? nothingCompared
      : undefined,
    // The chart names its Deployment and its roles after the release.
    installation: {
      namespace: connection.namespace,
      name: options.deployment?.match(/^(.+)-controller$/)?.[1] ?? "metallb",
    },
    baseUrl: options.consoleUrl,
    logoutUrl: options.consoleLogoutUrl,
    version: options.version,
    fault: log.error,
    cpuMs() {
      const { user, system } = process.threadCpuUsage();
      return (user + system) / 1_000;
    },
  };
}
