/*
 * A client in the nodes' subnet sends its requests for a routed address to the router, but the node replies to it directly. A stateful
 * firewall on the router then sees one direction only, and may drop everything after the SYN. The delivery check sends only SYNs
 * through the router, so it cannot notice that.
 */
import type { ClusterState } from "#core/cluster/mod.ts";
import type { Decision, TraceStep } from "#core/ipam/mod.ts";
import { formatPrefix, prefixContains } from "#core/net/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { expectedRoutes, isAdvertised } from "./expected.ts";

/** One note for each subnet that a node shares with a router of the Service. */
export function directReplySteps(state: ClusterState, { service }: Decision): TraceStep[] {
  if (isAdvertised(state, service, "l2Advertisements")) return [];
  const peerBySubnet = new Map<string, string>();
  for (const { node, peer } of expectedRoutes(state, service)) {
    const router = state.config.peers.find(({ name }) => name === peer)?.peerAddress;
    const subnets = node.facts?.interfaces.flatMap(({ connected }) => connected) ?? [];
    const shared = router && subnets.find((subnet) => prefixContains(subnet, router));
    if (shared) peerBySubnet.set(formatPrefix(shared), peer);
  }
  return Array.from(peerBySubnet, ([subnet, peer]) => ({
    stage: "announcer",
    subject: peer,
    verdict: "noted",
    why: reason("return.direct", { subnet }),
  }));
}
