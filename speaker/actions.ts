import type { DataPlaneAction, SpeakerAction } from "#core/speaker/mod.ts";
import type { Logger } from "#io/mod.ts";
import type { BgpSpeaker, BgpStatuses, Routes } from "./bgp/mod.ts";
import { peerSettings } from "./bgp/mod.ts";
import type { ServiceEvents } from "./cluster/mod.ts";
import type { DataPlane } from "./data_plane/mod.ts";
import type { ProxyChecks } from "./delivery/mod.ts";
import type { DhcpPools } from "./dhcp/mod.ts";
import type { kernelAsker, Reconciler } from "./kernel/mod.ts";
import type { L2Statuses } from "./layer2/mod.ts";
import type { Gossip, nodeAsker } from "./members/mod.ts";
import type { SpeakerMetrics } from "./metrics.ts";
import type { Version } from "./status.ts";
import type { Counters } from "./traffic/mod.ts";

/** What a speaker acts on. One that only records has no data plane, memberlist or BGP statuses. */
export interface Outputs {
  readonly dataPlane?: DataPlane;
  readonly gossip?: Gossip;
  readonly askNode: ReturnType<typeof nodeAsker>;
  readonly bgp: BgpSpeaker;
  readonly routes: Routes;
  readonly reconciler: Reconciler;
  readonly askKernel: ReturnType<typeof kernelAsker>;
  readonly dhcp: DhcpPools;
  readonly proxyChecks: ProxyChecks;
  readonly l2Statuses: L2Statuses;
  readonly bgpStatuses?: BgpStatuses;
  readonly counters?: Counters;
  readonly events: ServiceEvents;
  readonly metrics: SpeakerMetrics;
  readonly version: Version;
  readonly log: Logger;
}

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
  answered: toDataPlane,
  "set-bfd-sessions": toDataPlane,
  "send-tries": toDataPlane,
  "ask-in-advance": toDataPlane,
  "end-stand-in": toDataPlane,
  "set-facts": toDataPlane,

  "set-kernel": (order, { reconciler }) => reconciler.set(order),
  "resolve-neighbours": (request, { askKernel }) => void askKernel(request),
  "probe-paths": (request, { askKernel }) => void askKernel(request),
  "forget-flows": (request, { askKernel }) => void askKernel(request),

  "set-peers"({ peers, isDraining }, { routes, bgp }) {
    routes.setPeers(peerSettings(peers));
    bgp.setDraining(isDraining);
  },
  "change-routes": ({ changes }, { routes }) => routes.apply(changes),
  "set-bfd-state": ({ address, vrf, state }, { bgp }) => bgp.bfdChanged(address, vrf, state),

  join({ addresses }, { gossip }) {
    // It listens only from now on: others elect a member, so it must not be one while it waits for the API server.
    void gossip?.start();
    gossip?.setSeeds(addresses);
  },
  "probe-rarely": ({ isRare }, { gossip }) => gossip?.probeRarely(isRare),
  "declare-dead": ({ node }, { gossip }) => gossip?.declareDead(node),
  "confirm-alive": ({ node }, { gossip }) => gossip?.confirmAlive(node),
  "ask-node": (action, { askNode }) => askNode(action),
  "ask-member": ({ node }, { gossip }) => gossip?.askMember(node),

  "run-dhcp": ({ own, pools }, { dhcp }) => dhcp.set(own, pools),
  "check-proxy": ({ checks }, { proxyChecks }) => proxyChecks.set(checks),

  "write-l2-status": ({ service, addresses }, { l2Statuses }) => l2Statuses.set(service, addresses),
  "write-bgp-status": ({ service, peers }, { bgpStatuses }) => bgpStatuses?.servicePeers(service, peers),
  "delete-old-statuses"(_, { l2Statuses, bgpStatuses }) {
    l2Statuses.start();
    bgpStatuses?.start();
  },
  "report-assigned": ({ service, protocol }, { events }) => events.nodeAssigned(service, protocol),
  "report-failure": ({ services, why }, { events }) => events.announceFailed(services, why),
  "report-takeover": (takeover, { events }) => events.announcerLost(takeover.services, takeover),
  "report-not-delivering": ({ service, why }, { events }) => events.nodeNotDelivering(service, why),
  "report-routes-refused": ({ peer, why }, { events }) => events.routesRefused(peer, why),
  "report-conflict"({ services, conflict }, { events, metrics }) {
    metrics.conflictFrames.inc({ ip: conflict.address });
    events.addressConflict(services, conflict);
  },

  "record-change"({ change }, { metrics, log }) {
    const { kind, protocol, why } = change;
    log[kind === "conflict" || kind === "lost" ? "warn" : "info"](`address ${kind}`, {
      ...change,
      why: why.code,
    });
    if (protocol === "layer2" && kind !== "conflict") metrics.moved(change);
  },
  "count-decision": (_, { metrics }) => metrics.updates.inc(),
  "count-ring-verdicts": ({ count }, { metrics }) => metrics.ringVerdicts.inc(count),
  "forget-address": ({ address }, { metrics }) => metrics.conflictFrames.remove({ ip: address }),
  log: ({ level, message, fields }, { log }) => log[level](message, fields),
  "publish-measurements": ({ services }, { version }) => version.refresh(services),
};

export function carryOut(action: SpeakerAction, outputs: Outputs): void {
  handlers[action.do](action as never, outputs);
}
