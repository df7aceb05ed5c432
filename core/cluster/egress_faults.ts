/*
 * Finds the faults in what a speaker reports about egress: the outgoing connections of Pods that use their Service's address as
 * the source.
 */
import { type Reason, reason } from "#core/reason/mod.ts";
import type { EgressState, Instant, SpeakerState } from "./shapes/mod.ts";

/** Egress counts as unanswered only with this many connections, because fewer may all go to one server that is down. */
export const unansweredFlowsMin = 3;

/** Why egress does not work for one Service and address on the node, or undefined if it works. */
export function egressFault(node: string, reported: EgressState): Reason | undefined {
  const { service, address, pods, why, flows = 0, answered } = reported;
  const isUnanswered = pods > 0 && flows >= unansweredFlowsMin && answered === 0;
  return why ?? (isUnanswered ? reason("egress.unanswered", { service, node, address }) : undefined);
}

/** Identifies one fault across a speaker's successive reports. */
export function egressFaultKey(address: string, { code, params }: Reason): string {
  return `${params.service} ${address} ${code}`;
}

/** Since when the speaker has reported each of its current faults, by {@link egressFaultKey}. */
export function egressFaultsSince(
  { node, egress }: SpeakerState,
  before: ReadonlyMap<string, Instant> | undefined,
  now: Instant,
): Map<string, Instant> | undefined {
  const keys = egress?.flatMap((each) => {
    const why = egressFault(node, each);
    return why ? egressFaultKey(each.address, why) : [];
  });
  return keys && new Map(keys.map((key) => [key, before?.get(key) ?? now]));
}
