import type { RoundPart, Trial } from "./round.ts";
import type { RouterCheck, Tally, Target } from "./types.ts";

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
export function* routerTrial({ toNode, asker }: RouterCheck, port: number): Trial {
  const part = (target: Target, syns: number, by?: string): RoundPart => ({ by, target, syns, acks: 0 });
  const toService = { ...toNode, address: asker.target.address, port };
  const [first] = yield [part(toService, 1)];
  if (isForwarded(first)) return { result: "answers" };
  const [service, node, direct] = yield [
    part(toService, synsInDoubt),
    part(toNode, synsInDoubt),
    part({ ...asker.target, port }, 1, asker.node),
  ];
  if (isForwarded(service)) return { result: "answers" };
  if (!service?.sent || !direct?.answered) return { result: "unknown" };
  // A reset from the router's MAC may be its firewall's.
  const isDropped = (isForwarded(node) || node?.refused) && service.refused === 0;
  return { result: isDropped ? "silent" : "unproven" };
}

function isForwarded(tally: Tally | undefined): boolean {
  return tally !== undefined && tally.answered + tally.elsewhere > 0;
}
