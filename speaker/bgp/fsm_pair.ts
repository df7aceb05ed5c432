import type { Failure } from "#core/bgp/mod.ts";
import {
  acceptedSession,
  type CeaseReason,
  losesCollision,
  type Session,
  type SessionParameters,
} from "#core/bgp/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { Connection } from "./connection.ts";
import { FsmDriver, type FsmOwner, type FsmPeer, type RouteAction } from "./fsm_driver.ts";
import type { LocalEnd } from "./next_hops.ts";

/** What a peer's state machines need from the peer. */
export interface PairPeer extends FsmPeer {
  reportProblem(text: string, why: Reason): void;
  perform(action: RouteAction): void;
  flush(): void;
  /** The main session changed its state or its connection. */
  moved(before: Session, after: Session): void;
}

/**
 * The state machine of a peer. There are two while this node's connection and one that the peer dialled are both
 * starting; collision detection keeps one (RFC 4271 §6.8, §8.2.1).
 */
export class FsmPair implements FsmOwner {
  readonly #peer: PairPeer;
  #main: FsmDriver;
  #second: FsmDriver | undefined;

  constructor(session: Session, peer: PairPeer) {
    this.#peer = peer;
    this.#main = new FsmDriver(session, peer, this);
  }

  /** The driver whose session counts. */
  get main(): FsmDriver {
    return this.#main;
  }

  /** Parameters that can change while the session is up. */
  adjust(change: Partial<SessionParameters>): void {
    for (const driver of [this.#main, this.#second]) driver?.adjust(change);
  }

  /** Takes a connection that the peer dialled; false if it is not wanted now (the caller closes it). */
  accept(connection: Connection, local: LocalEnd): boolean {
    if (this.#main.isWaiting) {
      this.#main.accept(connection, local);
      return true;
    }
    if (!this.#main.isTalking || this.#second) return false;
    const session = acceptedSession(this.#main.state, this.#peer.dependencies.clock.steady());
    this.#second = new FsmDriver(session, this.#peer, this);
    this.#second.accept(connection, local);
    return true;
  }

  /** Resolves when every connection is gone. */
  async end(cease: CeaseReason, text: string | undefined, isRestart: boolean): Promise<void> {
    const drivers = [this.#main, this.#second].filter((driver) => driver !== undefined);
    this.#second = undefined;
    for (const driver of drivers) {
      driver.dispatch({ type: "ManualStop", cease, isRestart, text });
    }
    await Promise.all(drivers.map(({ closed }) => closed));
  }

  /** The session may have stopped or come up in the meantime. */
  silent(driver: FsmDriver, { text, why }: Failure): void {
    if (driver === this.#main && driver.isWaiting) this.#peer.reportProblem(text, why);
  }

  drained(driver: FsmDriver): void {
    if (driver === this.#main) this.#peer.flush();
  }

  perform(driver: FsmDriver, action: RouteAction): void {
    if (driver === this.#second && action.type === "sessionUp") this.#promote();
    if (driver === this.#main) this.#peer.perform(action);
  }

  moved(driver: FsmDriver, before: Session): void {
    const second = this.#second;
    if (second && (driver === this.#main || driver === second)) {
      const loser = losingDriver(this.#main, second, driver);
      if (loser === this.#main) this.#promote();
      else if (loser === second) {
        this.#second = undefined;
        second.retire();
      }
    }
    if (driver === this.#main) this.#peer.moved(before, driver.state);
  }

  /** The connection that the peer dialled becomes the session. */
  #promote(): void {
    const [main, second] = [this.#main, this.#second];
    if (!second) return;
    this.#main = second;
    this.#second = undefined;
    main.retire();
    this.#peer.moved(main.state, second.state);
  }
}

/**
 * Which of the two connections must close now that the state of one has `moved` (RFC 4271 §6.8); undefined while both
 * may stay.
 */
export function losingDriver(main: FsmDriver, second: FsmDriver, moved: FsmDriver): FsmDriver | undefined {
  if (!second.isTalking) return second;
  if (!main.isTalking) return main;
  const other = moved === main ? second : main;
  const { state, negotiated } = moved.state;
  // This one has received an OPEN; the other one must also know its peer's identifier.
  const isKnown = other.state.state === "OpenConfirm" || other.state.state === "Established";
  if (state !== "OpenConfirm" || !isKnown || !negotiated) return undefined;
  const peer = { bgpIdentifier: negotiated.peerIdentifier, asn: negotiated.peerAS };
  const loser = losesCollision({ dialledByUs: main.state, dialledByPeer: second.state }, peer);
  return loser === "dialledByUs" ? main : second;
}
