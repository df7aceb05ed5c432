/*
 * The TCP connection of a BGP session, as a stream of bytes with flow control.
 */
import type { IpAddress } from "#core/net/mod.ts";
import { isReadable, setTcpMd5, tcpUnacknowledged } from "#io/mod.ts";
import type { SocketHandle } from "../keepalives/mod.ts";
import { SendQueue } from "./send_queue.ts";

/** Events of a connection. */
export interface ConnectionEvents {
  /** Delivers received data, at most {@link turnBytes} per turn of the event loop. */
  data(chunk: Uint8Array): void;
  /** The kernel has taken all written data; more can be written. */
  drained(): void;
  /** The connection to the peer is lost, with a reason for users. Not called after close(). */
  lost(reason: string): void;
}

/** A stream of bytes to and from a peer. */
export interface Connection {
  /** Written data still waits for the kernel: the peer reads slowly, or not at all. */
  readonly isBlocked: boolean;
  /** Data has arrived that the session has not been given yet. */
  readonly hasUnread: boolean;
  /** Hands events to the session from now on, starting with those that arrived before. */
  start(events: ConnectionEvents): void;
  /** Writes whole messages. */
  write(bytes: Uint8Array): void;
  /** Lets the worker write between our messages. Returns undefined if it already may, or if that is not possible now. */
  share(): SocketHandle | undefined;
  /** Sets another TCP MD5 key, or removes it. Throws if the kernel refuses. */
  rekey(peer: IpAddress, key: string | undefined): void;
  /** The number of segments that the peer has not acknowledged. */
  unacknowledged(): number;
  /** Sends what is queued, then closes in both directions (TCP FIN); resolves when the connection is gone. */
  close(): Promise<void>;
}

/** Octets read from one peer per turn of the event loop, so that no peer delays the others. */
export const turnBytes = 16_384;

/** Time to send the last message, and for the peer to close after it. */
const closeTimeMs = 1_000;

/** One TCP connection on a connected descriptor. */
export class TcpConnection implements Connection {
  #events: ConnectionEvents | undefined;
  /** Events from before start(). */
  readonly #early: ((events: ConnectionEvents) => void)[] = [];
  readonly #closed = Promise.withResolvers<void>();
  #socket: Bun.Socket<TcpConnection> | undefined;
  readonly #queue = new SendQueue({
    // The result is negative if the socket is closed, which the close event reports.
    write: (bytes) => Math.max(0, this.#socket?.write(bytes) ?? 0),
    drained: () => (this.#isClosing ? this.#sendEnd() : this.#handOn((events) => events.drained())),
  });
  /** Received, but not handed to the session yet. */
  #unread: Uint8Array[] = [];
  /** Octets that may still be handed on in this turn of the event loop. */
  #allowance = turnBytes;
  #isPaused = false;
  /** Set when the peer is gone while some of its data is still unread. */
  #lossReason: string | undefined;
  #isClosing = false;
  #isEndSent = false;

  private constructor() {}

