import { HelperFailed } from "./helper_failure.ts";
import { type SharedProcess, spawnShared } from "./shared_process.ts";

/** A script of ours inside a network namespace that answers each JSON line with one JSON line. */
export class LineProcess {
  readonly #child: SharedProcess<"pipe", "pipe", "inherit">;
  readonly #lines: AsyncIterator<string>;
  readonly #script: string;

  /** `place`: the namespace's name, or the command that enters it. */
  constructor(place: string | string[], script: string) {
    this.#script = script;
    const enter = typeof place === "string" ? ["ip", "netns", "exec", place] : place;
    this.#child = spawnShared([...enter, process.execPath, script], {
      stdin: "pipe",
      stdout: "pipe",
      stderr: "inherit",
    });
    this.#lines = readLines(this.#child.stdout);
  }

  get pid(): number {
    return this.#child.pid;
  }

  async ask(question: unknown): Promise<unknown> {
    if (this.#child.exitCode === null) await this.#send(question);
    const { value, done } = await this.#lines.next();
    if (!done) return JSON.parse(value);
    const code = await this.#child.exited;
    await this.end();
    const asked = JSON.stringify(question).slice(0, 100);
    throw new HelperFailed(
      `${this.#script} ended with exit code ${code} at ${asked}:\n${this.#child.lastWords()}`,
    );
  }

  /** A script that has just ended closes the pipe before its exit code is known. {@link ask} then reports its last words. */
  async #send(question: unknown): Promise<void> {
    try {
      await this.#child.stdin.write(`${JSON.stringify(question)}\n`);
      await this.#child.stdin.flush();
    } catch (error) {
      if (error.code !== "EPIPE") throw error;
    }
  }

  async end(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#child.exited;
  }
}

async function* readLines(stream: ReadableStream<Uint8Array>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = "";
  for await (const chunk of stream) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split("\n");
    rest = lines.pop() ?? "";
    yield* lines;
  }
}
