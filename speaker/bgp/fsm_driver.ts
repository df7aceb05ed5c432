import { type Clock, Deadline } from "#clock/mod.ts";
import type { Failure } from "#core/bgp/mod.ts";
import {
  BgpError,
  type BgpMessage,
  backupKeepalives,
  decodeMessage,
  type Event,
  encodeMessage,
  eventOfError,
  eventOfMessage,
  expiredTimers,
  extendedMessageLengthMax,
  type FsmAction,
  type Journal,
  MessageFramer,
  nextDeadline,
  type Session,
  type SessionParameters,
  transition,
} from "#core/bgp/mod.ts";
import type { KeepaliveOrder } from "../keepalives/mod.ts";
import type { Connection } from "./connection.ts";
import type { Dial, Dialed } from "./dial.ts";
import { whyNotConnected } from "./dial.ts";
import type { LocalEnd } from "./next_hops.ts";
import type { PeerTarget } from "./peer_settings.ts";

/** How soon an expired hold timer is checked again while received data waits to be read. */
const unreadRetryMs = 10;

/** What a state machine needs from its peer. */
export interface FsmPeer {
  readonly dependencies: {
    readonly clock: Clock;
    readonly random: () => number;
    readonly dial: Dial;
    readonly keepAlive?: (order: KeepaliveOrder) => void;
  };
  /** Octets, over all its connections. */
  readonly traffic: { sent: number };
  readonly journal: Journal;
  /** The peer to connect to. */
  target(): PeerTarget | undefined;
  identifierAt(local: LocalEnd): number;
  connected(warning: string | undefined): void;
}

/** The events whose effect depends on which of a peer's state machines has them. */
export interface FsmOwner {
  /** The peer does not answer; the message has the likely cause. */
  silent(driver: FsmDriver, cause: Failure): void;
  /** Performs the actions that concern routes, in order. */
  perform(driver: FsmDriver, action: RouteAction): void;
  /** The kernel accepts more data. */
  drained(driver: FsmDriver): void;
  /** Called after all actions of an event, including those that they triggered. */
  moved(driver: FsmDriver, before: Session): void;
}

export type RouteAction = Exclude<FsmAction, { type: "connect" | "send" | "disconnect" }>;

/**
 * Drives one BGP state machine (RFC 4271 §8) with its TCP connection. It turns socket events, timers and calls from the
 * peer's session into events of the state machine, and carries out the resulting actions.
 */
export class FsmDriver {
  readonly #timer: Deadline;
  readonly #events: Event[] = [];
  #session: Session;
  #local: LocalEnd | undefined;
  #closed: Promise<void> = Promise.resolve();
  #isBusy = false;
  #dialing: AbortController | undefined;
  #connection: Connection | undefined;
  /** Attempts since the last connection. */
  #attempts = 0;
  /** Reset by the next connection. Looking for the cause again would only disturb the router. */
  #isSilenceExplained = false;

  constructor(
    session: Session,
    private readonly peer: FsmPeer,
    private readonly owner: FsmOwner,
  ) {
    this.#session = session;
    this.#timer = new Deadline(peer.dependencies.clock, undefined, () => this.#wake());
  }

  /** Connected, and the kernel takes more. */
  get isWritable(): boolean {
    return this.#connection !== undefined && !this.#connection.isBlocked;
  }

  /** The TCP connection, if there is one. */
  get connection(): Connection | undefined {
    return this.#connection;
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
    void this.#close();
    this.#connected("TcpConnectionConfirmed", { connection, local });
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
    if (!this.#connection) return;
    this.peer.traffic.sent += bytes.length;
    this.#connection.write(bytes);
    if (this.isWritable) this.dispatch({ type: "MessageSent" });
  }

  send(message: Exclude<BgpMessage, { type: "UPDATE" }>): void {
    this.peer.journal.record(this.peer.dependencies.clock.steady(), "sent", message);
    this.write(encodeMessage(message));
    if (message.type === "KEEPALIVE") this.#shareWithWorker();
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

  #connect(target: PeerTarget): void {
    const dialing = new AbortController();
    this.#dialing = dialing;
    this.#attempts++;
    const onSilence = this.#mayLook() ? (cause: Failure) => this.#explain(cause) : undefined;
    this.peer.dependencies.dial(target, dialing.signal, onSilence).then(
      (dialed) => {
        if (dialing.signal.aborted) return void dialed.connection.close();
        this.#dialing = undefined;
        this.#connected("Tcp_CR_Acked", dialed);
      },
      (error: Error) => {
        if (dialing.signal.aborted) return;
        this.#dialing = undefined;
        this.dispatch({ type: "TcpConnectionFails", reason: error.message, why: whyNotConnected(error) });
      },
    );
  }

  /**
   * Whether to look for the cause of silence. That is done at attempts 1, 2, 4, 8 and so on, to spare a host that never
   * answers.
   */
  #mayLook(): boolean {
    return !this.#isSilenceExplained && (this.#attempts & (this.#attempts - 1)) === 0;
  }

