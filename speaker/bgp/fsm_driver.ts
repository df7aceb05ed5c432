import { type Clock, Deadline } from "#clock/mod.ts";
import {
  type BgpMessage,
  decodeMessage,
  type Event,
  encodeMessage,
  eventOfError,
  eventOfMessage,
  expiredTimers,
  extendedMessageLengthMax,
  type FsmAction,
  type Journal,
  nextDeadline,
  type Session,
  type SessionParameters,
  transition,
} from "#core/bgp/mod.ts";
import type { Connection } from "./connection.ts";
import type { Dial } from "./dial.ts";
import type { LocalEnd } from "./next_hops.ts";
import { type Traffic, Transport } from "./transport.ts";
import type { PeerTarget } from "./types.ts";

/** What a state machine needs from its peer. */
export interface FsmPeer {
  readonly dependencies: { readonly clock: Clock; readonly random: () => number; readonly dial: Dial };
  readonly traffic: Traffic;
  readonly journal: Journal;
  /** The peer to connect to. */
  target(): PeerTarget | undefined;
  identifierAt(local: LocalEnd): number;
  connected(warning: string | undefined): void;
}

/** The events whose effect depends on which of a peer's state machines has them. */
export interface FsmOwner {
  /** The peer does not answer; the message has the likely cause. */
  silent(driver: FsmDriver, message: string): void;
  /** Performs the actions that concern routes, in order. */
  perform(driver: FsmDriver, action: RouteAction): void;
  /** The kernel accepts more data. */
  drained(driver: FsmDriver): void;
  /** Called after all actions of an event, including those that they triggered. */
  moved(driver: FsmDriver, before: Session): void;
}

export type RouteAction = Exclude<FsmAction, { type: "connect" | "send" | "disconnect" }>;

/**
 * Drives one state machine with one connection: turns TCP events, timers and calls of its session into events of the FSM.
 */
export class FsmDriver {
  readonly transport: Transport;
  readonly #timer: Deadline;
  readonly #events: Event[] = [];
  #session: Session;
  #local: LocalEnd | undefined;
  #closed: Promise<void> = Promise.resolve();
  #isBusy = false;

  constructor(
    session: Session,
    private readonly peer: FsmPeer,
    private readonly owner: FsmOwner,
  ) {
    this.#session = session;
    this.#timer = new Deadline(peer.dependencies.clock, undefined, () => this.#wake());
    this.transport = new Transport(peer.dependencies.dial, peer.traffic, {
      connected: (local, warning) => this.#connected("Tcp_CR_Acked", local, warning),
      silent: (message) => owner.silent(this, message),
      failed: (reason) => this.dispatch({ type: "TcpConnectionFails", reason }),
      message: (bytes) => this.#receive(bytes),
      malformed: (error) => this.dispatch(eventOfError(error)),
      drained: () => {
        this.dispatch({ type: "MessageSent" });
        owner.drained(this);
      },
    });
  }

  get state(): Session {
    return this.#session;
  }

  /** Our end of the connection, as soon as there is one. */
  get local(): LocalEnd | undefined {
    return this.#local;
  }

  /** Resolves when the last closed connection is gone. */
  get closed(): Promise<void> {
    return this.#closed;
  }

  /** TCP is connected, and at least an OPEN was sent. */
  get isTalking(): boolean {
    const { state } = this.#session;
    return state === "OpenSent" || state === "OpenConfirm" || state === "Established";
  }

  /** Whether the state machine can use a connection that the peer dialled: it is at the start of an attempt. */
  get isWaiting(): boolean {
    const { state } = this.#session;
    return state === "Idle" ? nextDeadline(this.#session) < Infinity : !this.isTalking;
  }

  /** Replaces any attempt of ours by a connection that the peer dialled. */
  accept(connection: Connection, local: LocalEnd): void {
    this.transport.adopt(connection, () => this.#connected("TcpConnectionConfirmed", local, undefined));
  }

  /** Parameters that can change while the session is up. */
  adjust(change: Partial<SessionParameters>): void {
    this.#session = { ...this.#session, parameters: { ...this.#session.parameters, ...change } };
  }

  /** Ends this driver silently, because the peer uses another connection. */
  retire(): void {
    if (this.isTalking) this.dispatch({ type: "OpenCollisionDump" });
    this.dispatch({ type: "ManualStop", cease: "Connection Collision Resolution" });
  }

  /** Data that the kernel does not accept now is sent when it drains. */
  write(bytes: Uint8Array): void {
    this.transport.write(bytes);
    if (this.transport.isWritable) this.dispatch({ type: "MessageSent" });
  }

  send(message: Exclude<BgpMessage, { type: "UPDATE" }>): void {
    this.peer.journal.record(this.peer.dependencies.clock.steady(), "sent", message);
    this.write(encodeMessage(message));
  }

  /** Events triggered by actions are queued. */
  dispatch(event: Event): void {
    this.#events.push(event);
    if (this.#isBusy) return;
    this.#isBusy = true;
    const before = this.#session;
    const { clock, random } = this.peer.dependencies;
    for (let next = this.#events.shift(); next; next = this.#events.shift()) {
      const [session, actions] = transition(this.#session, next, { now: clock.steady(), random });
      this.#session = session;
      for (const action of actions) this.#perform(action);
    }
    this.#isBusy = false;
    this.#timer.set(nextDeadline(this.#session));
    this.owner.moved(this, before);
  }

  #connected(type: "Tcp_CR_Acked" | "TcpConnectionConfirmed", local: LocalEnd, warning?: string): void {
    this.#local = local;
    this.peer.connected(warning);
    this.dispatch({ type, bgpIdentifier: this.peer.identifierAt(local) });
  }

  #receive(bytes: Uint8Array): void {
    const message = decodeMessage(bytes, this.#session.negotiated);
    this.peer.journal.record(this.peer.dependencies.clock.steady(), "received", message);
    this.dispatch(eventOfMessage(message));
    // The same chunk may contain more messages.
    if (message.type === "OPEN" && this.#session.negotiated?.extendedMessage)
      this.transport.messageLengthMax = extendedMessageLengthMax;
  }

  #wake(): void {
    const [due] = expiredTimers(this.#session, this.peer.dependencies.clock.steady());
    if (due) this.dispatch(due);
    this.#timer.set(nextDeadline(this.#session));
  }

  #perform(action: FsmAction): void {
    switch (action.type) {
      case "connect": {
        const target = this.peer.target();
        if (target) this.transport.connect(target);
        break;
      }
      case "send":
        this.send(action.message);
        break;
      case "disconnect":
        this.#closed = this.transport.close();
        break;
      default:
        this.owner.perform(this, action);
    }
  }
}
