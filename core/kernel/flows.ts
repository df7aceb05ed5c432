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
  /** Selects the flows that must restart to get this rule's source address. Conntrack has no filter for that. */
  readonly lackingSource?: SourceRule;
}

/** An egress rule: a Pod's flows to `destinations` (all if undefined) get the source `address`, unless they stay `inside`. */
interface SourceRule {
  readonly address: string;
  readonly inside: readonly AddressRange[];
  readonly destinations: readonly AddressRange[] | undefined;
}

/** Whether a Pod's flow must be deleted, so that it begins again with the source address of the rule. */
export function mustRestart({ protocol, original, reply, isAnswered }: Flow, rule: SourceRule): boolean {
  const destination = addressOfText(original.destination);
  const goesTo = (range: AddressRange): boolean => rangeContains(range, destination);
  const isToService = reply.source !== original.destination;
  const staysInCluster = isToService || rule.inside.some(goesTo);
  const isSelected = rule.destinations?.some(goesTo) ?? true;
  const hasOtherSource = reply.destination !== rule.address;
  // An open connection that is not masqueraded may go to a Pod whose range we do not know.
  const mayGoToPod = protocol === "tcp" && isAnswered && reply.destination === original.source;
  return isSelected && hasOtherSource && !staysInCluster && !mayGoToPod;
}
