import {
  type Clock,
  type Connection,
  type ControllerCaches,
  type EndpointIndex,
  type Logger,
  TokenReviewer,
} from "#k8s/mod.ts";
import type { ConsoleOptions } from "#server/mod.ts";
import type { Allocation } from "../allocation.ts";
import type { Configuration } from "../configuration.ts";
import type { ConsoleView } from "../console_port.ts";
import type { ControllerOptions } from "../options.ts";
import type { Speakers } from "../speakers.ts";
import type { World } from "../world.ts";
import { ChangePreview } from "./change_preview.ts";
import { Diagnostics } from "./diagnostics.ts";
import { tryService } from "./try_service.ts";
import { UserAccess } from "./user_access.ts";
import { UserActions } from "./user_actions.ts";

export interface ConsoleParts {
  connection: Connection;
  caches: ControllerCaches;
  allocation: Allocation;
  configuration: Configuration;
  endpoints: EndpointIndex;
  speakers: Speakers;
  world: World;
  view: ConsoleView;
  options: ControllerOptions;
  log: Logger;
  clock: Clock;
  signal: AbortSignal;
}

/** The parts that the console of a running controller needs beyond those that it shares with the controller. */
export function consoleOptions(
  parts: ConsoleParts,
): Pick<ConsoleOptions, "port" | "auth" | "actions" | "diagnostics"> {
  const { connection, caches, allocation, configuration, view, options, clock } = parts;
  const { client, namespace } = connection;
  const { book } = allocation;
  const { endpoints, speakers, world } = parts;
  const { services, nodes, namespaces } = caches;
  const { loadBalancerClass } = options;
  const changePreview = new ChangePreview({
    ...{ book, services, nodes, namespaces, endpoints, speakers, world, clock, loadBalancerClass },
  });
  return {
    port: view,
    actions: new UserActions({
      ...{ as: connection.as, namespace, changePreview },
      tryService: (text, podNodes) =>
        tryService(text, podNodes, { changePreview, services, nodes, speakers, clock }),
      configuration: () => configuration.resources(),
    }),
    diagnostics: new Diagnostics({
      ...{ connection, speakers, world, view, version: options.version },
      config: () => configuration.config,
    }),
    auth: new UserAccess({
      // Not cached: a login by a one-time token must reach the API server.
      reviewer: new TokenReviewer(client),
      as: connection.as,
      namespaces: () => Array.from(caches.namespaces.values(), ({ name }) => name),
    }),
  };
}
