import type { Head } from "./parser.ts";
import type { HttpAnswer } from "./types.ts";

/** The connection on which an answer arrives. */
export interface Source {
  pause(): void;
  resume(): void;
  close(): void;
}

/** An answer whose body may still arrive. */
export class Answer implements HttpAnswer {
  readonly status: number;
  readonly statusText: string;
  readonly #headers: readonly string[];
  /** Undefined once the answer has ended: the connection may serve another request then. */
  #source: Source | undefined;
  #pieces: Buffer[] = [];
  #failure: { error: unknown } | undefined;
  #isStreamed = false;
  /** Set while the reader waits. */
  #wake: (() => void) | undefined;

  constructor({ status, statusText, headers }: Head, source: Source) {
    this.status = status;
    this.statusText = statusText;
    this.#headers = headers;
    this.#source = source;
  }

  get ok(): boolean {
    return this.status >= 200 && this.status < 300;
  }

  get headers(): HttpAnswer["headers"] {
    return { get: (name) => this.#header(name.toLowerCase()) };
  }

  /** Everything that has arrived, piece by piece. Until the next piece is asked for, data waits in the kernel. */
  get body(): AsyncIterable<Uint8Array> {
    return this.#stream();
  }

  async bytes(): Promise<Uint8Array> {
    while (this.#source) await this.#change();
    if (this.#failure) throw this.#failure.error;
    const bytes = this.#take() as Buffer<ArrayBuffer>;
    return this.#header("content-encoding") === "gzip" ? Bun.gunzipSync(bytes) : bytes;
  }

  async text(): Promise<string> {
    return new TextDecoder().decode(await this.bytes());
  }

  add(piece: Buffer): void {
    this.#pieces.push(piece);
  }

  /** All pieces of one read were added. */
  flush(): void {
    if (!this.#isStreamed || this.#pieces.length === 0) return;
    this.#wakeReader();
    // Most readers are back at once, and a pause costs five system calls.
    setImmediate(() => this.#wake || this.#source?.pause());
  }

  end(failure?: { error: unknown }): void {
    this.#source = undefined;
    this.#failure = failure;
    this.#wakeReader();
  }

  #wakeReader(): void {
    this.#wake?.();
    this.#wake = undefined;
  }

  async *#stream(): AsyncGenerator<Uint8Array> {
    this.#isStreamed = true;
    try {
      while (this.#source || this.#pieces.length > 0) {
        if (this.#pieces.length > 0) yield this.#take();
        else {
          this.#source?.resume();
          await this.#change();
        }
      }
      if (this.#failure) throw this.#failure.error;
    } finally {
      this.#source?.close();
    }
  }

  #change(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  #take(): Buffer {
    const pieces = this.#pieces;
    this.#pieces = [];
    return pieces.length === 1 ? (pieces[0] as Buffer) : Buffer.concat(pieces);
  }

  /** The values of a repeated header are joined, as in `Headers`. */
  #header(lowerCaseName: string): string | null {
    let found: string | null = null;
    for (let at = 0; at < this.#headers.length; at += 2) {
      const name = this.#headers[at] as string;
      if (name.length !== lowerCaseName.length || name.toLowerCase() !== lowerCaseName) continue;
      const value = this.#headers[at + 1] ?? "";
      found = found === null ? value : `${found}, ${value}`;
    }
    return found;
  }
}
