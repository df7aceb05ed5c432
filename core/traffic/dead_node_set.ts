/*
 * The nftables set `dead_nodes`, with which one datagram turns on rules that were installed in advance.
 *
 * Rules that are computed after a node's death come late: the more Services there are, and the less CPU time the speaker gets, the
 * later. The rules that avoid a dead node therefore exist all the time, and look the node up in this set. The speaker's worker
 * thread fills the set as soon as the heartbeat ring decides (speaker/data_plane/dead_node_signals.ts). It sends a datagram to
 * itself, whose packet priority names the node. A transaction would wait for those of other programs, such as kube-proxy.
 *
 * The ring knows only that a speaker is gone, and its node may still work. A rule that depends on this set must therefore affect
 * only new connections, and must do no lasting harm if the node works.
 */

import { sha256 } from "#core/bytes/mod.ts";
import { formatClassId, type NftChain, nftSet } from "#core/kernel/mod.ts";
import { deadNodeTimeoutMs } from "#core/time/mod.ts";

/** A node's number is in the low bits of a packet priority. */
export const nodeNumberCount = 2 ** 20;
/** The set has this element while it has any node, so that a healthy cluster needs only one lookup. */
export const anyNode = 0;
/** The high bits of a signal's packet priority. */
export const deadNodeSignals = { add: 0x6e00_0000, delete: 0x6e10_0000 } as const;

const nodeInPriority = `meta priority & ${formatClassId(nodeNumberCount - 1)}`;
const anyNodeKey = `meta priority & ${formatClassId(anyNode)}`;

/** These conditions need {@link deadNodeSets} and {@link deadNodeChains} in their table. */
export const isAnyNodeDead = `${anyNodeKey} @dead_nodes`;
export const isNoNodeDead = `${anyNodeKey} != @dead_nodes`;
/** These conditions test the node whose number an earlier statement has stored in the packet's priority. */
export const isNodeDead = `${nodeInPriority} @dead_nodes`;
export const isNodeAlive = `${nodeInPriority} != @dead_nodes`;
/** A packet must not leave with such a number, which traffic control would read. */
export const clearPriority = "meta priority set none";

export const deadNodeSets = {
  dead_nodes: nftSet(
    `type classid; flags dynamic, timeout; timeout ${deadNodeTimeoutMs / 1_000}s; size 8192;`,
  ),
};

export const deadNodeChains: Record<string, NftChain> = {
  signals: {
    // The chain runs before conntrack, which would drop the datagram if its table is full.
    hook: { type: "filter", name: "output", priority: -300 },
    rules: [
      `${isSignal("add")} notrack update @dead_nodes { ${nodeInPriority} } update @dead_nodes { ${anyNodeKey} }`,
      `${isSignal("delete")} notrack delete @dead_nodes { ${nodeInPriority} }`,
    ],
  },
};

const cachedNumbersMax = 8_192;
const cachedNumbers = new Map<string, number>();

/**
 * Returns the number by which the rules know a node. It is a hash of the name, so both threads and the next speaker agree on it.
 * Among 1,000 nodes, a dead one shares its number with a chance of 0.1%. New connections then avoid the other node too.
 */
export function nodeNumber(node: string): number {
  if (cachedNumbers.size >= cachedNumbersMax) cachedNumbers.clear();
  return cachedNumbers.getOrInsertComputed(node, () => {
    const hash = new DataView(sha256(new TextEncoder().encode(node)).buffer).getUint32(0);
    return 1 + (hash % (nodeNumberCount - 1));
  });
}

function isSignal(name: keyof typeof deadNodeSignals): string {
  return `meta priority & ${formatClassId(-nodeNumberCount)} == ${formatClassId(deadNodeSignals[name])} oifname "lo"`;
}
