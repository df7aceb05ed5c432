/*
 * What happens to open connections when an address moves (docs/connections.md). They survive if the node that now gets
 * their packets, the sender, can forward these to the node that serves them, the receiver.
 */
import { type ClusterState, computedFor, type NodeFacts, type SpeakerState } from "#core/cluster/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { gatewayTo, isBlocked, pathTo, returnsProbes } from "#core/traffic/mod.ts";
import { clusterOf } from "./nodes.ts";
import type { ConnectionEffect } from "./shapes/prediction.ts";
import { linkIn } from "./shares.ts";

/** Why the nftables rules of a speaker with `--net-admin` have no effect; undefined if they work, or it has none. */
export function whyRulesFail({ node, netAdmin }: SpeakerState): Reason | undefined {
  const { problem, lacksDup, ebpfProxy: proxy } = netAdmin ?? {};
  if (problem !== undefined) return reason("connections.rules-fail", { node, problem });
  if (lacksDup) return reason("connections.no-dup", { node });
  return proxy === undefined ? undefined : reason("connections.ebpf", { node, proxy });
}

/** The pairs of these nodes whose probes fail, each in its direction. */
export function blockedPaths(nodes: readonly NodeFacts[]): { from: string; to: string; gateway: string }[] {
  const living = nodes.filter(({ hasSpeaker }) => hasSpeaker);
  return living.flatMap((from) =>
    (from.facts?.blockedPaths ? living : []).flatMap((to) => {
      const addresses = to === from ? [] : [...(to.addresses ?? []), ...(to.facts?.linkAddresses ?? [])];
      const gateway = addresses.find((each) => isBlocked(from.facts, each));
      return gateway ? { from: from.name, to: to.name, gateway } : [];
    }),
  );
}

/** Forwarding needs a direct link, because a router would send the packets back to the announcing node. */
function hasLink(sender: NodeFacts, receiver: NodeFacts, address: string): boolean {
  return pathTo(receiver, sender, address) !== undefined;
}

/** Why the link between two nodes may lose the address's packets; undefined if path probes have shown that it works. */
function whyUnproved(sender: NodeFacts, receiver: NodeFacts, address: string): Reason | undefined {
  const areProbesLost = gatewayTo(receiver, sender, address) === undefined;
  const [blocked] = areProbesLost ? blockedPaths([sender, receiver]) : [];
  if (blocked) return reason("connections.path-blocked", { ...blocked, count: 1 });
  const hasForwardingRules = (node: NodeFacts): boolean => node.facts?.passesOn === true;
  if ([sender, receiver].every((node) => returnsProbes(node) && hasForwardingRules(node))) return undefined;
  // The texts name the nodes by the move of the address, which goes against the direction of forwarding.
  return reason("connections.unproved", { from: receiver.name, to: sender.name });
}

/**
 * What happens to an address's connections under `metallb.io/serve-from`, where each node may forward to each other one.
 * All addresses of a link have the same paths, so the answer is cached for the link (`linkIn`).
 */
export const connectionsAmong: (state: ClusterState, address: string) => ConnectionEffect = computedFor(
  linkIn,
  (state, address) => {
    const living = clusterOf(state).nodes.filter(({ hasSpeaker }) => hasSpeaker);
    for (const sender of living)
      for (const receiver of living) {
        const doubt = hasLink(sender, receiver, address) && whyUnproved(sender, receiver, address);
        if (doubt) return broken(doubt);
      }
    return { areKept: true, why: reason("connections.all-nodes") };
  },
);

export const cutInSafeMode: ConnectionEffect = broken(reason("connections.safe-mode"));

/** What happens to an address's connections in a planned move at layer 2. The new node forwards them to the old one. */
export function connectionsAfterMove(
  state: ClusterState,
  address: string,
  { from, to }: { readonly from: string; readonly to: string },
): ConnectionEffect {
  const report = state.speakers.announcers.stateOf(to);
  const keptMs = report?.netAdmin?.keepConnectionsMs;
  if (!report || keptMs === undefined) return broken(reason("connections.no-right", { to }));
  if (keptMs === 0) return broken(reason("connections.off", { to }));
  const failure = whyRulesFail(report);
  if (failure) return broken(failure);
  const sender = clusterOf(state).electorate.node(to);
  const receiver = clusterOf(state).electorate.node(from);
  if (!sender || !receiver?.facts || !hasLink(sender, receiver, address))
    return broken(reason("connections.no-path", { from, to }));
  const doubt = whyUnproved(sender, receiver, address);
  if (doubt) return broken(doubt);
  return { areKept: true, why: reason("connections.kept", { from, to, duration: shortDuration(keptMs) }) };
}

function broken(why: Reason): ConnectionEffect {
  return { areKept: false, why };
}

function shortDuration(ms: number): string {
  if (ms % 3_600_000 === 0) return `${ms / 3_600_000} h`;
  return ms % 60_000 === 0 ? `${ms / 60_000} min` : `${ms / 1_000} s`;
}
