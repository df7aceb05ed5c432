import { addressCount } from "#core/config/mod.ts";
import type { Speaker, SpeakerEvent } from "#core/speaker/mod.ts";
import { logLineOf } from "#core/supervisor/mod.ts";
import { defaultGateways } from "#io/mod.ts";
import { ownPod, sharedValue } from "#k8s/mod.ts";
import type { Outputs } from "./actions.ts";
import { BgpSpeaker, openBgpStatuses, Routes } from "./bgp/mod.ts";
import { ServiceEvents } from "./cluster/mod.ts";
import type { Connection } from "./connection.ts";
import { ProxyChecks } from "./delivery/mod.ts";
import { DhcpPools } from "./dhcp/mod.ts";
import { type Kernel, kernelAsker, LinuxKernel, Reconciler } from "./kernel/mod.ts";
import { L2Statuses } from "./layer2/mod.ts";
import { nodeAsker } from "./members/mod.ts";
import { Counters } from "./traffic/mod.ts";

/** Opens what a speaker acts on. What they learn from the network is sent back as events. */
export function openOutputs(
  connection: Connection,
  { dataPlane, gossip, ...given }: Pick<Outputs, "dataPlane" | "gossip"> & { kernel?: Kernel },
  speaker: Speaker,
  send: (event: SpeakerEvent) => void,
): Outputs {
  const { options, client, namespace, cluster, recorder, metrics, version, log, clock, signal } = connection;
  const { nodeName: node, recordOnly } = options;
  const kernel = given.kernel ?? new LinuxKernel(options.netAdmin?.routeProtocol ?? 0, clock);
  const api = { client, namespace, log, clock, signal };

  dataPlane?.onEvent((event) => {
    if (event.type === "feature-changed") {
      const { level, message, fields } = logLineOf(event.change);
      log[level](message, fields);
      return;
    }
    if (event.type === "interfaces") send({ type: "gateways", gateways: defaultGateways() });
    // Thousands of addresses have the same interfaces.
    send(event.type === "announced" ? { ...event, interfaces: sharedValue(event.interfaces) } : event);
  });
  gossip?.onChange(({ member }) => send({ type: "gossip", member }));
  gossip?.onOtherKey((address) => send({ type: "other-key", address }));
  if (dataPlane) gossip?.refuteAfter(() => dataPlane.ping());
  gossip?.onAnswer((node) => dataPlane?.send({ do: "answered", node }));

  const bgpStatuses = openBgpStatuses({ ...api, options });
  const bgp = new BgpSpeaker({
    nodeName: node,
    onChange(sessions) {
      send({ type: "bgp-sessions", sessions, imports: bgp.imports() });
      bgpStatuses?.sessions(sessions);
    },
    log: (level, peer, message) => log[level](message, { protocol: "bgp", peer }),
  });
  const routes = new Routes(bgp, (services) => send({ type: "routes-progressed", services }));

  const dhcp = new DhcpPools({
    node,
    log,
    clock,
    interfaces: () => speaker.view.interfaces ?? [],
    changed: () => version.bump(),
  });
  const proxyChecks = new ProxyChecks({
    nodeAddresses: () => [...(cluster.nodes.get(node)?.internalIPs ?? []), "127.0.0.1"],
    found: (service, result) => send({ type: "proxy-check", service, result }),
    signal,
    clock,
  });
  const l2Statuses = new L2Statuses({
    ...api,
    node,
    informer: cluster.l2Statuses,
    isSplit: (service) => addressCount(cluster.services.get(service)?.annotations ?? {}) !== 1,
    pod: ownPod(client, namespace, options.podName),
    isRecordOnly: recordOnly,
  });
  const events = new ServiceEvents({
    recorder,
    node,
    service: (key) => cluster.services.get(key),
    peer: (name) => ({
      namespace,
      uid: [...cluster.peers.values()].find(({ metadata }) => metadata.name === name)?.metadata.uid,
    }),
    clock,
  });
  return {
    dataPlane,
    gossip,
    askKernel: kernelAsker(kernel, send, connection),
    askNode: nodeAsker(send, signal),
    bgp,
    routes,
    reconciler: new Reconciler(kernel, {
      send,
      repairing: (area) => metrics.kernelRepairs.inc({ area }),
      log,
      clock,
    }),
    dhcp,
    proxyChecks,
    l2Statuses,
    bgpStatuses,
    counters: options.netAdmin && new Counters(connection, kernel, speaker, send),
    events,
    metrics,
    version,
    log,
  };
}
