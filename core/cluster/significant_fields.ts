/*
 * Reduces a speaker's report to the fields whose change matters. Counters and round-trip times change all the time, even in an
 * idle cluster. Comparing reports without them avoids needless answers to polls and needless recomputation.
 *
 * The delivery check tests whether a node delivers a Service's traffic to a Pod.
 */
import { reportLists } from "./report_lists.ts";
import type { AddressProof, SpeakerState } from "./shapes/mod.ts";

const ignored = new Set<string>([
  ...reportLists,
  "version",
  "reportedAt",
  "startedMsAgo",
  "traffic",
  "trafficAt",
  "memberlist",
]);

const steadyParts: {
  readonly [Name in keyof SpeakerState]?: (value: NonNullable<SpeakerState[Name]>) => unknown;
} = {
  members: (all) => all.map(({ lastHeardAt: _, roundTripMs: __, ...rest }) => rest),
  absences: (all) => all.map(({ startedMsAgo: _, endedMsAgo: __, ...rest }) => rest),
  ring: ({ verdicts: _, ...rest }) => rest,
  bfd: (all) => all.map(({ peers, state, remoteState, problem }) => [peers, state, remoteState, problem]),
  sessions: (all) =>
    all.map((each) => [
      [each.peer, each.address, each.peerASN, each.families?.map(({ family }) => family)],
      [
        each.state,
        each.since,
        each.downSince,
        each.lastError,
        each.hasTimedOut,
        each.lacksGracefulRestart,
        each.bfd,
      ],
    ]),
};

/** The report without its per-address lists, which are compared row by row, and without the fields that change all the time. */
export function significantFields(report: Partial<SpeakerState>): object {
  const fields: Record<string, unknown> = {};
  for (const name of Object.keys(report) as (keyof SpeakerState)[]) {
    const value = ignored.has(name) ? undefined : report[name];
    if (value !== undefined) fields[name] = steadyParts[name]?.(value as never) ?? value;
  }
  return fields;
}

/** A result of the delivery check without its time and without `isResolved`, whose changes do not matter. */
export function significantFieldsOfCheck(proof: AddressProof): AddressProof {
  return { ...proof, at: 0, isResolved: true };
}
