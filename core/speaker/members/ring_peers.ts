/* Builds the list of speakers that the heartbeat ring, the fast failure detector, exchanges heartbeats with. */
import type { NodeView } from "#core/ipam/mod.ts";
import type { HeartbeatPeer } from "../data_plane.ts";
import type { Members } from "./members.ts";

/** The speaker's settings that say where it listens. */
export interface RingSettings {
  readonly nodeName: string;
  /** The address at which the other speakers reach this one. */
  readonly memberlistAddress: string;
  /** The port of memberlist. Heartbeats use the next one. */
  readonly memberlistPort: number;
  /** As in MetalLB, memberlist is disabled without a bind address or without labels. */
  readonly isMemberlistDisabled?: boolean;
}

/** The well-known label of Kubernetes. A node's monitoring nodes are chosen from different zones. */
const zoneLabel = "topology.kubernetes.io/zone";

/** Returns the members of the ring: every known speaker, and this node, whose zone counts too. */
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
