/** What happens to open connections when an address moves (docs/connections.md). */
import type { ClusterState, SpeakerState } from "#core/cluster/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { gatewayTo } from "#core/traffic/mod.ts";
import { clusterOf } from "./nodes.ts";
import type { ConnectionEffect } from "./shapes/prediction.ts";

/** Why the nftables rules of a speaker with `--net-admin` have no effect; undefined if they work, or it has none. */
export function whyRulesFail({ node, netAdmin }: SpeakerState): Reason | undefined {
  const { problem, lacksDup, ebpfProxy: proxy } = netAdmin ?? {};
  if (problem !== undefined) return reason("connections.rules-fail", { node, problem });
  if (lacksDup) return reason("connections.no-dup", { node });
  return proxy === undefined ? undefined : reason("connections.ebpf", { node, proxy });
}

/** For a planned move of an address at layer 2. */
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
  if (!earlier?.facts || !next || gatewayTo(earlier, next, address) === undefined)
    return cut(reason("connections.no-path", { from, to }));
  return { areKept: true, why: reason("connections.kept", { from, to, duration: shortDuration(keptMs) }) };
}

function shortDuration(ms: number): string {
  if (ms % 3_600_000 === 0) return `${ms / 3_600_000} h`;
  return ms % 60_000 === 0 ? `${ms / 60_000} min` : `${ms / 1_000} s`;
}
