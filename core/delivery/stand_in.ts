import type { Mac } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Tally, Target } from "./types.ts";

/*
 * While a speaker restarts, its node's kernel goes on forwarding. So another speaker, the stand-in, answers ARP and NDP
 * with that node's MACs, and no connection is cut.
 *
 * 1. The speaker that stops asks one other speaker (StandInSearch). For the case that it is killed, it has left a
 *    request in advance (advance_requests.ts).
 * 2. That one checks the node (StandIn). After the first reply it sends test answers to an observer, because a switch with
 *    ARP or ND inspection drops such answers. When they have arrived, it names the node in its own facts.
 * 3. Every election counts the node as if it had a speaker, for as long as these facts say so. The speaker says goodbye.
 * 4. The facts change again when the speaker is back, when the node no longer replies, or when the time is over.
 *
 * One speaker owns the decision, so all others agree, and it ends with that speaker.
 */

/** An answer as the stand-in would send it, but to the observer. */
export interface TestAnswer {
  /** One that the absent node announces, so the answer is true. */
  readonly address: string;
  /** The absent node's. */
  readonly mac: Mac;
  /** The stand-in's interface. */
  readonly from: string;
  /** The observer's MAC. */
  readonly to: Mac;
}

export interface AnswerTest {
  /** The node whose speaker says whether the answers arrive. */
  readonly observer: string;
  /** One for each link and family. */
  readonly answers: readonly TestAnswer[];
}

export interface StandInRequest {
  /** The other node. */
  readonly node: string;
  /** The node works while one of them gets a reply. */
  readonly targets: readonly Target[];
  readonly limitMs: number;
  /** Absent while a speaker is of a release that has no such test. */
  readonly test?: AnswerTest;
  /** The speakers have a small CPU limit, so each message may take some hundred milliseconds. It is not sent. */
  readonly isThrottled?: boolean;
}

/** As in the ring, so that a node that goes down is given up as fast as after a crash. */
const silentIntervals = 4;
/** A speaker that is back must be known to all others before the facts change; they would move its addresses. */
const overlapMs = 2_000;
/** The ring's verdict follows the silence within this time, unless the speaker is alive. */
const verdictIntervals = 10;
/** Of each test answer. One may be lost, and a switch counts each as a violation. */
const sendsMax = 2;

/** This speaker's standing in for another. */
export class StandIn {
  #heardAt: SteadyMs;
  #checkAt: SteadyMs;
  #limitAt: SteadyMs;
  #endsAt: SteadyMs;
  hasReplied = false;
  /** Those that have replied since the last check. */
  readonly #replying = new Set<Target | undefined>();
  /** How often each test answer that has not arrived was sent, by its index. */
  readonly #unheard: Map<number, number>;
  #isDropped = false;

