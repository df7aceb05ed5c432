/*
 * The state of the heartbeat ring (failure_detector.ts) as the API, the console and the metrics show it. The API calls
 * monitoring nodes watchers, monitored nodes targets, failure reports accusations, and the default gateway the witness.
 */
import type { SteadyMs } from "#core/time/mod.ts";
import type { MemberState } from "./wire.ts";

/** The record of a member's death, which this node detected, or was told of while it considered the member alive. */
export interface Verdict<Time = SteadyMs> {
  readonly at: Time;
  readonly node: string;
  /** The node that detected or reported the death. */
  readonly by: string;
  /** The other monitoring nodes that received nothing from the member either. The list is empty for a reported death. */
  readonly accusers: readonly string[];
  /** True if the decision relied on the default gateway's answer. */
  readonly hasWitness: boolean;
  /** How long the member had given no sign of life. */
  readonly silentMs: number;
}

/** Another member, as this node sees it. */
export interface RingMemberState {
  readonly node: string;
  readonly state: MemberState | "unknown";
  /** The average round trip time of the answered probes. */
  readonly roundTripMs?: number;
  /** The member's local health, as it reports it: 0 is healthy, and 8 is the worst. */
  readonly awareness: number;
  /** How late the member sent its last heartbeat. */
  readonly lateMs: number;
  /** How often this node has suspected the member and reported its failure. */
  readonly accusations: number;
  /** How often other members have objected that they still receive its heartbeats. */
  readonly vetoes: number;
  /** How often the member was declared dead in the last ten minutes. */
  readonly flaps: number;
}

/** The ring as this node sees it, for the console and the metrics. */
export interface RingState<Time = SteadyMs> {
  /** The startup is over, so every living member has had time to send a heartbeat. */
  readonly isSettled: boolean;
  readonly hasCarrier: boolean;
  /** A monitored node counts as alive, but its heartbeats are missing. */
  readonly hasSilentTarget: boolean;
  readonly incarnation: number;
  readonly awareness: number;
  readonly flaps: number;
  /** The nodes that monitor this one. */
  readonly watchers: readonly string[];
  /** The nodes that this one monitors. */
  readonly targets: readonly string[];
  readonly members: readonly RingMemberState[];
  /** The last deaths, newest first. */
  readonly verdicts: readonly Verdict<Time>[];
  /** The numbers of datagrams sent and received. */
  readonly sent: number;
  readonly received: number;
}
