import type { CheckAttempt } from "./batch.ts";
import { neighbourPort } from "./messages.ts";
import type { LinkCheck } from "./types.ts";

/**
 * One attempt of the delivery check on the link, which tests a client's first step: another node asks for the address by ARP
 * or NDP. If no answer comes, both nodes send a request at the same time. This node fails if the other node receives its
 * request, while it does not receive the other node's. That test still works after the address has moved away, so the
 * address returns only when the fault is over.
 *
 * - `turn` selects the first neighbour to ask.
 * - `isAnnounced` is true if this node announces the address.
 * - `isInDoubt` is true if the last attempt did not pass, so that both nodes send at once.
 * - `isLinkConfirmed` is true if other frames are known to pass between the nodes. Otherwise their subnets may only look the
 *   same.
 */
export function* linkAttempt(
  { neighbours }: LinkCheck,
  {
    turn,
    isAnnounced,
    isInDoubt,
    isLinkConfirmed,
  }: { turn: number } & Record<"isAnnounced" | "isInDoubt" | "isLinkConfirmed", boolean>,
): CheckAttempt {
  for (let step = isInDoubt || !isAnnounced ? 1 : 0; step <= neighbours.length; step++) {
    const {
      node: by,
      destination,
      own,
    } = neighbours[(turn + step) % neighbours.length] as LinkCheck["neighbours"][number];
    const asking = { by, destination, syns: 0, acks: 0 };
    const [theirs, ours] = yield [
      asking,
      step > 0 ? { ...asking, by: undefined, destination: own } : undefined,
    ];
    if (theirs?.answered || (ours?.hasHeard && !isAnnounced)) return { result: "answers", by };
    if (!theirs?.sent || !ours?.sent) continue;
    // A Wi-Fi bridge or a switch may answer with its own MAC, and forward the packets.
    if (theirs.elsewhere > 0 && isAnnounced) return { result: "unconfirmed" };
    if (theirs.hasHeard && !ours.hasHeard)
      return {
        result: "fails",
        failure: { address: destination.address, port: neighbourPort, by, reference: by },
      };
    if (isAnnounced) return { result: isLinkConfirmed || ours.hasHeard ? "silent" : "unconfirmed" };
  }
  return { result: "unknown" };
}
