/* Converts the state of the heartbeat ring and the list of speakers into the fields of the speaker's API. */
import type { RingSummary, SpeakerMember } from "#core/cluster/mod.ts";
import type { RingState } from "#core/membership/ring/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { KnownSpeaker } from "./members.ts";

/**
 * Returns the ring as it is shown to users. Its port counts as blocked if all speakers have had time to send a heartbeat,
 * other speakers of ours are alive, and most of them are not reached over the ring. If fewer are missing, the problem is on
 * their side.
 */
export function ringView(
  ring: RingState<WallMs>,
  members: readonly KnownSpeaker[],
  port: number,
): RingSummary {
  const { isSettled, watchers, targets, awareness, verdicts } = ring;
  const expected = members.filter(
    ({ state, by, gossip }) => state === "alive" && (by !== "memberlist" || gossip?.capability !== undefined),
  );
  const missing = expected.filter(({ by }) => by !== "ring");
  const sum = (field: "accusations" | "vetoes") =>
    ring.members.reduce((total, member) => total + member[field], 0);
  return {
    port,
    isBlocked: isSettled && missing.length * 2 > expected.length,
    watchers: [...watchers],
    targets: [...targets],
    awareness,
    accusations: sum("accusations"),
    vetoes: sum("vetoes"),
    verdicts: verdicts.map(({ by: _, ...verdict }) => ({ ...verdict, accusers: [...verdict.accusers] })),
  };
}

/**
 * Returns the members as they are shown to users. The ring's round trip times are preferred, because the thread that answers
 * ARP measures them.
 */
export function membersView(
  members: readonly KnownSpeaker[],
  ring: RingState<WallMs> | undefined,
): SpeakerMember[] {
  const roundTrips = new Map(ring?.members.map(({ node, roundTripMs }) => [node, roundTripMs]));
  return members.map(({ gossip: _, isCapable: __, ...member }) => ({
    ...member,
    roundTripMs: roundTrips.get(member.node) ?? member.roundTripMs,
  }));
}
