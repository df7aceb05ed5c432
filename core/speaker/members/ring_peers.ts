import type { NodeView } from "#core/ipam/mod.ts";
import type { HeartbeatPeer } from "../data_plane.ts";
import type { Members } from "./members.ts";

export interface RingSettings {
  readonly nodeName: string;
  /** Address by which the other speakers reach this one. */
  readonly memberlistAddress: string;
  /** Port of memberlist; heartbeats use the next one. */
  readonly memberlistPort: number;
  /** As in MetalLB: without a bind address, or without labels. */
  readonly isMemberlistDisabled?: boolean;
}

/** kubernetes.io "Well-Known Labels": watchers are chosen from different zones. */
const zoneLabel = "topology.kubernetes.io/zone";

/** The members of the ring: every speaker with a Pod, and this node, whose zone counts too. */
export function ringPeers(
  options: RingSettings,
  members: Pick<Members, "list">,
  nodes: Pick<ReadonlyMap<string, NodeView>, "get">,
): HeartbeatPeer[] {
  if (options.isMemberlistDisabled) return [];
  const port = options.memberlistPort + 1;
  const own = { node: options.nodeName, address: options.memberlistAddress, port };
  const others = members
    .list()
    .map(({ node, address, gossip }) => ({ node, address, port: gossip?.fastPort ?? port }));
  return [own, ...others].map((peer) => {
    const zone = nodes.get(peer.node)?.labels[zoneLabel];
    return zone ? { ...peer, zone } : peer;
  });
}
