import { closeSync, fstatSync, openSync, renameSync, writeSync } from "node:fs";
import { SandboxError } from "../error.ts";
import { findProgram, searchPath } from "./command.ts";
import { identify, markerVariable } from "./process_table.ts";
import type { Ledger } from "./state_directory.ts";

/** Receives the output of the process. */
export type Output = (stream: "stdout" | "stderr", bytes: Uint8Array) => void;

export interface ChildOptions {
  name: string;
  /** Program and arguments. */
  argv: readonly string[];
  /** Network namespace to run in; the host's if absent. */
  namespace?: string;
  logFile: string;
  output?: Output;
  env?: Readonly<Record<string, string>>;
}

const logBytesMax = 8 * 1024 * 1024;

/**
 * A process of the sandbox: marked, recorded in the ledger, its output kept in a bounded log. Its environment
 * is small and always the same: a proxy variable of the user's shell would misdirect the API's traffic.
 */
export class Child {
  readonly name: string;
  readonly pid: number;
  /** Resolves when it has ended, with the reason: `exit code 1`, `SIGKILL`. */
  readonly ended: Promise<string>;
  readonly #process: Bun.Subprocess<"ignore", "pipe", "pipe">;
  readonly #log: BoundedLog;
  #isEnding = false;

  constructor(options: ChildOptions, ledger: Ledger) {
    this.name = options.name;
    this.#log = new BoundedLog(options.logFile, logBytesMax);
    const argv = commandLine(options);
    this.#process = Bun.spawn(argv, {
      stdio: ["ignore", "pipe", "pipe"],
      // A session of its own: Ctrl-C on the terminal is for the sandbox, which ends its processes in order.
      detached: true,
      env: { ...environment(), [markerVariable]: ledger.data.id, ...options.env },
    });
    this.pid = this.#process.pid;
    const identity = identify(this.pid);
    // Until exec(2) the process still has our command line.
    if (identity) ledger.started(this.name, { ...identity, command: argv.join(" ") });
    const { stdout, stderr } = this.#process;
    const { output } = options;
    const drained = Promise.all([
      this.#drain(stdout, (bytes) => output?.("stdout", bytes)),
      this.#drain(stderr, (bytes) => output?.("stderr", bytes)),
    ]);
    this.ended = this.#process.exited.then(async () => {
      // A grandchild may keep the pipe open, so this waits only briefly for the rest of the output.
      await Promise.race([drained, Bun.sleep(100)]);
      ledger.ended(this.name, this.pid);
      return this.#process.signalCode?.toString() ?? `exit code ${this.#process.exitCode}`;
    });
  }

  get isRunning(): boolean {
    return this.#process.exitCode === null && this.#process.signalCode === null;
  }

  /** True once the sandbox has stopped or killed it: its end is expected. */
  get isEnding(): boolean {
    return this.#isEnding;
  }

  lastLines(count: number): string[] {
    return this.#log.lastLines(count);
  }

  kill(): Promise<string> {
    this.#isEnding = true;
    this.#process.kill("SIGKILL");
    return this.ended;
  }

  /** SIGTERM, and SIGKILL when it has not ended in time. */
  async stop(graceMs: number): Promise<string> {
    this.#isEnding = true;
    this.#process.kill("SIGTERM");
    const timer = setTimeout(() => this.#process.kill("SIGKILL"), graceMs);
    const how = await this.ended;
    clearTimeout(timer);
    return how;
  }

  async #drain(stream: ReadableStream<Uint8Array>, write: (bytes: Uint8Array) => void): Promise<void> {
    for await (const chunk of stream) {
      this.#log.write(chunk);
      write(chunk);
    }
  }
}

function commandLine({ argv, namespace }: ChildOptions): string[] {
  const [name = "", ...rest] = argv;
  const program = findProgram(name);
  if (!program) throw new SandboxError(`"${name}" is not installed.`);
  const ip = findProgram("ip") ?? "ip";
  return [...(namespace ? [ip, "netns", "exec", namespace] : []), program, ...rest];
}

/** For any program that the sandbox starts. */
export function environment(): Record<string, string> {
  const kept: Record<string, string> = { PATH: searchPath };
  const runtimeSettings = Object.keys(process.env).filter((name) => /^(BUN_JSC|MIMALLOC)_/.test(name));
  for (const name of ["HOME", "LANG", "LC_ALL", "TZ", "TMPDIR", ...runtimeSettings]) {
    const value = process.env[name];
    if (value !== undefined) kept[name] = value;
  }
  return kept;
}

const decoder = new TextDecoder();
const tailBytes = 4096;

/**
 * A log file with a size limit: at half of it the file becomes `FILE.1` and replaces the previous one. A
 * restarted process continues the same log.
 */
export class BoundedLog {
  readonly #file: string;
  readonly #halfBytes: number;
  #descriptor: number;
  #bytes = 0;
  #tail = new Uint8Array();

  constructor(file: string, maxBytes: number) {
    this.#file = file;
    this.#halfBytes = Math.floor(maxBytes / 2);
    this.#descriptor = openSync(file, "a", 0o600);
    this.#bytes = fstatSync(this.#descriptor).size;
  }

  write(chunk: Uint8Array): void {
    if (this.#bytes > 0 && this.#bytes + chunk.length > this.#halfBytes) this.#rotate();
    writeSync(this.#descriptor, chunk);
    this.#bytes += chunk.length;
    const tail = new Uint8Array(Math.min(tailBytes, this.#tail.length + chunk.length));
    const fresh = chunk.subarray(-tail.length);
    tail.set(this.#tail.subarray(this.#tail.length - (tail.length - fresh.length)));
    tail.set(fresh, tail.length - fresh.length);
    this.#tail = tail;
  }

  /** The last lines written, at most 4 kB of them. */
  lastLines(count: number): string[] {
    return decoder.decode(this.#tail).trimEnd().split("\n").slice(-count);
  }

  close(): void {
    closeSync(this.#descriptor);
  }

  #rotate(): void {
    closeSync(this.#descriptor);
    renameSync(this.#file, `${this.#file}.1`);
    this.#descriptor = openSync(this.#file, "w", 0o600);
    this.#bytes = 0;
  }
}
