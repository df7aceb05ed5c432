import type { BatchPart, CheckAttempt } from "./batch.ts";
import type { Destination, ReplyCounts, RouterCheck } from "./types.ts";

/** The number of SYNs in the retry. It is smaller than a burst, for which the sender would open new source ports. */
const synsInDoubt = 3;

/**
 * One attempt of the delivery check through a BGP router: does the router forward a Service's traffic? BGP does not tell
 * whether a router uses a route, so this node sends a SYN for the Service to the router's MAC address. If the router
 * forwards it, a node replies, or the SYN comes back to this node.
 *
 * A missing reply is the router's fault only if, at the same time, the Service answers directly and the router forwards a
 * SYN to another node. The second condition is needed because a firewall may refuse to route within the LAN.
 */
export function* routerAttempt({ toNode, checker }: RouterCheck, port: number): CheckAttempt {
  const part = (destination: Destination, syns: number, by?: string): BatchPart => ({
    by,
    destination,
    syns,
    acks: 0,
  });
  const toService = { ...toNode, address: checker.destination.address, port };
  const [first] = yield [part(toService, 1)];
  if (isForwarded(first)) return { result: "answers" };
  const [service, node, direct] = yield [
    part(toService, synsInDoubt),
    part(toNode, synsInDoubt),
    part({ ...checker.destination, port }, 1, checker.node),
  ];
  if (isForwarded(service)) return { result: "answers" };
  if (!service?.sent || !direct?.answered) return { result: "unknown" };
  // A reset from the router's MAC may be its firewall's.
  const isDropped = (isForwarded(node) || node?.refused) && service.refused === 0;
  return { result: isDropped ? "silent" : "unconfirmed" };
}

function isForwarded(counts: ReplyCounts | undefined): boolean {
  return counts !== undefined && counts.answered + counts.elsewhere > 0;
}