  constructor(
    readonly request: StandInRequest,
    private readonly intervalMs: number,
    now: SteadyMs,
    cause: "asked" | "silent" = "asked",
    takeoverDelayMs = 0,
  ) {
    this.#heardAt = this.#checkAt = now;
    this.#limitAt = now + request.limitMs;
    this.#endsAt = Math.min(
      this.#limitAt,
      cause === "silent" ? now + verdictIntervals * intervalMs + takeoverDelayMs : Infinity,
    );
    this.#unheard = new Map(request.test?.answers.map((_, index) => [index, 0]));
  }

  /** The node has replied once, and every test answer has arrived. */
  get isAccepted(): boolean {
    return this.hasReplied && this.#unheard.size === 0;
  }

  /**
   * A test answer was sent as often as allowed, and the observer has not got it although it has replied since. An observer
   * that is only busy replies to nothing.
   */
  get isDropped(): boolean {
    return this.#isDropped && this.#unheard.size > 0;
  }

  /** Test answers were sent, and have not all arrived. */
  get isUnconfirmed(): boolean {
    return this.#unheard.values().some((sends) => sends > 0);
  }

  /** The indexes of the test answers that the observer should listen for. None for a node that may be dead. */
  get untested(): number[] {
    return this.hasReplied && !this.isDropped ? [...this.#unheard.keys()] : [];
  }

  /** Whether the test answer has been sent for the last time. */
  isSpent(index: number): boolean {
    return this.#unheard.get(index) === sendsMax;
  }

  /**
   * The observer listens for this test answer. True if it is to be sent now. `wasSpent`: it was asked after the last
   * sending, so it would have got that answer first.
   */
  listening(index: number, wasSpent: boolean): boolean {
    if (!this.untested.includes(index)) return false;
    const sends = this.#unheard.get(index) ?? 0;
    if (sends === sendsMax) {
      this.#isDropped ||= wasSpent;
      return false;
    }
    this.#unheard.set(index, sends + 1);
    return true;
  }

  heard(index: number): void {
    if (this.#unheard.get(index)) this.#unheard.delete(index);
  }

  /** Of the next check. While one replies, the others get no SYNs; the first is a cluster IP, if there is one. */
  takeTargets(): readonly Target[] {
    const replying = this.request.targets.find((target) => this.#replying.has(target));
    this.#replying.clear();
    return replying ? [replying] : this.request.targets;
  }

  /** Any reply counts. A refusal comes from the application, and a move would not help. */
  result({ answered, refused, elsewhere }: Tally, now: SteadyMs, target?: Target): void {
    if (answered + refused + elsewhere === 0) return;
    this.#heardAt = now;
    this.hasReplied = true;
    this.#replying.add(target);
  }

  /** The request is repeated, or a speaker that has just returned stops again. */
  askedAgain(now: SteadyMs): void {
    this.#endsAt = this.#limitAt = now + this.request.limitMs;
  }

  /** The ring's verdict. A speaker that comes back and crashes again gets no more time by that. */
  speakerFailed(): void {
    this.#endsAt = this.#limitAt;
  }

  speakerBack(now: SteadyMs): void {
    this.#endsAt = now + overlapMs;
  }

  nextDeadline(): SteadyMs {
    return Math.min(this.#checkAt, this.#endsAt, this.#silentAt());
  }

  /** Call it at {@link nextDeadline}. */
  tick(now: SteadyMs): "check" | "over" {
    // If this thread had no CPU, the node had no SYN to reply to.
    if (now - this.#checkAt >= this.intervalMs) this.#heardAt += now - this.#checkAt;
    if (now >= Math.min(this.#endsAt, this.#silentAt())) return "over";
    this.#checkAt = now + this.intervalMs / 2;
    return "check";
  }

  #silentAt(): SteadyMs {
    return this.#heardAt + silentIntervals * this.intervalMs;
  }
}

const askEveryMs = 100;
const askMs = 600;
const throttledAskMs = 2_000;
/** For the stand-in's facts to reach all speakers before the goodbye does, also if a datagram is lost. */
const spreadMs = 400;

/** A stopping speaker's search for a stand-in. It puts the goodbye off by a second at most, unless it is throttled. */
export class StandInSearch {
  static readonly limitMs: number = throttledAskMs + spreadMs;
  #askAt: SteadyMs;
  #endsAt: SteadyMs;

  constructor(
    readonly request: StandInRequest,
    now: SteadyMs,
  ) {
    this.#askAt = now;
    this.#endsAt = now + (request.isThrottled ? throttledAskMs : askMs);
  }

  accepted(now: SteadyMs): void {
    if (this.#askAt === Infinity) return;
    this.#askAt = Infinity;
    this.#endsAt = now + spreadMs;
  }

  nextDeadline(): SteadyMs {
    return Math.min(this.#askAt, this.#endsAt);
  }

  /** Call it at {@link nextDeadline}. */
  tick(now: SteadyMs): "ask" | "over" {
    if (now >= this.#endsAt) return "over";
    this.#askAt = now + askEveryMs;
    return "ask";
  }
}
