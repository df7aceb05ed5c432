/*
 * The protocol level of a speaker. All speakers must elect the same node, so a new rule of the election applies only while every
 * live speaker knows it. A speaker publishes one number for that.
 *
 * The table begins with the previous release. Beside an older speaker, the others enter safe mode, in which they publish no result
 * of a check. That speaker then meets no rule that it does not know, so no code needs to know what its release lacks.
 */
import type { NodeFacts, SpeakerFacts } from "./types.ts";

/** The level that added each rule. */
export const protocolLevels = {
  /** Release 0.8.0: a node that does not work in a network comes last for that network's addresses. */
  networks: 0,
  /** Release 0.9.0: a node that cannot answer NDP comes last for IPv6 addresses, and a node that shuts down counts as cordoned. */
  ndpAndShutdown: 1,
  /** Release 0.10.0: a node that spares connections has no flap damping. */
  sparedConnections: 2,
  /** Release 0.10.0: a Service may name the node that it prefers. */
  preferredNode: 2,
  /** Release 0.10.0: the quiet addresses leave a lossy card, however many other cards have a fault. */
  lossyCards: 2,
} as const;

export const ownProtocolLevel: number = Math.max(...Object.values(protocolLevels));

/** Whether every live speaker has reached that level. */
export function allSpeakersReach(
  nodes: readonly Pick<NodeFacts, "hasSpeaker" | "facts">[],
  level: keyof typeof protocolLevels,
): boolean {
  return nodes.every(({ hasSpeaker, facts }) => !hasSpeaker || (facts?.level ?? 0) >= protocolLevels[level]);
}

/**
 * The nodes whose live speaker is older than the first level of the table. A node with a stand-in does not count. Safe mode ends
 * each stand-in, so that node would turn safe mode on and off without end.
 */
export function nodesWithOlderSpeakers(nodes: readonly NodeFacts[]): string[] {
  const isOlder = ({ hasSpeaker, standIn, facts }: NodeFacts): boolean =>
    hasSpeaker && standIn === undefined && (facts?.level ?? 0) < protocolLevels.networks;
  return nodes.filter(isOlder).map(({ name }) => name);
}

export type CapabilityFlags = {
  readonly [Name in "alignsDelays" | "knowsDelivery" | "knowsEgress" | "knowsRounds"]?: true;
};

/** Releases up to 0.8.0 read one flag for each capability instead of a level, and `/api/v1` has promised these fields. */
export function capabilityFlags({ hasNetAdmin }: SpeakerFacts): CapabilityFlags {
  return { alignsDelays: true, knowsDelivery: true, knowsEgress: hasNetAdmin, knowsRounds: hasNetAdmin };
}
