import type { Tally, Target } from "./types.ts";

/*
 * While a speaker restarts, its node's kernel goes on forwarding. So another speaker, the stand-in, answers ARP and NDP
 * with that node's MACs, and no connection is cut.
 *
 * 1. The speaker that stops asks one other speaker (StandInSearch).
 * 2. That one checks the node. After the first reply it names the node in its own facts (StandIn).
 * 3. Every election counts the node as if it had a speaker, for as long as these facts say so. The speaker says goodbye.
 * 4. The facts change again when the speaker is back, when the node no longer replies, or when the time is over.
 *
 * One speaker owns the decision, so all others agree, and it ends with that speaker. Times are monotonic ms.
 */

export interface StandInRequest {
  /** The other node. */
  readonly node: string;
  /** The node works while one of them gets a reply. */
  readonly targets: readonly Target[];
  readonly limitMs: number;
}

/** As in the ring, so that a node that goes down is given up as fast as after a crash. */
const silentIntervals = 4;
/** A speaker that is back must be known to all others before the facts change; they would move its addresses. */
const overlapMs = 2_000;

/** This speaker's standing in for another. */
export class StandIn {
  #heardAt: number;
  #checkAt: number;
  #endsAt: number;
  #isAccepted = false;

  constructor(
    readonly request: StandInRequest,
    private readonly intervalMs: number,
    now: number,
  ) {
    this.#heardAt = this.#checkAt = now;
    this.#endsAt = now + request.limitMs;
  }

  /** The node has replied once. */
  get isAccepted(): boolean {
    return this.#isAccepted;
  }

  /** Any reply counts. A refusal comes from the application, and a move would not help. */
  result({ answered, refused, elsewhere }: Tally, now: number): void {
    if (answered + refused + elsewhere === 0) return;
    this.#heardAt = now;
    this.#isAccepted = true;
  }

  speakerBack(now: number): void {
    this.#endsAt = now + overlapMs;
  }

  nextDeadline(): number {
    return Math.min(this.#checkAt, this.#endsAt, this.#silentAt());
  }

  /** Call it at {@link nextDeadline}. */
  tick(now: number): "check" | "over" {
    // If this thread had no CPU, the node had no SYN to reply to.
    if (now - this.#checkAt >= this.intervalMs) this.#heardAt += now - this.#checkAt;
    if (now >= Math.min(this.#endsAt, this.#silentAt())) return "over";
    this.#checkAt = now + this.intervalMs / 2;
    return "check";
  }

  #silentAt(): number {
    return this.#heardAt + silentIntervals * this.intervalMs;
  }
}

const askEveryMs = 100;
const askMs = 600;
/** For the stand-in's facts to reach all speakers before the goodbye does, also if a datagram is lost. */
const spreadMs = 400;

/** A stopping speaker's search for a stand-in. It puts the goodbye off by a second at most. */
export class StandInSearch {
  static readonly limitMs: number = askMs + spreadMs;
  #askAt: number;
  #endsAt: number;

  constructor(
    readonly request: StandInRequest,
    now: number,
  ) {
    this.#askAt = now;
    this.#endsAt = now + askMs;
  }

  accepted(now: number): void {
    if (this.#askAt === Infinity) return;
    this.#askAt = Infinity;
    this.#endsAt = now + spreadMs;
  }

  nextDeadline(): number {
    return Math.min(this.#askAt, this.#endsAt);
  }

  /** Call it at {@link nextDeadline}. */
  tick(now: number): "ask" | "over" {
    if (now >= this.#endsAt) return "over";
    this.#askAt = now + askEveryMs;
    return "ask";
  }
}
