import { hostname } from "node:os";
import { createLogger } from "#io/mod.ts";
import {
  ApiContact,
  type Clock,
  type ConnectOptions,
  connectKubernetes,
  type EventRecorder,
  isDefined,
  type Logger,
  onAnyChange,
  resources,
  systemClock,
  watchForController,
} from "#k8s/mod.ts";
import { LeaderRole } from "./leader_role.ts";
import { Leadership } from "./leadership.ts";
import { ControllerMetrics } from "./metrics.ts";
import { type Model, openModel } from "./model.ts";
import type { ControllerOptions, Surroundings } from "./options.ts";
import { openServers } from "./servers.ts";
import { Shadow } from "./shadow/mod.ts";
import { speakerFetch } from "./speaker_link.ts";
import { Topics } from "./topics.ts";

export interface RunningController {
  /** The port of console and /metrics, also if `port` was 0. */
  readonly port: number;
  /** The port of /metrics over HTTPS, if enabled. */
  readonly secureMetricsPort: number | undefined;
  /** Closes everything; Services keep their addresses. */
  stop(): Promise<void>;
}

type Recorded = Parameters<EventRecorder["record"]>;

/** At shutdown, unsent events are dropped after this time, because the API server may be away. */
const flushMaxMs = 2_000;

/** The parts that all of the controller shares. */
interface Base {
  readonly options: ControllerOptions;
  readonly log: Logger;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly topics: Topics;
  readonly contact: ApiContact;
}

/**
 * Connects the parts: the model knows and decides, the leader writes, the servers show. Resolves as soon as the console
 * is served, even while the API server is away.
 */
export async function runController(
  options: ControllerOptions,
  { clock = systemClock, connect = connectKubernetes }: Surroundings = {},
): Promise<RunningController> {
  const log = createLogger({ level: options.logLevel, component: "controller" });
  const ended = new AbortController();
  const { signal } = ended;
  const topics = new Topics();
  const changed = () => topics.poke("configuration", "speakers");
  const contact = new ApiContact({ part: "controller", log, clock, signal, changed });
  const base = { options, log, clock, signal, topics, contact };
  const cluster = await openCluster(base, connect, (verb, resource, code, seconds) =>
    metrics.apiDuration.observe({ verb, resource, code }, seconds),
  );
  const parts = openParts(base, cluster);
  const { metrics, leader, shadow } = parts;
  const { leadership } = cluster;

  const servers = await openServers({ ...base, ...cluster, ...parts });
  const { version } = options;
  log.info("controller started", { version, namespace: cluster.namespace, port: servers.port });
  // Not awaited: pages and metrics are served while the API server is still away.
  leader.run();
  shadow?.run();

  return {
    port: servers.port,
    secureMetricsPort: servers.secureMetricsPort,
    async stop() {
      if (signal.aborted) return;
      await Promise.race([leader.duties?.flush(), Bun.sleep(flushMaxMs)]);
      await leadership.stop();
      ended.abort();
      metrics.stop();
      await servers.stop();
      log.info("controller stopped");
    },
  };
}

/** The connection to the API server, the leader election, and the local copies that decisions are based on. */
async function openCluster(
  { options, log, clock, signal, contact }: Base,
  connect: typeof connectKubernetes,
  observe: NonNullable<ConnectOptions["observe"]>,
) {
  const connection = await connect({
    ...{ clock, contact, observe },
    kubeconfig: options.kubeconfig,
    namespace: options.namespace,
    userAgent: `metallb-controller/${options.version}`,
  });
  const { client, namespace } = connection;
  const common = { client, namespace, log, clock, signal };
  const leadership = new Leadership({
    ...common,
    podName: options.podName ?? hostname(),
    election: options.isWebhookOnly ? undefined : options.leaderElection,
    neverLeads: options.isShadow,
  });
  // A list that starts after the Lease is taken need not be repeated.
  const elected = Promise.withResolvers<void>();
  const { speakerLabels } = options;
  const caches = watchForController({ ...common, speakerLabels, after: elected.promise });
  contact.monitor(Object.values(caches), connection.ask);
  const elect = () => void leadership.start().then(elected.resolve);
  return { connection, client, namespace, leadership, caches, elect };
}

/** Model, metrics and leader, which notify each other, and in shadow mode the comparison that replaces the leader. */
function openParts(base: Base, cluster: Awaited<ReturnType<typeof openCluster>>) {
  const { options, topics } = base;
  const { connection, client, leadership, caches, elect } = cluster;
  const { loadBalancerClass } = options;
  const common = { ...base, ...cluster, loadBalancerClass };
  const shadow = options.isShadow
    ? new Shadow({
        ...common,
        config: () => model.configuration.config,
        endpointsOf: (service) => model.endpoints.of(service),
        changed: () => topics.poke("services"),
      })
    : undefined;
  const model: Model = openModel({
    ...common,
    recorder: { record: (...event: Recorded) => leader.duties?.record(...event) },
    fetch: shadow?.fetch ?? speakerFetch(),
    token: connection.bearerToken,
    isPoolDefined: () => isDefined(client, resources.ipAddressPools, base.signal, base.clock),
    leadership: () => leadership.view(),
    isLeading: () => leader.duties !== undefined && !options.isWebhookOnly,
    timed: (work) => metrics.timed(work),
    configured(config) {
      metrics.configured(config, model.configuration.ownIssues);
      leader.duties?.reportConfiguration();
      leader.duties?.poolsChanged();
      shadow?.configured();
    },
    decided() {
      metrics.decided();
      leader.duties?.poolsChanged();
    },
    failed: (decision) => metrics.failed(decision),
    reported: () => leader.duties?.speakersChanged(),
    found: () => leader.duties?.findingsChanged(),
    speakersValidated: () => leader.duties?.reportReadiness(),
    touched: () => leader.duties?.poolsChanged(),
  });
  const metrics = openMetrics(base, model, leadership);
  const leader = new LeaderRole({ ...common, ...model, metrics });
  elect();
  // A kind that could not be listed may not exist at all.
  caches.communities.onConnection(() => leader.duties?.reportConfiguration());
  onAnyChange(caches.nodes, () => model.view.factsChanged(["services", "layer2"]));
  onAnyChange(caches.pools, () => leader.duties?.poolsChanged());
  leadership.onChange(() => model.view.leadershipChanged());
  return { model, metrics, leader, shadow };
}

function openMetrics(
  { options, clock, contact }: Base,
  { allocation, configuration, speakers, view }: Model,
  leadership: Leadership,
): ControllerMetrics {
  const metrics = new ControllerMetrics({
    version: options.version,
    book: allocation.book,
    issues: () => configuration.issues,
    servicesByState: () => view.servicesByState(),
    pendingSince: () => view.pendingSince(),
    speakers: () => speakers.rows(),
    leads: () => leadership.leads,
    now: () => clock.now(),
  });
  metrics.watchContact(contact);
  return metrics;
}
