/*
 * Finds the outages that follow from a node's fault, and that are too short for a verdict or also affected the controller. They come from
 * the times that the speakers remember, and merge with the longer outages that the observer has seen itself.
 */
import type { ClusterState } from "#core/cluster/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { isIngressService, isOnOtherCard, timeoutsAfterDeath, unseenLossSeconds } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { movesDuring, type NodeFaults } from "./node_faults.ts";
import { createdAtOf } from "./outage_evidence.ts";
import { type Fault, nodeOf, type Outage } from "./record.ts";

/** An absence begins with the last heartbeat, which came at most this long before the fault. */
export const heartbeatMs = 1_000;
/** A later move does not end the outage that the fault has begun. */
const failoverMaxMs = 60_000;

/**
 * How long clients have failed before a node that the others still hear gives its addresses away, by the fault that it has found. These
 * are the least and the most times, without a failover delay.
 */
const noticedAfterMs: Readonly<Record<string, readonly [least: number, most: number, isPartial?: true]>> = {
  "network.no-carrier": [0, 2_000],
  "network.unreachable": [5_000, 15_000],
  "network.no-gateway": [5_000, 15_000, true],
  "network.packet-loss": [5_000, 60_000, true],
  "network.overloaded": [5_000, 60_000, true],
  "delivery.failed": [0, 4_000],
};

/** The Services whose Pods were all on the node. */
export function servicesOnlyOn(state: ClusterState, node: string, since: WallMs): string[] {
  return [...state.groups.services()].filter((service) => {
    const { endpoints = [] } = state.services.get(service) ?? {};
    const isOlder = createdAtOf(state, service) < since;
    return isOlder && endpoints.length > 0 && endpoints.every(({ nodeName }) => nodeName === node);
  });
}

/** The time in which each ingress may have sent requests to the Pods of a node that died while no controller was observing. */
export function unseenIngressOutages(
  state: ClusterState,
  { node, startedAt, endedAt }: NodeFaults["unreachableSpans"][number],
  now: WallMs,
): Outage[] {
  const ingresses = [...state.groups.services()].filter(
    (service) => isIngressService(state, service) && createdAtOf(state, service) < startedAt,
  );
  const seconds = ingresses.length > 0 ? unseenLossSeconds(state, node) : 0;
  if (seconds === 0) return [];
  const lossEndedAt = Math.min(endedAt, startedAt + seconds * 1_000);
  const times = {
    startedAt,
    startWithinMs: heartbeatMs,
    endedAt: Math.min(now, lossEndedAt),
    isOpen: lossEndedAt > now || undefined,
  };
  const cause = { code: "ingress.dead-backends", about: `Node/${node}`, node };
  return ingresses.map((service) => ({ service, isPartial: true, ...times, ...cause }));
}

/** One outage for each Service whose traffic entered through the faulty node. A node whose speaker alone was gone still delivers. */
export function failoverOutages(state: ClusterState, fault: Fault, now: WallMs): Outage[] {
  if (fault.kind === "split" || fault.kind === "speaker") return [];
  const node = nodeOf(fault);
  const common = { about: `Node/${node}`, node, isFailover: true, endWithinMs: heartbeatMs };
  const found = fault.kind === "not-delivering" ? handovers(state, fault) : takeovers(state, fault, now);
  return found.flatMap(({ services, ...outage }) =>
    Array.from(new Set(services), (service) => ({ ...common, ...outage, service })),
  );
}

type Failover = Pick<
  Outage,
  "startedAt" | "startWithinMs" | "endedAt" | "endWithinMs" | "isPartial" | "code" | "why"
> & {
  readonly services: readonly string[];
};

function handovers(state: ClusterState, fault: Fault): Failover[] {
  const { why } = fault;
  const code = why?.code ?? "delivery.failed";
  const [least = 0, most = 0, isPartial] = noticedAfterMs[code] ?? [];
  const reports = state.speakers.announcers.states();
  const delayMs = why ? (state.speakers.announcers.stateOf(nodeOf(fault))?.takeover?.delayMs ?? 0) : 0;
  return movesDuring(fault, reports).map(({ addresses, at }) => ({
    services: holdersOf(state, addresses),
    startedAt: Math.round(Math.min(at, fault.startedAt) - delayMs - (least + most) / 2),
    startWithinMs: (most - least) / 2 + heartbeatMs,
    endedAt: Math.round(at),
    ...{ isPartial, code, why },
  }));
}

function takeovers(state: ClusterState, fault: Fault, now: WallMs): Failover[] {
  const { startedAt, endedAt } = fault;
  const node = nodeOf(fault);
  const why = reason("move.node-lost", { from: node });
  const common = { startedAt, startWithinMs: heartbeatMs, code: "failover", why };
  const speaker = state.speakers.all().find((each) => each.node === node);
  const atLayer2 = movesDuring(fault, state.speakers.announcers.states())
    .filter(({ at, tookMs }) => tookMs !== undefined && at - startedAt < failoverMaxMs)
    .flatMap(({ addresses, at }) =>
      addresses.map(
        (address): Failover => ({
          ...common,
          ...(speaker &&
            isOnOtherCard(speaker, address) && { code: "failover.unconfirmed", isPartial: true }),
          services: holdersOf(state, [address]),
          endedAt: Math.round(Math.min(at, endedAt)),
        }),
      ),
    );
  const overBgp = (speaker && endedAt === Infinity ? timeoutsAfterDeath(state, speaker) : []).map(
    ({ peer, seconds }): Failover => ({
      ...common,
      services:
        speaker?.state?.routes.flatMap(({ peers, services }) => (peers.includes(peer) ? services : [])) ?? [],
      endedAt: Math.min(now, startedAt + seconds * 1_000),
      isPartial: true,
    }),
  );
  const outlasted = { ...common, code: "failover.waited", why: undefined, endedAt };
  return [...atLayer2, ...overBgp, { ...outlasted, services: servicesThatStayed(state, fault) }];
}

/** The layer 2 Services that a node has kept, because it has returned within the failover delay. */
function servicesThatStayed({ speakers }: ClusterState, fault: Fault): string[] {
  const {
    announcements = [],
    takeover,
    clockOffsetMs = 0,
  } = speakers.announcers.stateOf(nodeOf(fault)) ?? {};
  if (fault.moved || fault.endedAt - fault.startedAt > (takeover?.delayMs ?? 0) + heartbeatMs) return [];
  return announcements.flatMap(({ since, services }) =>
    since + clockOffsetMs < fault.startedAt ? services : [],
  );
}

function holdersOf({ groups }: ClusterState, addresses: readonly string[]): string[] {
  return addresses.flatMap((address) => [...groups.holdersOf(address)]);
}
