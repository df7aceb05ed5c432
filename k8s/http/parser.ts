/** llhttp, which Bun has for `node:http`. That module itself would add megabytes to every speaker. */
interface Llhttp {
  initialize(type: number, resource: object): void;
  execute(bytes: Buffer): number | Error;
  finish(): Error | undefined;
  [callback: number]: unknown;
}

type Constant = "RESPONSE" | "kOnHeaders" | "kOnHeadersComplete" | "kOnBody" | "kOnMessageComplete";
type Binding = { HTTPParser: (new () => Llhttp) & Record<Constant, number> };

const { HTTPParser } = (process as unknown as { binding(name: string): Binding }).binding("http_parser");

export interface Head {
  readonly status: number;
  readonly statusText: string;
  /** Names and values in turn. */
  readonly headers: readonly string[];
  /** The server keeps the connection open after this answer. */
  readonly isKeptAlive: boolean;
}

export interface AnswerListener {
  head(head: Head): void;
  /** Without the framing of chunks. */
  body(bytes: Buffer): void;
  complete(): void;
}

/** Reads the answers of one connection. Interim answers (1xx) are skipped. */
export class AnswerParser {
  readonly #llhttp = new HTTPParser();

  constructor(listener: AnswerListener) {
    const llhttp = this.#llhttp;
    let collected: string[] = [];
    let isInterim = false;
    llhttp.initialize(HTTPParser.RESPONSE, {});
    // More than 32 headers come in pieces, and so do trailers.
    llhttp[HTTPParser.kOnHeaders] = (headers: string[]) => collected.push(...headers);
    llhttp[HTTPParser.kOnHeadersComplete] = (
      _major: number,
      _minor: number,
      headers: string[] | undefined,
      _method: undefined,
      _url: undefined,
      status: number,
      statusText: string,
      isUpgrade: boolean,
      isKeptAlive: boolean,
    ) => {
      isInterim = status >= 100 && status < 200;
      if (!isInterim) listener.head({ status, statusText, headers: headers ?? collected, isKeptAlive });
      return isUpgrade ? -1 : 0;
    };
    llhttp[HTTPParser.kOnBody] = (bytes: Buffer) => isInterim || listener.body(bytes);
    llhttp[HTTPParser.kOnMessageComplete] = () => {
      collected = [];
      if (!isInterim) listener.complete();
    };
  }

  /** Returns an error if the bytes are not HTTP. */
  read(bytes: Buffer): Error | undefined {
    const result = this.#llhttp.execute(bytes);
    if (result === bytes.length) return undefined;
    const why = typeof result === "number" ? "it switches protocols" : result.message;
    return new Error(`the answer is not HTTP/1.1 (${why})`);
  }

  /** The server closed the connection, which completes an answer without a length. */
  finish(): void {
    this.#llhttp.finish();
  }
}
