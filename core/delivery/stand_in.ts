import type { Mac } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Destination, ReplyCounts } from "./types.ts";

/*
 * While a speaker restarts, its node's kernel goes on forwarding traffic. Another speaker, the stand-in, therefore answers
 * ARP and NDP with that node's MAC addresses, so that no address moves and no connection breaks.
 *
 * 1. The speaker that stops asks one other speaker (StandInSearch). In case it is killed, it has also left a request in
 *    advance (advance_requests.ts).
 * 2. The asked speaker sends TCP SYNs through the node to see that it still works (StandIn). After the first reply it sends
 *    test answers to an observer, because a switch with ARP or ND inspection drops answers that name another host's MAC.
 *    When they have arrived, it names the node in its facts, which are the data that each speaker publishes to all others.
 * 3. Every election counts the node as if it had a speaker, for as long as these facts say so. The stopping speaker leaves.
 * 4. The facts change again when the speaker is back, when the node no longer replies, or when the time limit has passed.
 *
 * One speaker owns the decision, so all others agree, and the decision ends if that speaker does.
 */

/** An ARP or NDP answer as the stand-in would send it, but addressed to the observer. */
export interface TestAnswer {
  /** An address that the absent speaker's node announces, so that the answer is true. */
  readonly address: string;
  /** The MAC address of the absent speaker's node. */
  readonly mac: Mac;
  /** The stand-in's interface. */
  readonly from: string;
  /** The observer's MAC. */
  readonly to: Mac;
}

/** The test of whether the switch lets a stand-in's answers through. */
export interface AnswerTest {
  /** The node whose speaker says whether the answers arrive. */
  readonly observer: string;
  /** One answer for each link and IP family. */
  readonly answers: readonly TestAnswer[];
}

/** A speaker's request that another one stand in for it. */
export interface StandInRequest {
  /** The other node: the stand-in on the side that asks, and the absent speaker's node on the side of the stand-in. */
  readonly node: string;
  /** The absent speaker's node works while a SYN to one of these destinations gets a reply. */
  readonly destinations: readonly Destination[];
  /** How long the stand-in answers at most. */
  readonly limitMs: number;
  /** Without a test, the stand-in is accepted as soon as the absent speaker's node has replied. */
  readonly test?: AnswerTest;
  /** The speakers have a small CPU limit, so each message may take some hundred milliseconds. This field is not sent. */
  readonly isThrottled?: boolean;
}

/** The stand-in gives up after this many heartbeat intervals without a reply, as the heartbeat ring does. */
const unansweredIntervalsMax = 4;
/**
 * The stand-in goes on this long after the speaker is back. Nodes that do not know of its return yet would move its
 * addresses.
 */
const overlapMs = 2_000;
/** The ring declares a failure within this many intervals after heartbeats stop. If it does not, the speaker is alive. */
const verdictIntervals = 10;
/** How often each test answer is sent at most. One may be lost, and a switch counts each as a violation. */
const sendsMax = 2;

/** The state of this speaker while it stands in for another one, or prepares to. */
export class StandIn {
  #heardAt: SteadyMs;
  #checkAt: SteadyMs;
  #limitAt: SteadyMs;
  #endsAt: SteadyMs;
  hasReplied = false;
  /** The destinations that have replied since the last check. */
  readonly #replying = new Set<Destination | undefined>();
  /** How often each test answer that has not arrived was sent, by its index. */
  readonly #unheard: Map<number, number>;
  #isDropped = false;