  /** Takes over the descriptor of an established connection; Bun closes it. */
  static async adopt(fd: number): Promise<TcpConnection> {
    const connection = new TcpConnection();
    // The overloads of connect() do not declare `fd`, which it takes.
    const options = { fd, data: connection, socket: TcpConnection.#handler };
    connection.#socket = await Bun.connect(options as unknown as Bun.TCPSocketConnectOptions<TcpConnection>);
    return connection;
  }

  /** Accepts connections on a listening socket, which Bun closes with the listener. */
  static listen(fd: number, accepted: (connection: TcpConnection, fd: number) => void): { stop(): void } {
    const socket: Bun.SocketHandler<TcpConnection> = {
      ...TcpConnection.#handler,
      open(socket) {
        const connection = new TcpConnection();
        connection.#socket = socket;
        socket.data = connection;
        accepted(connection, connection.#fd);
      },
    };
    return Bun.listen({ fd, socket } as unknown as Bun.TCPSocketListenOptions<TcpConnection>);
  }

  static readonly #handler: Bun.SocketHandler<TcpConnection> = {
    binaryType: "uint8array",
    data: ({ data: connection }, chunk) => connection.#receive(chunk),
    drain: ({ data: connection }) => connection.#queue.flush(),
    close: ({ data: connection }, error) => connection.#lose(error),
    error: ({ data: connection }, error) => connection.#lose(error),
  };

  start(events: ConnectionEvents): void {
    this.#events = events;
    for (const handOn of this.#early.splice(0)) handOn(events);
  }

  get isBlocked(): boolean {
    return this.#queue.isBlocked;
  }

  get hasUnread(): boolean {
    return !this.#isClosing && (this.#unread.length > 0 || isReadable(this.#fd, 0));
  }

  write(bytes: Uint8Array): void {
    this.#queue.write(bytes);
  }

  share(): SocketHandle | undefined {
    const isOpen = !this.#isClosing && this.#lossReason === undefined;
    return isOpen ? this.#queue.share(this.#fd) : undefined;
  }

  rekey(peer: IpAddress, key: string | undefined): void {
    if (!this.#isClosing) setTcpMd5(this.#fd, peer, key ?? "");
  }

  unacknowledged(): number {
    return this.#isClosing ? 0 : tcpUnacknowledged(this.#fd);
  }

  close(): Promise<void> {
    if (!this.#isClosing) {
      this.#isClosing = true;
      this.#unread = [];
      this.#pause(false);
      const deadline = setTimeout(() => this.#socket?.terminate(), closeTimeMs);
      void this.#closed.promise.then(() => clearTimeout(deadline));
      this.#sendEnd();
    }
    return this.#closed.promise;
  }

  /** Bun's sockets have this property, but its types do not declare it. */
  get #fd(): number {
    return (this.#socket as unknown as { fd: number }).fd;
  }

  /** Keeps reading after close(): unread data would reset the connection, and the peer would lose our NOTIFICATION. */
  #receive(chunk: Uint8Array): void {
    if (this.#isClosing) return;
    this.#unread.push(chunk);
    this.#readTurn();
  }

  /** Without turns Bun would read from a peer that never stops sending, and do nothing else. */
  #readTurn(): void {
    for (let first = this.#unread[0]; first && this.#allowance > 0; first = this.#unread[0]) {
      if (this.#allowance === turnBytes) setImmediate(() => this.#nextTurn());
      const chunk = first.subarray(0, this.#allowance);
      this.#allowance -= chunk.length;
      this.#handOn((events) => events.data(chunk));
      if (this.#isClosing) return;
      if (chunk.length < first.length) this.#unread[0] = first.subarray(chunk.length);
      else this.#unread.shift();
    }
    if (this.#unread.length === 0 && this.#lossReason !== undefined) this.#reportLoss(this.#lossReason);
    else this.#pause(this.#unread.length > 0);
  }

  #nextTurn(): void {
    this.#allowance = turnBytes;
    if (this.#unread.length > 0) this.#readTurn();
  }

  #pause(isPaused: boolean): void {
    if (this.#isPaused === isPaused) return;
    this.#isPaused = isPaused;
    if (isPaused) this.#socket?.pause();
    else this.#socket?.resume();
  }

  #sendEnd(): void {
    if (this.isBlocked || this.#isEndSent) return;
    this.#isEndSent = true;
    this.#socket?.shutdown();
  }

  #lose(error: (Error & { code?: string }) | undefined): void {
    this.#queue.close();
    this.#closed.resolve();
    if (this.#isClosing) return;
    const cause = error?.code ?? error?.message;
    const reason = cause ? `TCP connection lost: ${cause}` : "TCP connection closed by the peer";
    // Data that arrived before the loss, such as a NOTIFICATION, is handed on first.
    if (this.#unread.length > 0) this.#lossReason ??= reason;
    else this.#reportLoss(reason);
  }

  #reportLoss(reason: string): void {
    this.#isClosing = true;
    this.#handOn((events) => events.lost(reason));
  }

  #handOn(event: (events: ConnectionEvents) => void): void {
    if (this.#events) event(this.#events);
    else this.#early.push(event);
  }
}
