import { BgpError, MessageFramer } from "#core/bgp/mod.ts";
import type { Connection } from "./connection.ts";
import type { Dial } from "./dial.ts";
import type { LocalEnd } from "./next_hops.ts";
import type { PeerTarget } from "./types.ts";

/** Events from the peer's side. */
export interface TransportEvents {
  connected(local: LocalEnd, warning: string | undefined): void;
  /** The peer does not answer; the message has the likely cause. */
  silent(message: string): void;
  /** The attempt to connect, or the connection, ended. */
  failed(reason: string): void;
  /** One whole message; may throw its BgpError. */
  message(bytes: Uint8Array): void;
  /** The peer sent a message that cannot be decoded. */
  malformed(error: BgpError): void;
  /** The kernel has taken all written data. */
  drained(): void;
}

/** Octets to a peer, over all its connections. */
export interface Traffic {
  sent: number;
}

/** The connection of one session, from dialling to its end; at most one at a time. */
export class Transport {
  #dialing: AbortController | undefined;
  #connection: Connection | undefined;
  /** For the current connection. */
  #framer = new MessageFramer();
  /** Attempts since the last connection. */
  #attempts = 0;
  /** Reset by the next connection. Looking for the cause again would only disturb the router. */
  #isSilenceExplained = false;

  constructor(
    private readonly dial: Dial,
    private readonly traffic: Traffic,
    private readonly events: TransportEvents,
  ) {}

  /** Connected, and the kernel takes more. */
  get isWritable(): boolean {
    return this.#connection !== undefined && !this.#connection.isBlocked;
  }

  /** Undefined while there is none. */
  get connection(): Connection | undefined {
    return this.#connection;
  }

  /** The longest message that the peer may send (RFC 8654), in octets; larger once both sides support it. */
  set messageLengthMax(octets: number) {
    this.#framer.lengthMax = octets;
  }

  connect(peer: PeerTarget): void {
    const dialing = new AbortController();
    this.#dialing = dialing;
    this.#attempts++;
    const onSilence = this.#mayLook() ? (message: string) => this.#explain(message) : undefined;
    this.dial(peer, dialing.signal, onSilence).then(
      ({ connection, local, warning }) => {
        if (dialing.signal.aborted) return void connection.close();
        this.#dialing = undefined;
        this.#take(connection, () => this.events.connected(local, warning));
      },
      (error: Error) => {
        if (dialing.signal.aborted) return;
        this.#dialing = undefined;
        this.events.failed(error.message);
      },
    );
  }

  /** Takes a connection that the peer opened; `announce` runs before anything is read from it. */
  adopt(connection: Connection, announce: () => void): void {
    void this.close();
    this.#take(connection, announce);
  }

  write(bytes: Uint8Array): void {
    if (!this.#connection) return;
    this.traffic.sent += bytes.length;
    this.#connection.write(bytes);
  }

  /** Gives up the attempt, or closes after what was written; resolves when the connection is gone. */
  close(): Promise<void> {
    this.#dialing?.abort();
    this.#dialing = undefined;
    const connection = this.#connection;
    this.#connection = undefined;
    return connection?.close() ?? Promise.resolve();
  }

  #take(connection: Connection, announce: () => void): void {
    this.#connection = connection;
    this.#attempts = 0;
    this.#isSilenceExplained = false;
    announce();
    this.#listen(connection);
  }

  /** At attempts 1, 2, 4, 8 and so on, so that a host that never answers is not probed forever. */
  #mayLook(): boolean {
    return !this.#isSilenceExplained && (this.#attempts & (this.#attempts - 1)) === 0;
  }

  /** The cause may be found after its attempt has ended, but is dropped after the next connection. */
  #explain(message: string): void {
    if (this.#connection || this.#isSilenceExplained) return;
    this.#isSilenceExplained = true;
    this.events.silent(message);
  }

  #listen(connection: Connection): void {
    const framer = new MessageFramer();
    this.#framer = framer;
    const isCurrent = () => this.#connection === connection;
    connection.start({
      data: (chunk) => {
        if (isCurrent()) this.#read(framer, chunk, isCurrent);
      },
      drained: () => {
        if (isCurrent()) this.events.drained();
      },
      lost: (reason) => {
        if (!isCurrent()) return;
        this.#connection = undefined;
        this.events.failed(reason);
      },
    });
  }

  #read(framer: MessageFramer, chunk: Uint8Array, isCurrent: () => boolean): void {
    try {
      for (const bytes of framer.push(chunk)) {
        this.events.message(bytes);
        // A message may have ended the session.
        if (!isCurrent()) return;
      }
    } catch (error) {
      if (!(error instanceof BgpError)) throw error;
      this.events.malformed(error);
    }
  }
}
