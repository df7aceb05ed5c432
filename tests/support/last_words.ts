import { existsSync, readFileSync, statSync } from "node:fs";
import { lastLines } from "./helper_failure.ts";

type Output = Bun.SpawnOptions.Readable;

const charactersMax = 8_000;

/** Keeps the end of one output of a process, which still goes where the caller wants it. */
export class LastWords {
  #text = "";
  /** Resolves at the end of the output. */
  complete: Promise<void> = Promise.resolve();

  constructor(
    readonly wanted: Output,
    readonly inherited: NodeJS.WriteStream,
  ) {}

  /** For `Bun.spawn`. */
  get option(): Output {
    return typeof this.wanted === "string" ? "pipe" : this.wanted;
  }

  /** Takes the output of the process, and returns the one for the caller. */
  follow(output: unknown): unknown {
    if (!(output instanceof ReadableStream)) return output;
    const [ours, theirs] = this.wanted === "pipe" ? output.tee() : [output];
    this.complete = this.#read(ours);
    return theirs;
  }

  get text(): string {
    const file = typeof this.wanted === "number" ? `/proc/self/fd/${this.wanted}` : this.wanted?.name;
    const isFile = file && existsSync(file) && statSync(file).isFile();
    return lastLines(isFile ? readFileSync(file, "utf8").slice(-charactersMax) : this.#text);
  }

  async #read(output: ReadableStream<Uint8Array>): Promise<void> {
    const decoder = new TextDecoder();
    for await (const bytes of output) {
      if (this.wanted === "inherit") this.inherited.write(bytes);
      this.#text = (this.#text + decoder.decode(bytes, { stream: true })).slice(-charactersMax);
    }
  }
}
