/*
 * The optional drivers of the speaker's main thread. A driver does the I/O for one feature. It is supervised by being
 * in this list: its function creates it with fresh state, at the start and after each failure.
 *
 * While "kernel", "dhcp" or "dead-nodes" is stopped, core stops its part of the same name. That part sends all its
 * commands again when the driver is back. The other drivers get their commands from `DriverMemory`, or need none.
 */
import { addressCount } from "#core/config/mod.ts";
import { apiService } from "#core/delivery/mod.ts";
import { hasNetAdmin, type KernelOrder } from "#core/speaker/mod.ts";
import { watchCpuLimit, watchMemoryLimit } from "#io/mod.ts";
import { EventRecorder, guardedInformer, ownPod } from "#k8s/mod.ts";
import { BgpStatuses } from "./bgp/mod.ts";
import { ServiceEvents, UninstallWatch } from "./cluster/mod.ts";
import { excludedInterfacesFile } from "./data_plane/mod.ts";
import { ProxyChecks } from "./delivery/mod.ts";
import { DhcpPools } from "./dhcp/mod.ts";
import type { DriverContext } from "./driver_context.ts";
import { type Kernel, type KernelRequest, kernelAsker, LinuxKernel, Reconciler } from "./kernel/mod.ts";
import { L2Statuses, Prober } from "./layer2/mod.ts";
import { nodeAsker, settingsFile } from "./members/mod.ts";
import type { SpeakerMetrics } from "./metrics.ts";
import type { SpeakerOptions } from "./options.ts";
import { RolloutGate } from "./rollout_gate.ts";
import { StartupFiles } from "./startup_files.ts";
import { Counters } from "./traffic/mod.ts";

export interface DriverDefinition {
  /** A driver that the options turn off is never created. By default a driver is enabled. */
  isEnabled?(options: SpeakerOptions): boolean;
  create(context: DriverContext): unknown;
}

export const optionalDrivers = {
  kernel: { create: kernel },
  "traffic-counters": { isEnabled: hasNetAdmin, create: trafficCounters },
  "dead-nodes": { create: deadNodes },
  "dead-api-servers": { create: deadApiServers },
  dhcp: { create: dhcp },
  "proxy-checks": { create: proxyChecks },
  "layer2-statuses": { create: layer2Statuses },
  "bgp-statuses": { isEnabled: ({ recordOnly }) => !recordOnly, create: bgpStatuses },
  events: { create: events },
  metrics: { create: metrics },
  "address-probes": { create: addressProbes },
  "rollout-gate": { create: rolloutGate },
  "uninstall-watch": { isEnabled: hasNetAdmin, create: uninstallWatch },
  "cpu-watch": { create: cpuWatch },
  "memory-watch": { create: memoryWatch },
  "file-watch": { create: fileWatch },
} as const satisfies Record<string, DriverDefinition>;

interface KernelDriver {
  set(order: KernelOrder): void;
  ask(request: KernelRequest): void;
  /** Resolves when the last order has been carried out. */
  stop(): Promise<void>;
}

/**
 * While the driver is stopped, the kernel keeps its rules and routes. Rules that can do harm stop acting when they time
 * out.
 */
function kernel(context: DriverContext): KernelDriver {
  const { connection, scope, memory, send } = context;
  const { metrics, log, clock } = connection;
  const linux = openKernel(context);
  const repairing = (area: string): void => metrics.kernelRepairs.inc({ area });
  const reconciler = new Reconciler(linux, { send, repairing, log, clock, after: memory.kernelStopped });
  scope.defer(() => {
    // A rejection is the exception that has stopped the driver, or follows from it.
    memory.kernelStopped = Promise.allSettled([memory.kernelStopped, reconciler.stop()]).then(() => {});
  });
  const ask = kernelAsker(linux, send, connection);
  return {
    set: (order) => reconciler.set(order),
    ask: (request) => scope.spawn(ask(request)),
    stop: () => reconciler.stop(),
  };
}

/** While the driver is stopped, the connections of a drained node are unknown, so the node is not shown as idle. */
function trafficCounters(context: DriverContext): Counters {
  const { connection, scope, speaker, send } = context;
  const linux = openKernel(context);
  scope.defer(() => linux.close());
  const counters = new Counters(connection, linux, speaker, send);
  scope.spawn(counters.run());
  return counters;
}

function openKernel({ connection: { options, clock }, scope, openKernel }: DriverContext): Kernel {
  return (
    openKernel?.() ?? new LinuxKernel(options.netAdmin?.routeProtocol ?? 0, clock, scope.guard, scope.measure)
  );
}

/** A question that was never asked gets no answer either. Core therefore counts no node as dead while this driver is stopped. */
function deadNodes({ connection, scope, send }: DriverContext): ReturnType<typeof nodeAsker> {
  return nodeAsker(send, { signal: connection.signal, spawn: scope.spawn });
}

/**
 * Returns the function to call after a change of the members, which includes the death of a node. While the driver is stopped, only
 * TCP keepalive ends the connections to a dead API server.
 */
function deadApiServers({ connection: { route, cluster }, scope, speaker }: DriverContext): () => void {
  const follow = (): void => route.follow(speaker.view.deadNodes, cluster);
  guardedInformer(cluster.slices, scope).subscribe({
    changed: ({ service }) => service === apiService && follow(),
    removed() {},
  });
  return follow;
}

