import { type Config, matchesAnySelector } from "#core/config/mod.ts";
import type { Decision } from "#core/ipam/mod.ts";
import type { LeadershipView } from "#core/report/mod.ts";
import {
  type ApiContact,
  type Clock,
  type ControllerCaches,
  EndpointIndex,
  type EventRecorder,
  type KubeClient,
  type Logger,
  onAnyChange,
} from "#k8s/mod.ts";
import { Allocation } from "./allocation.ts";
import { Configuration } from "./configuration.ts";
import { ConsoleView } from "./console_port.ts";
import { Findings } from "./findings.ts";
import { ServiceEvents } from "./service_events.ts";
import type { SpeakerFetch } from "./speaker_link.ts";
import { Speakers } from "./speakers.ts";
import type { Topics } from "./topics.ts";
import { World } from "./world.ts";

interface ModelParts {
  readonly client: KubeClient;
  readonly caches: ControllerCaches;
  readonly namespace: string;
  readonly loadBalancerClass: string;
  readonly recorder: Pick<EventRecorder, "record">;
  /** How to request a speaker's state, and the token that speakers require. */
  readonly fetch: SpeakerFetch;
  token(): Promise<string | undefined>;
  readonly topics: Topics;
  readonly log: Logger;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Whether the API server still defines IPAddressPools; undefined if this account may not ask. */
  isPoolDefined?(): Promise<boolean | undefined>;
  readonly contact?: Pick<ApiContact, "cachedSince" | "problem" | "denials">;
  leadership?(): LeadershipView;
  /** Whether the other processes follow this one's verdict on the configuration. */
  isLeading?(): boolean;
  /** The configuration or its issues have changed. Allocation uses it already. */
  configured?(config: Config): void;
  decided?(decision: Decision): void;
  /** A Service has stayed without an address for a moment, although one was requested. */
  failed?(decision: Decision): void;
  /** A Service was added, changed or removed: the counters of its pool may have changed. */
  touched?(service: string): void;
  /** A speaker reported a new state, or stopped answering. */
  reported?(): void;
  /** The list of findings has changed. */
  found?(): void;
  /** The speakers' issues may have changed. */
  speakersValidated?(): void;
  /** The cluster is read once and not watched. */
  readonly isSingleReading?: boolean;
  /** Measures the duration of one call to the book. */
  timed?<T>(work: () => T): T;
}

export interface Model {
  readonly allocation: Allocation;
  readonly configuration: Configuration;
  readonly endpoints: EndpointIndex;
  readonly findings: Findings;
  readonly speakers: Speakers;
  readonly world: World;
  readonly view: ConsoleView;
}

/**
 * The controller's facts and decisions: caches and speakers report facts, the book decides, the view shows the result.
 * Nothing is validated before `configuration.start()`, and nothing is allocated before `allocation.start()`.
 */
export function openModel(parts: ModelParts): Model {
  const { caches, topics, clock, recorder, log, signal, isPoolDefined, contact, leadership } = parts;
  const allocation: Allocation = new Allocation({
    ...{ caches, recorder, log, clock, signal },
    client: parts.client,
    namespace: parts.namespace,
    loadBalancerClass: parts.loadBalancerClass,
    timed: (work) => (parts.timed ? parts.timed(work) : work()),
    decided(decision) {
      parts.decided?.(decision);
      view.serviceChanged(decision.service);
    },
    failed: (decision) => parts.failed?.(decision),
    touched(service) {
      parts.touched?.(service);
      view.serviceChanged(service, ["services"]);
    },
  });
  const { book } = allocation;
  const configuration: Configuration = new Configuration({
    ...{ caches, recorder, log, clock },
    ...(isPoolDefined && { isPoolDefined }),
    isLeading: () => parts.isLeading?.() ?? false,
    changed(config, heldPools, lostPools) {
      allocation.setPools(config, heldPools, lostPools);
      parts.configured?.(config);
      view.factsChanged(["configuration", "pools", "services", "layer2", "bgp"]);
    },
  });
  const speakers: Speakers = new Speakers({
    ...{ clock, log, signal },
    ...(parts.isSingleReading && { isSingleReading: true }),
    pods: caches.speakers,
    fetch: parts.fetch,
    token: parts.token,
    peersOn(node) {
      const labels = caches.nodes.get(node)?.labels ?? {};
      const peers = configuration.config?.peers ?? [];
      return peers.filter(({ nodeSelectors }) => matchesAnySelector(nodeSelectors, labels));
    },
    changed(changed, touched) {
      if (changed.includes("configuration")) {
        configuration.setSpeakerIssues(speakers.issues());
        parts.speakersValidated?.();
      }
      view.speakersChanged(changed, touched);
      parts.reported?.();
    },
  });
  const endpoints = new EndpointIndex(caches.slices, (service) =>
    view.serviceChanged(service, ["services", "layer2"]),
  );
  const facts = { book, services: caches.services, nodes: caches.nodes, endpoints, speakers, clock };
  const world = new World({ ...facts, config: () => configuration.config });
  const findings = new Findings({
    ...{ ...facts, namespaces: caches.namespaces, pools: caches.pools },
    config: () => world.config,
    changed() {
      topics.poke("configuration", "services");
      parts.found?.();
    },
  });
  signal.addEventListener("abort", () => findings.stop(), { once: true });
  onAnyChange(caches.namespaces, () => findings.touch());
  const view = new ConsoleView({
    ...{ ...facts, world, findings, topics },
    events: new ServiceEvents({
      client: parts.client,
      log,
      clock,
      signal,
      changed: () => topics.poke("services"),
    }),
    otherWriters: allocation.otherWriters,
    issues: () => configuration.issues,
    declaredRanges: (pool) => configuration.declaredRanges(pool),
    ...(contact && { contact }),
    ...(leadership && { leadership }),
    ...(parts.isSingleReading && { isSingleReading: true }),
  });
  return { allocation, configuration, endpoints, findings, speakers, world, view };
}
