import { reportLists } from "./report_lists.ts";
import type { AddressProof, SpeakerState } from "./shapes/mod.ts";

const ignored = Object.fromEntries(
  [...reportLists, "version", "reportedAt", "startedMsAgo", "traffic", "trafficAt", "memberlist"].map(
    (name) => [name, undefined],
  ),
);

/** A report without its long lists, and without what changes at rest, such as counters and round trips. */
export function newsIn(report: Partial<SpeakerState>): object {
  const { members, ring, sessions, bfd, absences } = report;
  return {
    ...report,
    ...ignored,
    members: members?.map(({ lastHeardAt: _, roundTripMs: __, ...rest }) => rest),
    absences: absences?.map(({ startedMsAgo: _, endedMsAgo: __, ...rest }) => rest),
    ring: ring && { ...ring, verdicts: undefined },
    bfd: bfd?.map(({ peers, state, remoteState, problem }) => [peers, state, remoteState, problem]),
    sessions: sessions?.map(
      ({
        peer,
        address,
        peerASN,
        state,
        since,
        downSince,
        lastError,
        lacksGracefulRestart,
        families,
        bfd,
      }) => [
        [peer, address, peerASN, state, since, downSince, lastError, lacksGracefulRestart, bfd],
        families?.map(({ family }) => family),
      ],
    ),
  };
}

/** A new time, or the first answer by ARP, is no news. */
export function newsInProof(proof: AddressProof): AddressProof {
  return { ...proof, at: 0, isResolved: true };
}