  /** The cause may be found after its attempt has ended, but is dropped after the next connection. */
  #explain(cause: Failure): void {
    if (this.#connection || this.#isSilenceExplained) return;
    this.#isSilenceExplained = true;
    this.owner.silent(this, cause);
  }

  /** Gives up the attempt, or closes after what was written; resolves when the connection is gone. */
  #close(): Promise<void> {
    this.#dialing?.abort();
    this.#dialing = undefined;
    const connection = this.#connection;
    this.#connection = undefined;
    return connection?.close() ?? Promise.resolve();
  }

  /** The state machine learns of the connection before anything is read from it. */
  #connected(type: "Tcp_CR_Acked" | "TcpConnectionConfirmed", { connection, local, warning }: Dialed): void {
    this.#connection = connection;
    this.#attempts = 0;
    this.#isSilenceExplained = false;
    this.#local = local;
    this.peer.connected(warning);
    this.dispatch({ type, bgpIdentifier: this.peer.identifierAt(local) });
    const framer = new MessageFramer();
    connection.start({
      data: (chunk) => this.#receive(connection, framer, chunk),
      drained: () => {
        if (this.#connection !== connection) return;
        this.dispatch({ type: "MessageSent" });
        this.owner.drained(this);
      },
      lost: (reason) => {
        if (this.#connection !== connection) return;
        this.#connection = undefined;
        this.dispatch({ type: "TcpConnectionFails", reason });
      },
    });
  }

  #receive(connection: Connection, framer: MessageFramer, chunk: Uint8Array): void {
    if (this.#connection !== connection) return;
    try {
      for (const bytes of framer.push(chunk)) {
        const message = decodeMessage(bytes, this.#session.negotiated);
        this.peer.journal.record(this.peer.dependencies.clock.steady(), "received", message);
        this.dispatch(eventOfMessage(message));
        // A message may have ended the session.
        if (this.#connection !== connection) return;
        // RFC 8654. The same chunk may contain more messages.
        if (this.#session.negotiated?.extendedMessage) framer.lengthMax = extendedMessageLengthMax;
      }
    } catch (error) {
      if (!(error instanceof BgpError)) throw error;
      this.dispatch(eventOfError(error));
    }
  }

  /** The peer's hold timer runs from our first KEEPALIVE. If the connection cannot be shared then, each later one tries again. */
  #shareWithWorker(): void {
    const { keepAlive } = this.peer.dependencies;
    const holdTimeMs = this.#session.negotiated?.holdTimeMs;
    if (!keepAlive || !holdTimeMs) return;
    const handle = this.#connection?.share();
    if (handle) keepAlive({ handle, ...backupKeepalives(holdTimeMs) });
  }

  /** After this thread has been busy, timers may run before sockets are read. The peer is not silent if its data waits there. */
  #wake(): void {
    const now = this.peer.dependencies.clock.steady();
    const due = expiredTimers(this.#session, now).find(
      ({ type }) => type !== "HoldTimer_Expires" || !this.#connection?.hasUnread,
    );
    if (due) this.dispatch(due);
    const deadline = nextDeadline(this.#session);
    this.#timer.set(due || deadline > now ? deadline : now + unreadRetryMs);
  }

  #perform(action: FsmAction): void {
    switch (action.type) {
      case "connect": {
        const target = this.peer.target();
        if (target) this.#connect(target);
        break;
      }
      case "send":
        this.send(action.message);
        break;
      case "disconnect":
        this.#closed = this.#close();
        break;
      default:
        this.owner.perform(this, action);
    }
  }
}
