import { connect, createServer, type Server, type Socket } from "node:net";
import {
  type Endpoint,
  type StreamMessage,
  type Wire,
  WireError,
  WireFault,
} from "#core/membership/memberlist/mod.ts";

export interface StreamsOptions {
  readonly wire: Wire;
  /** A stream that takes longer from open to close is aborted. */
  readonly timeoutMs: number;
  /** Handles the message of an incoming stream; the result is sent back and the stream closed. */
  answer(message: StreamMessage, from: Endpoint): Uint8Array | undefined;
  /** Called when an incoming stream cannot be decoded. */
  fault(fault: WireFault, from: Endpoint): void;
}

/** The limit of incoming connections at a time. hashicorp/memberlist takes 128 full exchanges at once. */
export const incomingMax = 64;
/** The limit of outgoing connections at a time. */
export const outgoingMax = 16;
/** The limit for all incoming streams together, because a message can only be authenticated when it is complete. */
const incomingBytesMax = 8 * 1024 * 1024;

/**
 * The TCP connections of memberlist, the gossip protocol among the speakers. Each carries one message in each direction, and
 * they are bounded in size, time and number.
 */
export class Streams {
  /** The incoming connections, oldest first, with the number of bytes that each has sent. */
  readonly #incoming = new Map<Socket, number>();
  readonly #outgoing = new Set<Socket>();
  #server: Server | undefined;

  constructor(private readonly options: StreamsOptions) {}

  listen({ address, port }: Endpoint): Promise<void> {
    const server = createServer((socket) => this.#accept(socket));
    this.#server = server;
    return new Promise((resolve, reject) => {
      // The listener stays, so that a later error is ignored.
      server.on("error", reject);
      server.listen({ host: address, port, exclusive: true }, resolve);
    });
  }

  /** Sends a message and waits for the answer. Rejects with the reason if there is none. */
  async ask(to: Endpoint, bytes: Uint8Array, timeoutMs: number): Promise<StreamMessage> {
    if (this.#outgoing.size >= outgoingMax) throw new Error(`${outgoingMax} connections are open already`);
    const { promise, resolve, reject } = Promise.withResolvers<StreamMessage>();
    const decoder = this.options.wire.forPeer(to).streamDecoder(false);
    const socket = connect({ host: to.address, port: to.port, noDelay: true });
    this.#outgoing.add(socket);
    const limit = setTimeout(() => reject(new Error(`no answer within ${timeoutMs} ms`)), timeoutMs);
    socket.once("connect", () => socket.write(bytes));
    socket.on("data", (chunk: Buffer) => {
      const message = decoder.push(chunk);
      if (message instanceof WireFault) reject(new WireError(message.code, message.detail));
      else if (message) resolve(message);
    });
    socket.once("error", reject);
    socket.once("close", () => reject(new Error("closed without an answer")));
    try {
      return await promise;
    } finally {
      clearTimeout(limit);
      this.#outgoing.delete(socket);
      socket.destroy();
    }
  }

  close(): void {
    this.#server?.close();
    for (const socket of [...this.#incoming.keys(), ...this.#outgoing]) socket.destroy();
  }

  #drop(socket: Socket): void {
    this.#incoming.delete(socket);
    socket.destroy();
  }

  /** Counts received bytes, and drops the largest stream if there are too many. */
  #charge(socket: Socket, bytes: number): void {
    const before = this.#incoming.get(socket);
    if (before === undefined) return;
    const streams = [...this.#incoming.set(socket, before + bytes)];
    if (streams.reduce((sum, [, sent]) => sum + sent, 0) <= incomingBytesMax) return;
    const [largest] = streams.reduce((a, b) => (b[1] > a[1] ? b : a));
    this.#drop(largest);
  }

  #accept(socket: Socket): void {
    // A member needs milliseconds. Refusing the newest stream would let idle ones lock members out.
    const [oldest] = this.#incoming.keys();
    if (oldest && this.#incoming.size >= incomingMax) this.#drop(oldest);
    this.#incoming.set(socket, 0);
    const from = { address: socket.remoteAddress ?? "", port: socket.remotePort ?? 0 };
    const wire = this.options.wire.forPeer(from);
    const decoder = wire.streamDecoder(true);
    const limit = setTimeout(() => socket.destroy(), this.options.timeoutMs);
    let isDone = false;
    socket.on("data", (chunk: Buffer) => {
      this.#charge(socket, chunk.length);
      const message = isDone || !this.#incoming.has(socket) ? undefined : decoder.push(chunk);
      if (!message) return;
      isDone = true;
      if (message instanceof WireFault) {
        this.options.fault(message, from);
        return void socket.end(wire.refusal(message.detail));
      }
      const answer = this.options.answer(message, from);
      if (answer) socket.end(wire.sealStream(answer));
      else socket.end();
    });
    socket.on("error", () => {});
    socket.once("close", () => {
      clearTimeout(limit);
      this.#incoming.delete(socket);
    });
  }
}
