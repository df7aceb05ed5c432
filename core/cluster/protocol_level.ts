/*
 * The protocol level of a speaker. All speakers must elect the same node, so a new rule of the election applies only while every
 * live speaker knows it. A speaker publishes one number for that.
 *
 * The table has the rules that are new since the previous release, 0.9.0, whose level is 1.
 */
import type { NodeFacts } from "./types.ts";

/** The level that added each rule. */
const protocolLevels = {
  /** Release 0.10.0: a node that spares connections has no flap damping. */
  sparedConnections: 2,
  /** Release 0.10.0: a Service may name the node that it prefers. */
  preferredNode: 2,
  /** Release 0.10.0: the quiet addresses leave a lossy card, however many other cards have a fault. */
  lossyCards: 2,
} as const;

export const ownProtocolLevel: number = Math.max(...Object.values(protocolLevels));

/** Whether every live speaker has reached that level. MetalLB's speakers publish no facts, and reach none. */
export function allSpeakersReach(
  nodes: readonly Pick<NodeFacts, "hasSpeaker" | "facts">[],
  level: keyof typeof protocolLevels,
): boolean {
  return nodes.every(({ hasSpeaker, facts }) => !hasSpeaker || (facts?.level ?? 0) >= protocolLevels[level]);
}