/** A stopped driver releases no DHCP lease, so each address stays valid until its lease expires. */
function dhcp({ connection, scope, speaker }: DriverContext): DhcpPools {
  const { options, version, log, clock } = connection;
  const pools = new DhcpPools({
    node: options.nodeName,
    log,
    clock,
    interfaces: () => speaker.view.interfaces ?? [],
    changed: () => version.bump(),
  });
  scope.defer(() => pools.stop());
  return pools;
}

/** Without a result, core waits for kube-proxy for a limited time, and then announces the Service anyway. */
function proxyChecks({ connection, memory, send }: DriverContext): ProxyChecks {
  const { options, cluster, clock, signal } = connection;
  const checks = new ProxyChecks({
    nodeAddresses: () => [...(cluster.nodes.get(options.nodeName)?.internalIPs ?? []), "127.0.0.1"],
    found: (service, result) => send({ type: "proxy-check", service, result }),
    signal,
    clock,
  });
  checks.set(memory.proxyChecks);
  return checks;
}

/** While the driver is stopped, its objects stay as they are. All speakers still read the same last announcer from them. */
function layer2Statuses({ connection, scope, incumbents, memory }: DriverContext): L2Statuses {
  const { options, client, namespace, cluster, log, clock, signal } = connection;
  const statuses = new L2Statuses({
    ...{ client, namespace, log, clock, signal, incumbents },
    node: options.nodeName,
    informer: guardedInformer(cluster.l2Statuses, scope),
    isSplit: (service) => addressCount(cluster.services.get(service)?.annotations ?? {}) !== 1,
    pod: ownPod(client, namespace, options.podName),
    isRecordOnly: options.recordOnly,
  });
  for (const [service, addresses] of memory.layer2Addresses) statuses.set(service, addresses);
  if (memory.areStatusesComplete) statuses.start();
  return statuses;
}

function bgpStatuses({ connection, bgp, memory }: DriverContext): BgpStatuses {
  const { options, client, namespace, log, clock, signal } = connection;
  const statuses = new BgpStatuses({ options, client, namespace, log, clock, signal });
  statuses.sessions(bgp.sessions());
  for (const [service, peers] of memory.bgpPeers) statuses.servicePeers(service, peers);
  if (memory.areStatusesComplete) statuses.start();
  return statuses;
}

/** Kubernetes events that occur while the driver is stopped are lost. */
function events({ connection }: DriverContext): ServiceEvents {
  const { options, client, namespace, cluster, log, clock } = connection;
  return new ServiceEvents({
    recorder: new EventRecorder(client, { component: "metallb-speaker", host: options.nodeName, log, clock }),
    node: options.nodeName,
    service: (key) => cluster.services.get(key),
    peer: (name) => ({
      namespace,
      uid: [...cluster.peers.values()].find(({ metadata }) => metadata.name === name)?.metadata.uid,
    }),
    clock,
  });
}

type CountedMetrics = Pick<SpeakerMetrics, "updates" | "ringVerdicts" | "conflictFrames" | "moved">;

/** The counters keep their values across a failure. The series of the process and of the stopped features are always served. */
function metrics({ connection }: DriverContext): CountedMetrics {
  const { updates, ringVerdicts, conflictFrames } = connection.metrics;
  return { updates, ringVerdicts, conflictFrames, moved: (change) => connection.metrics.moved(change) };
}

function addressProbes({ connection: { options }, speaker: { view } }: DriverContext): Prober {
  return new Prober({
    interfaces: () => view.interfaces ?? [],
    pools: () => view.config.pools.flatMap(({ ranges }) => ranges),
    subnets: () => view.reported.last(options.nodeName)?.interfaces ?? [],
  });
}

/** While the gate is stopped, `Rollout.waitingWithoutGate` decides when the speaker is ready. */
function rolloutGate({ connection, scope, speaker, bgp, rollout }: DriverContext): RolloutGate {
  const gate = new RolloutGate(connection, speaker, bgp, rollout);
  scope.spawn(gate.run());
  return gate;
}

/** Without the watch, every stop counts as a restart, and the tables that open connections need stay in the kernel. */
function uninstallWatch({ connection, scope }: DriverContext): UninstallWatch {
  const watch = new UninstallWatch(connection);
  scope.defer(() => watch.stop());
  return watch;
}

/** While the driver is stopped, core goes on with the last limit that it was told. */
function cpuWatch({ connection, send }: DriverContext): void {
  watchCpuLimit(connection, (millicores) => send({ type: "cpu-limit", millicores }));
}

function memoryWatch({ connection }: DriverContext): { isFull: boolean } {
  const memory = { isFull: false };
  watchMemoryLimit(connection, (isFull) => {
    memory.isFull = isFull;
    connection.version.bump();
  });
  return memory;
}

/** The files' first content outlives a failure of the driver. */
function fileWatch({ connection, scope, memory }: DriverContext): StartupFiles {
  const { options } = connection;
  memory.startupFiles ??= new StartupFiles([
    options.excludedInterfacesFile ?? excludedInterfacesFile,
    ...(options.isMemberlistDisabled ? [] : [options.memberlistSettingsFile ?? settingsFile]),
  ]);
  scope.spawn(memory.startupFiles.watch(connection));
  return memory.startupFiles;
}
