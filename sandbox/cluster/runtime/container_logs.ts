import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  writeSync,
} from "node:fs";
import { dirname, join } from "node:path";
import type { ContainerLog, LogLine } from "../../api_server/mod.ts";

/** The logs of a container's current and previous run, as a kubelet keeps them. */
interface Runs {
  current: ContainerLogFile;
  previous: ContainerLogFile | undefined;
}

interface LoggedPod {
  readonly uid: string;
  readonly name: string;
  readonly component: string;
}

/** The logs of MetalLB's own pods, by uid; files under `NAMESPACE_POD_UID/CONTAINER/RESTARTS.log`, as on a node. */
export class PodLogs {
  readonly #directory: string;
  readonly #namespace: string;
  readonly #pods = new Map<string, Runs>();

  constructor(directory: string, namespace: string) {
    this.#directory = directory;
    this.#namespace = namespace;
  }

  /** Opens the log of a new run; only the previous one is kept beside it. */
  open(pod: LoggedPod, restarts: number): ContainerLogFile {
    const directory = join(this.#podDirectory(pod), pod.component);
    const current = new ContainerLogFile(join(directory, `${restarts}.log`));
    const previous = this.#pods.get(pod.uid)?.current;
    previous?.end();
    for (const end of ["", ".1"]) rmSync(join(directory, `${restarts - 2}.log${end}`), { force: true });
    this.#pods.set(pod.uid, { current, previous });
    return current;
  }

  find(uid: string, isPrevious: boolean): ContainerLogFile | undefined {
    const runs = this.#pods.get(uid);
    return isPrevious ? runs?.previous : runs?.current;
  }

  /** The pod was deleted. */
  remove(pod: LoggedPod): void {
    this.#pods.get(pod.uid)?.current.end();
    this.#pods.delete(pod.uid);
    rmSync(this.#podDirectory(pod), { recursive: true, force: true });
  }

  #podDirectory({ name, uid }: LoggedPod): string {
    return join(this.#directory, `${this.#namespace}_${name}_${uid}`);
  }
}

/** kubelet's containerLogMaxSize. */
const fileBytesMax = 10 * 1024 * 1024;
const readBytes = 64 * 1024;
const lineFeed = 0x0a;

/** The position of a reader: number of the file and offset. */
interface Place {
  generation: number;
  offset: number;
}

/**
 * The log of one run of a container, in the format of a container runtime: one line each in the CRI's format,
 * in a file that becomes `FILE.1` when it is full. Readers pull at their own pace.
 */
export class ContainerLogFile {
  readonly #file: string;
  readonly #bytesMax: number;
  readonly #waiting = new Set<() => void>();
  readonly #splitters = { stdout: new LineSplitter(), stderr: new LineSplitter() };
  #descriptor: number;
  #bytes = 0;
  #generation = 0;
  #hasEnded = false;

  constructor(file: string, bytesMax = fileBytesMax) {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    this.#file = file;
    this.#bytesMax = bytesMax;
    this.#descriptor = openSync(file, "w", 0o600);
  }

  append(stream: LogLine["stream"], bytes: Uint8Array): void {
    if (!this.#hasEnded) this.#write(stream, this.#splitters[stream].split(bytes));
  }

  /** The container has ended. */
  end(): void {
    if (this.#hasEnded) return;
    for (const stream of ["stdout", "stderr"] as const) this.#write(stream, this.#splitters[stream].end());
    this.#hasEnded = true;
    closeSync(this.#descriptor);
    this.#wake();
  }

  /** The existing lines, and the following ones. */
  read(): ContainerLog {
    const older = `${this.#file}.1`;
    const bytes = [older, this.#file].filter((file) => existsSync(file)).map((file) => readFileSync(file));
    const place = { generation: this.#generation, offset: this.#bytes };
    return {
      lines: linesOf(Buffer.concat(bytes)).lines,
      follow: (signal) => this.#follow({ ...place }, signal),
    };
  }

  #write(stream: LogLine["stream"], lines: readonly Pick<LogLine, "text" | "isPartial">[]): void {
    if (lines.length === 0) return;
    const at = new Date().toISOString().replace("Z", "000000Z");
    const bytes = Buffer.concat(lines.map((line) => formatLine({ ...line, at, stream })));
    if (this.#bytes > 0 && this.#bytes + bytes.length > this.#bytesMax) this.#rotate();
    writeSync(this.#descriptor, bytes);
    this.#bytes += bytes.length;
    this.#wake();
  }

  #rotate(): void {
    closeSync(this.#descriptor);
    renameSync(this.#file, `${this.#file}.1`);
    this.#descriptor = openSync(this.#file, "w", 0o600);
    this.#bytes = 0;
    this.#generation++;
  }

  async *#follow(place: Place, signal: AbortSignal): AsyncGenerator<LogLine> {
    while (!signal.aborted) {
      const lines = this.#readOn(place);
      if (lines.length > 0) yield* lines;
      else if (this.#hasEnded) return;
      else await this.#change(signal);
    }
  }

  /** Some lines and the position after them. A reader that is two files behind has lost one. */
  #readOn(place: Place): LogLine[] {
    for (;;) {
      const behind = this.#generation - place.generation;
      const file = behind === 1 ? `${this.#file}.1` : this.#file;
      if (behind > 1) Object.assign(place, { generation: this.#generation - 1, offset: 0 });
      if (behind > 1) continue;
      const { lines, length } = linesOf(readPart(file, place.offset));
      place.offset += length;
      if (lines.length > 0 || behind === 0) return lines;
      Object.assign(place, { generation: this.#generation, offset: 0 });
    }
  }

  #change(signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#waiting.add(resolve);
    signal.addEventListener("abort", () => resolve(), { once: true });
    return promise.finally(() => this.#waiting.delete(resolve));
  }

  #wake(): void {
    const all = [...this.#waiting];
    this.#waiting.clear();
    for (const resolve of all) resolve();
  }
}

function readPart(file: string, offset: number): Buffer {
  const descriptor = openSync(file, "r");
  try {
    const bytes = Buffer.alloc(readBytes);
    return bytes.subarray(0, readSync(descriptor, bytes, 0, readBytes, offset));
  } finally {
    closeSync(descriptor);
  }
}

/** The complete lines, and their length in bytes. */
function linesOf(bytes: Buffer): { lines: LogLine[]; length: number } {
  const lines: LogLine[] = [];
  let start = 0;
  for (let end = bytes.indexOf(lineFeed); end >= 0; end = bytes.indexOf(lineFeed, start)) {
    lines.push(parseLine(bytes.subarray(start, end)));
    start = end + 1;
  }
  return { lines, length: start };
}

/** containerd's max_container_log_line_size: longer lines are cut, and the pieces marked. */
const lineBytesMax = 16 * 1024;
const space = 0x20;

/**
 * `2026-01-02T03:04:05.678000000Z stdout F text` (CRI, "Kubelet CRI Logging"): P if the line feed is still
 * missing.
 */
export function formatLine({ at, stream, text, isPartial }: LogLine): Buffer {
  const head = Buffer.from(`${at} ${stream} ${isPartial ? "P" : "F"} `);
  return Buffer.concat([head, text, Uint8Array.of(lineFeed)]);
}

/** Parses a line of {@link formatLine}, without its line feed. */
export function parseLine(line: Buffer): LogLine {
  const first = line.indexOf(space);
  const second = line.indexOf(space, first + 1);
  const third = line.indexOf(space, second + 1);
  return {
    at: line.toString("latin1", 0, first),
    stream: line.toString("latin1", first + 1, second) === "stderr" ? "stderr" : "stdout",
    text: line.subarray(third + 1),
    isPartial: line[second + 1] === "P".charCodeAt(0),
  };
}

/** Splits a program's output into lines; an incomplete line is kept for the next chunk. */
export class LineSplitter {
  #rest: Uint8Array = new Uint8Array();

  split(bytes: Uint8Array): Pick<LogLine, "text" | "isPartial">[] {
    const lines: { text: Uint8Array; isPartial: boolean }[] = [];
    let left = Buffer.concat([this.#rest, bytes]);
    for (;;) {
      const end = left.indexOf(lineFeed);
      if (end >= 0 && end <= lineBytesMax) {
        lines.push({ text: left.subarray(0, end), isPartial: false });
        left = left.subarray(end + 1);
      } else if (left.length > lineBytesMax) {
        lines.push({ text: left.subarray(0, lineBytesMax), isPartial: true });
        left = left.subarray(lineBytesMax);
      } else break;
    }
    this.#rest = left;
    return lines;
  }

  /** At the end, the rest is a line without a line feed. */
  end(): Pick<LogLine, "text" | "isPartial">[] {
    const text = this.#rest;
    this.#rest = new Uint8Array();
    return text.length === 0 ? [] : [{ text, isPartial: true }];
  }
}
