import type { Speaker, SpeakerEvent } from "#core/speaker/mod.ts";
import { logLineOf, type Meter } from "#core/supervisor/mod.ts";
import { defaultGateways } from "#io/mod.ts";
import { sharedValue } from "#k8s/mod.ts";
import type { Outputs } from "./actions.ts";
import { BgpSpeaker, Routes } from "./bgp/mod.ts";
import type { Connection, SpeakerDependencies } from "./connection.ts";
import { DriverMemory } from "./driver_context.ts";
import { Incumbents } from "./layer2/mod.ts";
import { Rollout } from "./rollout_gate.ts";
import { superviseDrivers } from "./supervised_drivers.ts";

interface Given extends Pick<Outputs, "dataPlane" | "gossip">, Pick<SpeakerDependencies, "openKernel"> {
  /** Aborts when the speaker has stopped. Some drivers still work after it has begun to stop. */
  readonly finished: AbortSignal;
  readonly meter?: Meter;
}

/** Creates the drivers on which a speaker acts, and connects them so that what they learn reaches its core as events. */
export function openOutputs(
  connection: Connection,
  { dataPlane, gossip, openKernel, finished, meter }: Given,
  speaker: Speaker,
  send: (event: SpeakerEvent) => void,
): Outputs {
  const { options, cluster, metrics, version, log } = connection;

  dataPlane?.onEvent((event) => {
    if (event.type === "feature-changed") {
      const { level, message, fields } = logLineOf(event.change);
      log[level](message, fields);
      return;
    }
    if (event.type === "interfaces" || event.type === "default-routes-changed")
      send({ type: "gateways", gateways: defaultGateways() });
    // Thousands of addresses have the same interfaces, so their events share one list to save memory.
    send(event.type === "announced" ? { ...event, interfaces: sharedValue(event.interfaces) } : event);
  });
  gossip?.onChange(({ member }) => send({ type: "gossip", member }));
  gossip?.onOtherKey((address) => send({ type: "other-key", address }));
  if (dataPlane) gossip?.refuteAfter(() => dataPlane.ping());
  gossip?.onListening((fd, port) => dataPlane?.sharePort(fd, port));

  const bgp: BgpSpeaker = new BgpSpeaker({
    nodeName: options.nodeName,
    keepAlive: dataPlane && ((order) => dataPlane.keepBgpAlive(order)),
    onChange(sessions) {
      send({ type: "bgp-sessions", sessions, imports: bgp.imports() });
      drivers["bgp-statuses"].call((statuses) => statuses.sessions(sessions));
    },
    log: (level, peer, message) => log[level](message, { protocol: "bgp", peer }),
  });
  const routes = new Routes(bgp, (services) => send({ type: "routes-progressed", services }));

  const incumbents = new Incumbents(cluster.l2Statuses);
  const rollout = new Rollout(connection, speaker, bgp);
  const memory = new DriverMemory();
  const essentials = { speaker, bgp, incumbents, rollout, memory, openKernel, send };
  const drivers = superviseDrivers(connection, essentials, finished, meter);
  metrics.watchStoppedFeatures(speaker);
  metrics.collectThrough(drivers.metrics);
  return { dataPlane, gossip, bgp, routes, incumbents, rollout, drivers, memory, metrics, version, log };
}
