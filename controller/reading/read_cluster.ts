import type { Decision } from "#core/ipam/mod.ts";
import {
  type Connection,
  connectKubernetes,
  type KubeClient,
  KubeError,
  type Logger,
  type PodView,
  resources,
  speakerSelector,
  systemClock,
  watchForController,
  whenAllocatable,
} from "#k8s/mod.ts";
import type { ConsolePort } from "#server/ports.ts";
import { openModel } from "../model.ts";
import { Topics } from "../topics.ts";
import { rejectedBySpeakers, WrittenStates } from "./written_states.ts";

export interface ReadingOptions {
  kubeconfig?: string;
  namespace?: string;
  loadBalancerClass: string;
  version: string;
  /** Milliseconds to wait for each answer. */
  limitMs: number;
}

export interface ClusterReading {
  connection: Connection;
  view: ConsolePort;
  /** All Pods of speakers, ready or not. */
  speakerPods: PodView[];
  /** The addresses in the Service's status. */
  addressesOf(service: string): readonly string[];
  /** Decisions that differ from the cluster: not written yet, or another controller decided differently. */
  unwritten(): Decision[];
  /** Issues that speakers report, each with their nodes. */
  rejectedBySpeakers: { message: string; nodes: string[] }[];
  /** The class of a Service that belongs to another load balancer. */
  otherClassOf(service: string): string | undefined;
  /** There is no pool, but a ConfigMap in the format from before MetalLB 0.13. */
  hasOldConfig: boolean;
  /** Sentences about what could not be listed; results that depend on it are missing. */
  refused: string[];
  close(): void;
}

/**
 * Reads a cluster once and decides everything as the controller would, using only list and watch. It also works if no
 * controller answers, or if another one runs.
 */
export async function readCluster(options: ReadingOptions): Promise<ClusterReading> {
  const ended = new AbortController();
  const refused = new Set<string>();
  const connection = await connectKubernetes({
    kubeconfig: options.kubeconfig,
    namespace: options.namespace,
    userAgent: `metallb/${options.version}`,
  });
  const { client, namespace } = connection;
  // Permanent errors are reported at once; informers would retry forever.
  await client.list(resources.ipAddressPools, { namespace }).catch(explainRefusal);
  const labels = await speakerLabels(client, namespace);
  const copy = openCopy(connection, options, {
    labels,
    log: warningCollector(refused),
    signal: ended.signal,
  });
  try {
    await copy.complete((work) => within(options.limitMs, work, refused));
    const { caches, model, addressesOf } = copy;
    const { issues } = model.configuration;
    const own = new Set(issues.map(({ kind, name, message }) => `${kind} "${name}": ${message}`));
    const rejected = await rejectedBySpeakers(connection);
    return {
      ...{ addressesOf, connection, view: model.view },
      speakerPods: [...caches.speakers.values()],
      unwritten: () => [...model.allocation.book.decisions()].filter(({ needsWrite }) => needsWrite),
      rejectedBySpeakers: rejected.filter(({ message }) => !own.has(message)),
      otherClassOf(service) {
        const { type, loadBalancerClass } = caches.services.get(service) ?? {};
        const isOther = type === "LoadBalancer" && loadBalancerClass !== options.loadBalancerClass;
        return isOther ? loadBalancerClass : undefined;
      },
      hasOldConfig: caches.pools.size === 0 && (await hasConfigMap(connection)),
      refused: [...refused],
      close: () => ended.abort(),
    };
  } catch (error) {
    ended.abort();
    throw error;
  }
}

