/** What happens to open connections when an address moves (docs/connections.md). */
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

/** Undefined if probes have shown that the node can pass the address's packets to the others on its links, and back. */
function whyUnproved(own: NodeFacts, others: readonly NodeFacts[], address: string): Reason | undefined {
  for (const other of others.filter((each) => pathTo(each, own, address))) {
    const pair = [own, other];
    const [blocked] = gatewayTo(other, own, address) ? [] : blockedPaths(pair);
    if (blocked) return reason("connections.path-blocked", { ...blocked, count: 1 });
    if (!pair.every((node) => returnsProbes(node) && node.facts?.passesOn))
      return reason("connections.unproved", { from: other.name, to: own.name });
  }
  return undefined;
}

/** What happens to an address's connections under `metallb.io/serve-from` when the nodes that serve or announce it change. */
export const connectionsAmong: (state: ClusterState, address: string) => ConnectionEffect = computedFor(
  linkIn,
  (state, address) => {
    const living = clusterOf(state).nodes.filter(({ hasSpeaker }) => hasSpeaker);
    const why = living
      .values()
      .map((own) => whyUnproved(own, living, address))
      .find(Boolean);
    return { areKept: !why, why: why ?? reason("connections.all-nodes") };
  },
);

export const cutInSafeMode: ConnectionEffect = { areKept: false, why: reason("connections.safe-mode") };

/** What happens to an address's connections in a planned move at layer 2. */
export function connectionsAfterMove(
  state: ClusterState,
  address: string,
  { from, to }: { readonly from: string; readonly to: string },
): ConnectionEffect {
  const cut = (why: Reason): ConnectionEffect => ({ areKept: false, why });
  const report = state.speakers.announcers.stateOf(to);
  const keptMs = report?.netAdmin?.keepConnectionsMs;
  if (!report || keptMs === undefined) return cut(reason("connections.no-right", { to }));
  if (keptMs === 0) return cut(reason("connections.off", { to }));
  const failure = whyRulesFail(report);
  if (failure) return cut(failure);
  const [earlier, next] = [from, to].map((node) => clusterOf(state).electorate.node(node));
  if (!earlier?.facts || !next || !pathTo(earlier, next, address))
    return cut(reason("connections.no-path", { from, to }));
  const doubt = whyUnproved(next, [earlier], address);
  if (doubt) return cut(doubt);
  return { areKept: true, why: reason("connections.kept", { from, to, duration: shortDuration(keptMs) }) };
}

function shortDuration(ms: number): string {
  if (ms % 3_600_000 === 0) return `${ms / 3_600_000} h`;
  return ms % 60_000 === 0 ? `${ms / 60_000} min` : `${ms / 1_000} s`;
}
