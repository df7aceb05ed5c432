/** NAT is chosen with a flow's first packet. So when a rule comes or goes, conntrack must forget the flows that it concerns. */
import { type AddressRange, addressOfText, rangeContains } from "#core/net/mod.ts";
import type { Flow } from "./parse.ts";

/** The flows that have all of these. */
export interface FlowSelection {
  readonly protocol?: Flow["protocol"];
  readonly source?: string;
  readonly destination?: string;
  /** After DNAT. */
  readonly replySource?: string;
  /** After SNAT. */
  readonly replyDestination?: string;
  /** Selects the flows that leave the cluster without this source address. Conntrack has no filter for that. */
  readonly lackingSource?: {
    readonly address: string;
    readonly inside: readonly AddressRange[];
    /** The destinations to select, or undefined for all. */
    readonly destinations: readonly AddressRange[] | undefined;
  };
}

export function lacksSource(
  { protocol, original, reply, isAnswered }: Flow,
  { address, inside, destinations }: NonNullable<FlowSelection["lackingSource"]>,
): boolean {
  const destination = addressOfText(original.destination);
  const isIn = (ranges: readonly AddressRange[]): boolean =>
    ranges.some((range) => rangeContains(range, destination));
  const isToService = reply.source !== original.destination;
  if (reply.destination === address || isToService || isIn(inside) || (destinations && !isIn(destinations)))
    return false;
  // An open connection that is not masqueraded may go to a Pod whose range we do not know.
  return reply.destination !== original.source || protocol === "udp" || !isAnswered;
}
