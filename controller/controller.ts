/** Starts and stops the controller process. */
import { hostname } from "node:os";
import { createLogger } from "#io/mod.ts";
import { ApiRoute, type Clock, connectKubernetes, systemClock, watchForController } from "#k8s/mod.ts";
import { type Probes, startWithProbes } from "#server/controller/mod.ts";
import { ApiWatch } from "./api_watch.ts";
import type { Context } from "./context.ts";
import { EventLoop } from "./event_loop.ts";
import { type ControllerContext, Features, LastingData, replicaFeatures } from "./features/mod.ts";
import { Leadership } from "./leader/leadership.ts";
import { LeaderRole } from "./leader/role.ts";
import { ControllerMetrics } from "./metrics.ts";
import type { ControllerOptions } from "./options.ts";
import { createWebhookServer, openServers } from "./servers.ts";
import { skipReporter } from "./skipped_services.ts";
import { watchObjects } from "./watch_objects.ts";

export interface RunningController {
  /** The actual port of the console and /metrics, even if the option `port` was 0. */
  readonly port: number;
  /** The port of /metrics over HTTPS, if enabled. */
  readonly secureMetricsPort: number | undefined;
  /** Closes everything; Services keep their addresses. */
  stop(): Promise<void>;
}

interface Dependencies {
  clock?: Clock;
  connect?: typeof connectKubernetes;
}

/** At shutdown, unsent events are dropped after this time, because the API server may be away. */
const flushMaxMs = 2_000;

/**
 * Connects everything to the event loop: watches and speakers send events, the leader writes the changes, and the servers show
 * the state. Resolves as soon as the console is served, even while the API server is unreachable.
 */
export function runController(
  options: ControllerOptions,
  dependencies: Dependencies = {},
): Promise<RunningController> {
  const place = { hostname: options.hostname, port: options.healthPort };
  return startWithProbes(place, (probes) => start(options, dependencies, probes));
}

async function start(
  options: ControllerOptions,
  { clock = systemClock, connect = connectKubernetes }: Dependencies,
  probes: Probes,
): Promise<RunningController> {
  const { version, loadBalancerClass, speakerLabels, isShadow, podName = hostname() } = options;
  const log = createLogger({ level: options.logLevel, component: "controller" });
  const ended = new AbortController();
  const runtime = { log, clock, signal: ended.signal };
  const loop: EventLoop = new EventLoop(runtime, {
    loadBalancerClass,
    onSkipped: skipReporter(runtime, (event) => loop.send(event)),
    // The next run of the feature reads all reports again.
    onReportsDropped: (error) => features.fail(isShadow ? "shadow" : "speaker-polls", error),
  });
  const features: Features = new Features(runtime, (stoppedFeatures) =>
    loop.send({ type: "ownFailures", pod: podName, stoppedFeatures }),
  );
  const metrics = new ControllerMetrics(version, loop.state, clock, (collect) =>
    features.call("metrics", collect),
  );
  metrics.watchFeatures(features);
  const apiWatch = new ApiWatch(runtime, loop);
  metrics.watchContact(apiWatch.contact);
  const route = new ApiRoute(runtime);
  const connection = await connect({
    clock,
    route,
    contact: apiWatch.contact,
    observe: (verb, resource, code, seconds) =>
      metrics.apiDuration.observe({ verb, resource, code }, seconds),
    kubeconfig: options.kubeconfig,
    namespace: options.namespace,
    userAgent: `metallb-controller/${version}`,
  });
  const api = { ...runtime, client: connection.client, namespace: connection.namespace };
  const election = options.isWebhookOnly ? undefined : options.leaderElection;
  const leadership = new Leadership(api, { podName, election, neverLeads: isShadow });
  metrics.watchLeadership(leadership);
  // A list that starts after the Lease is taken need not be repeated.
  const caches = watchForController({
    ...api,
    speakerLabels,
    isOnlooker: isShadow,
    after: leadership.start(),
  });
  const watching: Context = { ...api, caches, loop, credentials: connection.credentials };
  const context: ControllerContext = {
    ...watching,
    ...{ options, podName, connection, route, leadership, metrics, apiWatch, features },
    lasting: new LastingData(runtime, options.historyFile),
    webhooks: createWebhookServer({ ...watching, options, metrics, features }),
  };

  watchObjects(context);
  apiWatch.start(caches, connection.ask);
  const role = new LeaderRole(context, leadership);
  features.start(replicaFeatures, context);
  const servers = await openServers(context);
  probes.waitingFor = servers.waitingFor;
  log.info("controller started", { version, namespace: api.namespace, port: servers.port });
  role.run();

  return {
    port: servers.port,
    secureMetricsPort: servers.secureMetricsPort,
    async stop() {
      if (ended.signal.aborted) return;
      const flushed = Promise.all(
        (["address-record", "events", "incidents", "history"] as const).map((name) =>
          features.call(name, (recorder) => recorder.flush())?.catch((error) => features.fail(name, error)),
        ),
      );
      await Promise.race([flushed, Bun.sleep(flushMaxMs)]);
      await leadership.stop();
      ended.abort();
      metrics.stop();
      await servers.stop();
      log.info("controller stopped");
    },
  };
}
