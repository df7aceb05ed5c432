/*
 * A checking node sends its SYNs to the MAC that the checked node has published. Behind a bridge that rewrites MACs, as a Wi-Fi bridge
 * does, frames to that MAC reach nobody, although the node serves its clients through the bridge's MAC. Such silence proves nothing.
 */
import type { Mac } from "#core/net/mod.ts";
import { macsMax, neighbourPort } from "./messages.ts";
import type { CheckPackets, ReplyCounts } from "./types.ts";

/**
 * Reports unanswered SYNs as not sent, if the network knows the checked node by a MAC that is not its own. `knownMac` reads that MAC
 * for the link of an address from the ARP table, and is called only if some SYNs got no reply at all.
 */
export function withoutMisaddressed(
  packets: readonly CheckPackets[],
  replies: readonly ReplyCounts[],
  knownMac: (address: string) => Mac | undefined,
): ReplyCounts[] {
  return replies.map((counts, at) => {
    const destination = packets[at]?.destination;
    const isSilent = counts.sent > 0 && counts.answered + counts.refused + counts.elsewhere === 0;
    if (!isSilent || !destination || destination.port === neighbourPort) return counts;
    // A routed SYN names no MAC, and a full list may have been cut short.
    if (destination.macs.length === 0 || destination.macs.length >= macsMax) return counts;
    const mac = knownMac(destination.address);
    return mac === undefined || destination.macs.includes(mac) ? counts : { ...counts, sent: 0 };
  });
}