  /**
   * `cause` is "asked" if the speaker is stopping and has sent the request now. It is "heartbeats-stopped" if the
   * request was left in advance, and the speaker may have been killed. The stand-in then ends early unless
   * {@link speakerFailed} confirms that.
   */
  constructor(
    readonly request: StandInRequest,
    private readonly intervalMs: number,
    now: SteadyMs,
    cause: "asked" | "heartbeats-stopped" = "asked",
    takeoverDelayMs = 0,
  ) {
    this.#heardAt = this.#checkAt = now;
    this.#limitAt = now + request.limitMs;
    this.#endsAt = Math.min(
      this.#limitAt,
      cause === "heartbeats-stopped" ? now + verdictIntervals * intervalMs + takeoverDelayMs : Infinity,
    );
    this.#unheard = new Map(request.test?.answers.map((_, index) => [index, 0]));
  }

  /** The node has replied once, and every test answer has arrived. */
  get isAccepted(): boolean {
    return this.hasReplied && this.#unheard.size === 0;
  }

  /**
   * Whether the switch seems to drop the test answers: the observer has replied after the last transmission of one,
   * without having received it. An observer that is only busy replies to nothing. The value is false again if all
   * answers arrive late.
   */
  get isDropped(): boolean {
    return this.#isDropped && this.#unheard.size > 0;
  }

  /** Test answers were sent, and have not all arrived. */
  get isUnconfirmed(): boolean {
    return this.#unheard.values().some((sends) => sends > 0);
  }

  /** The indexes of the test answers that the observer should listen for. The list is empty while the node may be dead. */
  get untested(): number[] {
    return this.hasReplied && !this.isDropped ? [...this.#unheard.keys()] : [];
  }

  /** Whether the test answer has been sent for the last time. */
  isSpent(index: number): boolean {
    return this.#unheard.get(index) === sendsMax;
  }

  /**
   * Notes that the observer listens for this test answer, and returns true if the answer should be sent now.
   *
   * `wasSpent` is the value of {@link isSpent} at the time when the observer was asked to listen. If it is true, the
   * last transmission came before that question, so the observer should have received the answer by now.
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

  /** Notes that the observer has received this test answer. */
  heard(index: number): void {
    if (this.#unheard.get(index)) this.#unheard.delete(index);
  }

  /**
   * Returns the destinations of the next check. While one replies, the others get no SYNs. The first is a cluster IP,
   * if there is one.
   */
  takeDestinations(): readonly Destination[] {
    const replying = this.request.destinations.find((destination) => this.#replying.has(destination));
    this.#replying.clear();
    return replying ? [replying] : this.request.destinations;
  }

  /** Takes the result of a check. Any reply counts, because a reset comes from the application, and a move would not help. */
  result({ answered, refused, elsewhere }: ReplyCounts, now: SteadyMs, destination?: Destination): void {
    if (answered + refused + elsewhere === 0) return;
    this.#heardAt = now;
    this.hasReplied = true;
    this.#replying.add(destination);
  }

  /** Restarts the time limit, because the request was repeated, or a speaker that has just returned stops again. */
  askedAgain(now: SteadyMs): void {
    this.#endsAt = this.#limitAt = now + this.request.limitMs;
  }

  /**
   * Notes that the heartbeat ring has declared the speaker failed, so the stand-in continues until its time limit. That
   * limit does not restart, so a speaker that crashes again and again cannot prolong it.
   */
  speakerFailed(): void {
    this.#endsAt = this.#limitAt;
  }

  /** Notes that the speaker runs again, so the stand-in ends after a short overlap. */
  speakerBack(now: SteadyMs): void {
    this.#endsAt = now + overlapMs;
  }

  nextDeadline(): SteadyMs {
    return Math.min(this.#checkAt, this.#endsAt, this.#givesUpAt());
  }

  /** Call it at {@link nextDeadline}. */
  tick(now: SteadyMs): "check" | "over" {
    // If this thread had no CPU, the node had no SYN to reply to.
    if (now - this.#checkAt >= this.intervalMs) this.#heardAt += now - this.#checkAt;
    if (now >= Math.min(this.#endsAt, this.#givesUpAt())) return "over";
    this.#checkAt = now + this.intervalMs / 2;
    return "check";
  }

  /** When the node counts as dead, because it has replied to no SYN. */
  #givesUpAt(): SteadyMs {
    return this.#heardAt + unansweredIntervalsMax * this.intervalMs;
  }
}

const askEveryMs = 100;
const askMs = 600;
const throttledAskMs = 2_000;
/** The time for the stand-in's facts to reach all speakers before this speaker's goodbye does, even if a datagram is lost. */
const spreadMs = 400;

/**
 * A stopping speaker's search for a stand-in. It delays the speaker's goodbye by at most a second, unless its CPU is
 * throttled.
 */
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