/** The controller's own model, with copies of the cluster and the speakers' status objects as input. */
function openCopy(
  { client, namespace }: Connection,
  { loadBalancerClass }: ReadingOptions,
  { labels, log, signal }: { labels: string; log: Logger; signal: AbortSignal },
) {
  const common = { client, namespace, log, signal, clock: systemClock };
  const caches = watchForController({ ...common, speakerLabels: labels });
  const written = Promise.withResolvers<WrittenStates>();
  let asked = 0;
  const model = openModel({
    ...{ ...common, caches, loadBalancerClass },
    recorder: { record() {} },
    topics: new Topics(),
    isSingleReading: true,
    token: async () => undefined,
    // The speakers' Pods cannot be reached from here, so their status objects are used instead.
    async fetch(url) {
      const { hostname } = new URL(url);
      const pods = [...caches.speakers.values()];
      const pod = pods.find(({ podIP }) => `[${podIP}]` === hostname || podIP === hostname);
      if (!pod?.ready) throw new Error("its Pod is not ready");
      asked++;
      return Response.json((await written.promise).stateOf(pod));
    },
  });
  const addressesOf = (service: string) => [
    ...(caches.services.get(service)?.ingress ?? []),
    ...(model.allocation.book.decision(service)?.external?.addresses ?? []),
  ];
  const isFor = (service: string, peer: string) => model.world.isFor(service, peer);

  /** Resolves when everything is listed and decided, and each ready speaker was read once. */
  async function complete(limited: <T>(work: Promise<T>) => Promise<T>): Promise<void> {
    await limited(whenAllocatable(caches));
    await limited(caches.speakers.whenAnswered());
    model.configuration.start();
    model.allocation.start({ enqueue() {}, forget() {} });
    // Without the right to list events only this finding is missing.
    await limited(
      model.allocation.otherWriters
        .readEvents((service) => caches.services.get(service) !== undefined)
        .catch(() => {}),
    );
    written.resolve(await WrittenStates.read({ client, namespace, addressesOf, isFor }));
    const ready = [...caches.speakers.values()].filter((pod) => pod.ready && pod.podIP !== undefined);
    await limited(settled(() => asked >= ready.length));
  }

  return { caches, model, addressesOf, complete };
}

async function hasConfigMap({ client, namespace }: Connection): Promise<boolean> {
  const configMaps = { group: "", version: "v1", plural: "configmaps", kind: "ConfigMap", namespaced: true };
  return client.get(configMaps, "config", namespace).then(
    () => true,
    () => false,
  );
}

/** The labels of the speakers' Pods: MetalLB's chart uses other ones than its manifests. */
async function speakerLabels(client: KubeClient, namespace: string): Promise<string> {
  const ofCharts = "app.kubernetes.io/component=speaker";
  for (const labelSelector of [speakerSelector, ofCharts]) {
    // If Pods may not be listed, the informer reports it.
    const { items } = await client
      .list(resources.pods, { namespace, labelSelector })
      .catch(() => ({ items: [] }));
    if (items.length > 0) return labelSelector;
  }
  return speakerSelector;
}

function explainRefusal(error: unknown): never {
  if (error instanceof KubeError && error.code === 404)
    throw new Error(
      "There are no IPAddressPools in this cluster: neither MetalLB nor metallb-ts is installed",
    );
  throw error;
}

async function settled(isDone: () => boolean): Promise<void> {
  while (!isDone()) await Bun.sleep(5);
  // Gives the model time to process the answers.
  await Bun.sleep(5);
}

async function within<T>(limitMs: number, work: Promise<T>, refused: ReadonlySet<string>): Promise<T> {
  const limit = Promise.withResolvers<never>();
  const timer = setTimeout(() => {
    const why = refused.size > 0 ? `: ${[...refused].join("; ")}` : "";
    limit.reject(new Error(`The cluster could not be read within ${limitMs / 1000} s${why}`));
  }, limitMs);
  try {
    return await Promise.race([work, limit.promise]);
  } finally {
    clearTimeout(timer);
  }
}

/** A log that collects its warnings about what could not be listed. */
function warningCollector(refused: Set<string>): Logger {
  const keep = (_message: string, fields?: Readonly<Record<string, unknown>>) => {
    const { resource, error } = fields ?? {};
    if (resource !== undefined) refused.add(`${resource}: ${error}`);
  };
  return { debug() {}, info() {}, warn: keep, error: keep };
}
