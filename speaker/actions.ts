/*
 * Carries out the actions that the speaker's core returns, by handing each one to its driver.
 */
import type { DataPlaneAction, SpeakerAction } from "#core/speaker/mod.ts";
import type { Logger } from "#io/mod.ts";
import type { BgpSpeaker, Routes } from "./bgp/mod.ts";
import { peerSettings } from "./bgp/mod.ts";
import type { DataPlane } from "./data_plane/mod.ts";
import type { DriverMemory, Essentials } from "./driver_context.ts";
import type { KernelRequest } from "./kernel/mod.ts";
import type { Gossip } from "./members/mod.ts";
import type { SpeakerMetrics } from "./metrics.ts";
import type { Rollout } from "./rollout_gate.ts";
import type { Version } from "./status.ts";
import type { Drivers } from "./supervised_drivers.ts";

/** The drivers on which a speaker acts. A speaker that only records has no data plane and no memberlist. */
export interface Outputs {
  readonly dataPlane?: DataPlane;
  readonly gossip?: Gossip;
  readonly bgp: BgpSpeaker;
  readonly routes: Routes;
  readonly incumbents: Essentials["incumbents"];
  readonly rollout: Rollout;
  /** The optional drivers, which run under supervision. */
  readonly drivers: Drivers;
  readonly memory: DriverMemory;
  /** Only the counter of failures is used directly. The other metrics are among the drivers. */
  readonly metrics: Pick<SpeakerMetrics, "countFailure">;
  readonly version: Version;
  readonly log: Logger;
}

const askKernel = (request: KernelRequest, { drivers }: Outputs) =>
  drivers.kernel.call((kernel) => kernel.ask(request));
const toDataPlane = (action: DataPlaneAction, { dataPlane }: Outputs) => dataPlane?.send(action);

const handlers: {
  readonly [Name in SpeakerAction["do"]]: (
    action: Extract<SpeakerAction, { do: Name }>,
    outputs: Outputs,
  ) => void;
} = {
  answer: toDataPlane,
  "back-up": toDataPlane,
  "announce-again": toDataPlane,
  "set-isolation": toDataPlane,
  "set-backups": toDataPlane,
  "set-ring": toDataPlane,
  "set-gone": toDataPlane,
  "set-takeover-delay": toDataPlane,
  "set-safe-mode": toDataPlane,
  "set-bfd-sessions": toDataPlane,
  "send-checks": toDataPlane,
  "watch-clients": toDataPlane,
  "ask-in-advance": toDataPlane,
  "end-stand-in": toDataPlane,
  "check-networks": toDataPlane,
  "note-lost-syns": toDataPlane,
  "avoid-node": toDataPlane,
  "hold-resets": toDataPlane,
  "release-resets": toDataPlane,
  "set-facts": toDataPlane,

  "set-kernel": (order, { drivers }) => drivers.kernel.call((kernel) => kernel.set(order)),
  "resolve-neighbours": askKernel,
  "probe-paths": askKernel,
  "delete-flows": askKernel,

  "set-peers"({ peers, isDraining }, { routes, bgp }) {
    routes.setPeers(peerSettings(peers));
    bgp.setDraining(isDraining);
  },
  "change-routes": ({ changes }, { routes }) => routes.apply(changes),
  "set-bfd-state": ({ address, vrf, state }, { bgp }) => bgp.bfdChanged(address, vrf, state),

  join({ addresses }, { gossip }) {
    // memberlist listens only from now on. Others elect any member, so this speaker must not be one while it waits for
    // the API server.
    void gossip?.start();
    gossip?.setSeeds(addresses);
  },
  "probe-rarely": ({ isRare }, { gossip }) => gossip?.probeRarely(isRare),
  "declare-dead": ({ node }, { gossip }) => gossip?.declareDead(node),
  "confirm-alive": ({ node }, { gossip }) => gossip?.confirmAlive(node),
  "ask-node": (action, { drivers }) => drivers["dead-nodes"].call((askNode) => askNode(action)),

  "run-dhcp": ({ own, pools }, { drivers }) => drivers.dhcp.call((dhcp) => dhcp.set(own, pools)),
  "check-proxy"({ checks }, { drivers, memory }) {
    memory.proxyChecks = checks;
    drivers["proxy-checks"].call((proxyChecks) => proxyChecks.set(checks));
  },

  "write-l2-status"({ service, addresses }, { drivers, memory }) {
    memory.setLayer2Addresses(service, addresses);
    drivers["layer2-statuses"].call((statuses) => statuses.set(service, addresses));
  },
  "write-bgp-status"({ service, peers }, { drivers, memory }) {
    memory.setBgpPeers(service, peers);
    drivers["bgp-statuses"].call((statuses) => statuses.servicePeers(service, peers));
  },
  "delete-old-statuses"(_, { drivers, memory }) {
    memory.areStatusesComplete = true;
    drivers["layer2-statuses"].call((statuses) => statuses.start());
    drivers["bgp-statuses"].call((statuses) => statuses.start());
  },
  "report-assigned": ({ service, protocol }, { drivers }) =>
    drivers.events.call((events) => events.nodeAssigned(service, protocol)),
  "report-failure": ({ services, why }, { drivers }) =>
    drivers.events.call((events) => events.announceFailed(services, why)),
  "report-takeover": (takeover, { drivers }) =>
    drivers.events.call((events) => events.announcerLost(takeover.services, takeover)),
  "report-not-delivering": ({ service, why }, { drivers }) =>
    drivers.events.call((events) => events.nodeNotDelivering(service, why)),
  "report-routes-refused": ({ peer, why }, { drivers }) =>
    drivers.events.call((events) => events.routesRefused(peer, why)),
  "report-conflict"({ services, conflict }, { drivers }) {
    drivers.metrics.call((metrics) => metrics.conflictFrames.inc({ ip: conflict.address }));
    drivers.events.call((events) => events.addressConflict(services, conflict));
  },

  "record-change"({ change }, { drivers, log }) {
    const { kind, protocol, why } = change;
    log[kind === "conflict" || kind === "lost" ? "warn" : "info"](`address ${kind}`, {
      ...change,
      why: why.code,
    });
    if (protocol === "layer2" && kind !== "conflict")
      drivers.metrics.call((metrics) => metrics.moved(change));
  },
  "count-decision": (_, { drivers }) => drivers.metrics.call((metrics) => metrics.updates.inc()),
  "count-feature-failure": ({ feature }, { metrics }) => metrics.countFailure(feature),
  "count-ring-verdicts": ({ count }, { drivers }) =>
    drivers.metrics.call((metrics) => metrics.ringVerdicts.inc(count)),
  "forget-address": ({ address }, { drivers }) =>
    drivers.metrics.call((metrics) => metrics.conflictFrames.remove({ ip: address })),
  log: ({ level, message, fields }, { log }) => log[level](message, fields),
  "publish-measurements": ({ services }, { version }) => version.refresh(services),
};

export function carryOut(action: SpeakerAction, outputs: Outputs): void {
  handlers[action.do](action as never, outputs);
}
