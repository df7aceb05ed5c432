/*
 * The protocol level of a speaker. All speakers must elect the same node, so a new rule of the election applies only while every
 * live speaker knows it. A speaker publishes one number for that, and this table says what each level added.
 */
import type { NodeFacts } from "./types.ts";

export const protocolLevels = {
  /** A node that cannot answer NDP comes last for IPv6 addresses, and a node that shuts down counts as cordoned. */
  ndpAndShutdown: 1,
} as const;

export const ownProtocolLevel: number = Math.max(...Object.values(protocolLevels));

/** Whether every live speaker has reached that level. Speakers of releases before the first level publish none. */
export function allSpeakersReach(
  nodes: readonly Pick<NodeFacts, "hasSpeaker" | "facts">[],
  level: keyof typeof protocolLevels,
): boolean {
  return nodes.every(({ hasSpeaker, facts }) => !hasSpeaker || (facts?.level ?? 0) >= protocolLevels[level]);
}
