import { Table } from "#core/table/mod.ts";
import { type Moment, type SteadyMs, WallOffset } from "#core/time/mod.ts";
import { assumedFacts } from "./nodes.ts";
import type { SpeakerFacts } from "./types.ts";

/** How long one of our speakers has to send its facts after it was found alive. */
export const factsGraceMs = 3_000;
/** Clocks that differ by less than this count as equal. It includes the rounding of `stableSince` to seconds. */
const sameClockMs = 1_500;

interface Reported {
  facts?: SpeakerFacts;
  /** Since when the speaker has been alive without sending its facts. It is undefined while the last facts are valid. */
  awaitedSince?: SteadyMs;
  /** The number of the speaker's failures including the last one, which it learns of only when it is back. */
  flaps?: number;
  /** The `stableSince` that the speaker reported before its last failure. */
  stableSince?: number | undefined;
}

/** What the failure detectors know about a speaker. */
export interface SpeakerLiveness {
  readonly isAlive: boolean;
  /** Whether the heartbeat ring or memberlist has declared the speaker dead. */
  readonly hasFailed?: boolean;
  /** Whether the speaker is one of ours, and so can send facts. MetalLB's speakers cannot. */
  readonly isCapable: boolean;
}

/**
 * Keeps the facts that the speakers report about themselves for elections, such as their interfaces and recent failures. This
 * node's own facts are included. A new or returning speaker of ours counts as just started until its facts arrive. Otherwise each
 * restart would disable the election extensions for a moment, or return an address that a failback policy holds back.
 *
 * The heartbeat ring does not repeat unchanged facts, so the last ones become valid again if no new ones arrive in time. A failed
 * speaker learns of its failure from the others when it is back. Until its facts include that failure, this class adds it.
 * Otherwise a node under flap damping would get its addresses for a moment.
 */
export class ReportedFacts {
  readonly #node: string;
  readonly #reported = new Map<string, Reported>();
  /** The facts as each node reported them last. */
  readonly #received = new Table<SpeakerFacts>();
  /** Each node's `stableSince` on this node's steady clock. Its messages have different delays, which are no change. */
  readonly #stableAt = new Table<SteadyMs>((a, b) => Math.abs(a - b) < sameClockMs / 3);
  readonly #wallOffset = new WallOffset();

  constructor(node: string) {
    this.#node = node;
  }

  get revision(): number {
    return this.#received.revision + this.#stableAt.revision;
  }

  /** Stores reported facts; returns true if they changed. */
  receive(node: string, facts: SpeakerFacts): boolean {
    const { awaitedSince, flaps = 0, stableSince } = this.#reported.get(node) ?? {};
    // The speaker's own count may be lower than expected here, because earlier failures may have expired.
    const isCounted = facts.flaps > 0 && facts.stableSince > (stableSince ?? Number.POSITIVE_INFINITY);
    const isAwaited = awaitedSince !== undefined && facts.flaps < flaps && !isCounted;
    this.#reported.set(node, isAwaited ? { facts, awaitedSince, flaps, stableSince } : { facts });
    // Unchanged facts are a change too if they were awaited, because they are valid again.
    if (awaitedSince !== undefined) this.#received.touch(node);
    return this.#received.put(node, facts) || awaitedSince !== undefined;
  }

  /** Stores the time that follows from the age that came with the facts. */
  setStableAt(node: string, stableAt: SteadyMs | undefined): void {
    this.#stableAt.put(node, stableAt);
  }

  /** Forgets the nodes that have left the cluster. */
  keepOnly(exists: (node: string) => boolean): void {
    for (const node of this.#reported.keys()) if (node !== this.#node && !exists(node)) this.#forget(node);
  }

  /**
   * The node's current facts, with `stableSince` on this node's wall clock. Call it at each decision, because the call also
   * detects that a node went or came back.
   */
  of(node: string, liveness: SpeakerLiveness, now: Moment): SpeakerFacts | undefined {
    const facts = this.#current(node, liveness, now);
    const stableAt = this.#stableAt.get(node);
    const isAssumed = facts !== this.#reported.get(node)?.facts;
    if (!facts || isAssumed || stableAt === undefined) return facts;
    const byAgeMs = this.#wallOffset.toWall(stableAt, now);
    // Speakers whose clocks agree all use the reported time, so that a delay ends for them at the same moment.
    if (Math.abs(byAgeMs - facts.stableSince * 1000) < sameClockMs) return facts;
    return { ...facts, stableSince: Math.round(byAgeMs / 1000) };
  }

  #forget(node: string): void {
    this.#reported.delete(node);
    this.#received.put(node, undefined);
    this.#stableAt.put(node, undefined);
  }

  #current(
    node: string,
    { isAlive, hasFailed = false, isCapable }: SpeakerLiveness,
    { wallMs, steadyMs }: Moment,
  ): SpeakerFacts | undefined {
    const known = this.#reported.get(node) ?? {};
    this.#reported.set(node, known);
    if (!isAlive) {
      // When the speaker is back, its facts are not valid until it sends them again.
      if (node !== this.#node) known.awaitedSince = Number.POSITIVE_INFINITY;
      if (hasFailed && known.facts) {
        known.flaps ??= known.facts.flaps + 1;
        known.stableSince ??= known.facts.stableSince;
      }
      return known.facts;
    }
    if (node === this.#node) return known.facts;
    if (!isCapable) {
      this.#forget(node);
      return undefined;
    }
    if (known.awaitedSince === undefined && known.facts) return known.facts;
    if (known.awaitedSince === undefined || known.awaitedSince > steadyMs) known.awaitedSince = steadyMs;
    const { awaitedSince, facts, flaps = 0 } = known;
    if (awaitedSince + factsGraceMs <= steadyMs) {
      if (facts) this.#reported.set(node, { facts });
      return facts;
    }
    const stableSince = Math.floor((wallMs - (steadyMs - awaitedSince)) / 1000);
    // The node may have rebooted and lost its nftables rules and its BGP sessions, so no node may rely on them yet.
    return facts
      ? {
          ...facts,
          passesOn: undefined,
          sessions: undefined,
          stableSince,
          flaps: Math.max(facts.flaps, flaps),
        }
      : this.#assumed(stableSince);
  }

  /** The facts exactly as the node last reported them. */
  last(node: string): SpeakerFacts | undefined {
    return this.#received.get(node);
  }

  /** When the next wait for a speaker's facts ends. */
  nextDeadline(nowMs: SteadyMs): SteadyMs {
    let next = Infinity;
    for (const { awaitedSince = Number.NEGATIVE_INFINITY } of this.#reported.values()) {
      const at = awaitedSince + factsGraceMs;
      if (at > nowMs && at < next) next = at;
    }
    return next;
  }

  /** If this speaker reports no facts itself, there is no heartbeat ring, and no other speaker's facts are awaited. */
  #assumed(stableSince: number): SpeakerFacts | undefined {
    if (this.#reported.get(this.#node)?.facts === undefined) return undefined;
    return assumedFacts(stableSince);
  }
}
