import type { SteadyMs } from "#core/time/mod.ts";
import type { Member, Roster } from "./members.ts";
import { watchersOf } from "./watch.ts";
import type { MemberState } from "./wire.ts";

const verdictsMax = 32;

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

/** The last deaths, newest first. */
export class VerdictLog {
  readonly last: Verdict[] = [];

  note(verdict: Verdict): void {
    this.last.unshift(verdict);
    this.last.splice(verdictsMax);
  }

  noteReported(node: string, by: string, silentMs: number, now: SteadyMs): void {
    this.note({ at: now, node, by, accusers: [], hasWitness: false, silentMs });
  }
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
  /**
   * Listed speakers that never sent anything: their port may be blocked, or they are MetalLB's. Empty until settled.
   */
  readonly neverHeard: readonly string[];
  /** Newest first. */
  readonly verdicts: readonly Verdict<Time>[];
  readonly sent: number;
  readonly received: number;
}

export function ringState(
  source: Pick<
    RingState,
    | "isSettled"
    | "hasCarrier"
    | "hasSilentTarget"
    | "incarnation"
    | "awareness"
    | "flaps"
    | "verdicts"
    | "sent"
    | "received"
  > & {
    roster: Roster;
    targets: readonly Member[];
    zone: string | undefined;
    flapsOf(member: Member): number;
  },
): RingState {
  const { roster, targets, zone, flapsOf, ...rest } = source;
  const members = roster.members();
  return {
    ...rest,
    verdicts: [...rest.verdicts],
    watchers: watchersOf(roster, undefined, zone).flatMap((each) => each?.node ?? []),
    targets: targets.map(({ node }) => node),
    members: members.map((member) => ({
      node: member.node,
      state: member.standing?.state ?? "unknown",
      ...(member.stats.roundTripMs === undefined
        ? {}
        : { roundTripMs: Math.round(member.stats.roundTripMs * 100) / 100 }),
      awareness: member.stats.awareness,
      lateMs: member.stats.lateMs,
      accusations: member.stats.accusations,
      vetoes: member.stats.vetoes,
      flaps: flapsOf(member),
    })),
    neverHeard: rest.isSettled ? members.filter((each) => !each.standing).map(({ node }) => node) : [],
  };
}
