import { neighbourPort } from "./messages.ts";
import type { Trial } from "./round.ts";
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
export function* linkTrial(
  { neighbours }: LinkCheck,
  {
    turn,
    isAnnounced,
    isInDoubt,
    isLinkProven,
  }: { turn: number } & Record<"isAnnounced" | "isInDoubt" | "isLinkProven", boolean>,
): Trial {
  for (let round = isInDoubt || !isAnnounced ? 1 : 0; round <= neighbours.length; round++) {
    const {
      node: by,
      target,
      own,
    } = neighbours[(turn + round) % neighbours.length] as LinkCheck["neighbours"][number];
    const asking = { by, target, syns: 0, acks: 0 };
    const [theirs, ours] = yield [asking, round > 0 ? { ...asking, by: undefined, target: own } : undefined];
    if (theirs?.answered || (ours?.hasHeard && !isAnnounced)) return { result: "answers", by };
    if (!theirs?.sent || !ours?.sent) continue;
    // A Wi-Fi bridge or a switch may answer with its own MAC, and pass the packets on.
    if (theirs.elsewhere > 0 && isAnnounced) return { result: "unproven" };
    if (theirs.hasHeard && !ours.hasHeard)
      return {
        result: "fails",
        failure: { address: target.address, port: neighbourPort, by, reference: by },
      };
    if (isAnnounced) return { result: isLinkProven || ours.hasHeard ? "silent" : "unproven" };
  }
  return { result: "unknown" };
}
