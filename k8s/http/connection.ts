import type { Socket } from "bun";
import { Answer, type Source } from "./answer.ts";
import { AnswerParser, type Head } from "./parser.ts";
import type { HttpAnswer, TlsOptions } from "./types.ts";

/** Connections are shared only by requests with equal targets, because a client certificate is an identity. */
export interface Target {
  readonly hostname: string;
  readonly port: number;
  /** Undefined for plain HTTP. */
  readonly tls: TlsOptions | undefined;
}

export interface ConnectionOwner {
  /** The connection can take another request. */
  idle(connection: Connection): void;
  closed(connection: Connection): void;
  /** Its socket is gone too. Bun cannot cancel an attempt to connect, so that may be two minutes later. */
  released(): void;
}

/** The API server closes an idle connection after 90 s, and a request that crosses its FIN fails. */
const idleSeconds = 30;
/** Then the kernel sends ten probes, a second apart. */
const keepAliveMs = 60_000;

interface Exchange {
  readonly head: PromiseWithResolvers<HttpAnswer>;
  answer: Answer | undefined;
  isKeptAlive: boolean;
  isComplete: boolean;
}

/** One HTTP/1.1 connection. It connects at once, and sends nothing before the server's certificate is verified. */
export class Connection implements Source {
  /** The pool may replace it with an equal one. */
  target: Target;
  readonly #owner: ConnectionOwner;
  readonly #attempt: Promise<void>;
  readonly #parser = new AnswerParser({
    head: (head) => this.#begin(head),
    body: (bytes) => this.#exchange?.answer?.add(bytes),
    complete: () => {
      if (this.#exchange) this.#exchange.isComplete = true;
    },
  });
  readonly #abort = (): void => this.#exchange && this.#fail(this.#signal?.reason);
  /** Of the last request. The next one mostly has the same, so its listener stays. */
  #signal: AbortSignal | undefined;
  #socket: Socket | undefined;
  #state: "connecting" | "ready" | "closed" = "connecting";
  #exchange: Exchange | undefined;
  #unsent: string | Buffer | undefined;
  #isPaused = false;

  constructor(target: Target, owner: ConnectionOwner) {
    this.target = target;
    this.#owner = owner;
    this.#attempt = this.#connect().catch((error: unknown) => this.#fail(error));
  }

  /** Sends a whole request, and resolves with the head of its answer. */
  send(request: string, signal: AbortSignal): Promise<HttpAnswer> {
    const head = Promise.withResolvers<HttpAnswer>();
    this.#exchange = { head, answer: undefined, isKeptAlive: false, isComplete: false };
    this.#unsent = request;
    this.#follow(signal);
    this.#socket?.timeout(0);
    this.#socket?.ref();
    this.#write();
    return head.promise;
  }

  pause(): void {
    if (!this.#isPaused) this.#socket?.pause();
    this.#isPaused = true;
  }

  resume(): void {
    if (this.#isPaused) this.#socket?.resume();
    this.#isPaused = false;
  }

  close(): void {
    this.#fail(closedError());
  }

  async #connect(): Promise<void> {
    const { hostname, port, tls } = this.target;
    const isVerified = tls?.rejectUnauthorized !== false;
    await Bun.connect({
      ...{ hostname, port },
      // An empty object would turn TLS off.
      ...(tls && { tls: { ...tls, rejectUnauthorized: isVerified } }),
      socket: {
        open: (socket) => this.#opened(socket),
        handshake: (socket, _isDone, error) => {
          if (isVerified && !socket.authorized) this.#fail(error ?? closedError());
          else this.#ready();
        },
        data: (_, bytes) => this.#read(bytes),
        drain: () => this.#write(),
        timeout: () => this.close(),
        end: () => this.#ended(undefined),
        close: (_, error) => this.#ended(error),
        error: (_, error) => this.#fail(error),
      },
    });
  }

  #opened(socket: Socket): void {
    if (this.#state === "closed") {
      socket.terminate();
      return;
    }
    this.#socket = socket;
    socket.setNoDelay(true);
    socket.setKeepAlive(true, keepAliveMs);
    if (!this.target.tls) this.#ready();
  }

  #ready(): void {
    if (this.#state === "connecting") this.#state = "ready";
    this.#write();
  }

  #write(): void {
    const unsent = this.#unsent;
    if (!unsent || !this.#socket || this.#state !== "ready") return;
    const written = this.#socket.write(unsent);
    if (written < 0) this.close();
    else if (written === Buffer.byteLength(unsent)) this.#unsent = undefined;
    else this.#unsent = (typeof unsent === "string" ? Buffer.from(unsent) : unsent).subarray(written);
  }

  #begin(head: Head): void {
    const exchange = this.#exchange;
    if (!exchange || exchange.answer) {
      this.#fail(new Error("the server answered a request that was not sent"));
      return;
    }
    exchange.answer = new Answer(head, this);
    exchange.isKeptAlive = head.isKeptAlive;
    exchange.head.resolve(exchange.answer);
  }

  #read(bytes: Buffer): void {
    const exchange = this.#exchange;
    const error = exchange ? this.#parser.read(bytes) : closedError();
    if (error) this.#fail(error);
    else if (!exchange?.isComplete) exchange?.answer?.flush();
    // A server may refuse a request before it has read all of it.
    else if (!exchange.isKeptAlive || this.#unsent) this.close();
    else if (this.#state === "ready") this.#rest();
  }

  #rest(): void {
    this.#takeExchange()?.answer?.end();
    this.resume();
    this.#socket?.timeout(idleSeconds);
    this.#socket?.unref();
    this.#owner.idle(this);
  }

  #ended(error: Error | undefined): void {
    if (this.#state === "closed") return;
    if (!error) this.#parser.finish();
    this.#fail(error ?? closedError());
  }

  /** Closes the connection. An answer that is complete stays valid. */
  #fail(error: unknown): void {
    if (this.#state === "closed") return;
    this.#state = "closed";
    this.#unsent = undefined;
    this.#follow(undefined);
    const exchange = this.#takeExchange();
    if (exchange?.answer) exchange.answer.end(exchange.isComplete ? undefined : { error });
    else exchange?.head.reject(error);
    this.#socket?.terminate();
    this.#owner.closed(this);
    void this.#attempt.then(this.#owner.released);
  }

  #takeExchange(): Exchange | undefined {
    const exchange = this.#exchange;
    this.#exchange = undefined;
    return exchange;
  }

  #follow(signal: AbortSignal | undefined): void {
    if (signal === this.#signal) return;
    this.#signal?.removeEventListener("abort", this.#abort);
    signal?.addEventListener("abort", this.#abort);
    this.#signal = signal;
  }
}

function closedError(): Error {
  return Object.assign(new Error("the connection was closed"), { code: "ECONNRESET" });
}
