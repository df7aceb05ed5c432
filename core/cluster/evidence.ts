/** The results of checks that move addresses away from a node that is alive. remedy_limits.ts limits their effect. */
import { canonicalPrefix, type PrefixText, parseAddress } from "#core/net/mod.ts";
import { isInNetwork } from "./networks.ts";

/** The order of this list is part of the facts' encoding. */
export const evidenceKinds = ["network", "node-check", "address-check"] as const;

/** "network" comes from the network check. The other kinds come from the delivery check, for a whole node or for one address. */
export interface FaultEvidence {
  readonly kind: (typeof evidenceKinds)[number];
  /** The subnet or the address. It is absent if the whole node fails the delivery check. */
  readonly scope?: string;
}

/** A move of addresses to this node because of evidence against the node `from`. */
export interface Takeover extends FaultEvidence {
  readonly from: string;
}

export function isSameEvidence(a: FaultEvidence, b: FaultEvidence): boolean {
  return a.kind === b.kind && a.scope === b.scope;
}

/** The subnet of evidence from the network check. */
export function subnetOf({ kind, scope = "" }: FaultEvidence): PrefixText | undefined {
  return kind === "network" ? canonicalPrefix(scope) : undefined;
}

/** Whether the evidence moves this address. */
export function movesAddress(evidence: FaultEvidence, address: string): boolean {
  const subnet = subnetOf(evidence);
  if (subnet) return isInNetwork({ subnet }, parseAddress(address));
  return evidence.kind === "node-check" || evidence.scope === address;
}
