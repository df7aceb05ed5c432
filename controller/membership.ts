import type { NodeFacts, SpeakerState } from "#core/cluster/mod.ts";
import type { MembershipSummary } from "#core/report/mod.ts";

/** How the speakers watch each other, from their own reports. */
export function membershipOf(nodes: readonly NodeFacts[], states: Iterable<SpeakerState>): MembershipSummary {
  const silent = nodes.filter(({ hasSpeaker, facts }) => hasSpeaker && !facts).map(({ name }) => name);
  const ringBlocked = [...states].flatMap(({ node, ring }) =>
    ring?.isBlocked ? [{ node, port: ring.port }] : [],
  );
  return {
    extras: { inForce: silent.length === 0, silent: silent.sort() },
    ringBlocked: ringBlocked.sort((a, b) => (a.node < b.node ? -1 : 1)),
  };
}
