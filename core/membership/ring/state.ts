import type { SteadyMs } from "#core/time/mod.ts";
import type { MemberState } from "./wire.ts";

/** A death that this node found, or that was reported while this node considered the member alive. */
export interface Verdict<Time = SteadyMs> {
  readonly at: Time;
  readonly node: string;
  /** The node that found it or reported it. */
  readonly by: string;
  /** Other watchers that received nothing from it either; empty for a reported death. */
  readonly accusers: readonly string[];
  /** True if the verdict relied on the gateway's answer. */
  readonly hasWitness: boolean;
  readonly silentMs: number;
}

export interface RingMemberState {
  readonly node: string;
  readonly state: MemberState | "unknown";
  /** Average of the answered probes. */
  readonly roundTripMs?: number;
  /** As it reports itself: 0 is healthy, 8 the worst. */
  readonly awareness: number;
  readonly lateMs: number;
  /** How often this node accused it, and how often others contradicted that. */
  readonly accusations: number;
  readonly vetoes: number;
  /** Times it was lost in the last ten minutes. */
  readonly flaps: number;
}

/** The ring as this node sees it, for the console and the metrics. */
export interface RingState<Time = SteadyMs> {
  readonly isSettled: boolean;
  readonly hasCarrier: boolean;
  /** A member that this node watches counts as alive, but its heartbeats are missing. */
  readonly hasSilentTarget: boolean;
  readonly incarnation: number;
  readonly awareness: number;
  readonly flaps: number;
  /** The members that watch this node, and those that it watches. */
  readonly watchers: readonly string[];
  readonly targets: readonly string[];
  readonly members: readonly RingMemberState[];
  /** Newest first. */
  readonly verdicts: readonly Verdict<Time>[];
  readonly sent: number;
  readonly received: number;
}
