import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { spawnShared } from "../../support/shared_process.ts";
import { untilListening } from "../../support/tcpdump.ts";
import type { L2Lan } from "./l2_lan.ts";

const fileHeaderBytes = 24;
const recordHeaderBytes = 16;

/** Records whole frames as tcpdump captures them at a station, to send them again. */
export class FrameRecorder {
  readonly #folder = mkdtempSync(join(tmpdir(), "mlbt-frames-"));
  readonly #process;

  private constructor(lan: L2Lan, station: string, filter: string) {
    // Written packet by packet, and as root: after dropping its rights tcpdump cannot write into a private
    // folder.
    const argv = [
      "tcpdump",
      "-i",
      "eth0",
      "-n",
      "-U",
      "--immediate-mode",
      "-Z",
      "root",
      "-w",
      this.#file,
      ...filter.split(" "),
    ];
    this.#process = spawnShared(lan.command(station, ...argv), { stdout: "ignore", stderr: "ignore" });
  }

  get #file(): string {
    return join(this.#folder, "frames.pcap");
  }

  static async start(lan: L2Lan, station: string, filter: string): Promise<FrameRecorder> {
    const recorder = new FrameRecorder(lan, station, filter);
    await untilListening(recorder.#process);
    return recorder;
  }

  /** All frames so far; the recording ends. */
  async frames(): Promise<Uint8Array[]> {
    this.#process.kill("SIGTERM");
    await this.#process.exited;
    const bytes = readFileSync(this.#file);
    const frames: Uint8Array[] = [];
    for (let at = fileHeaderBytes; at + recordHeaderBytes <= bytes.length; ) {
      const length = bytes.readUInt32LE(at + 8);
      at += recordHeaderBytes;
      frames.push(Uint8Array.from(bytes.subarray(at, at + length)));
      at += length;
    }
    return frames;
  }

  async stop(): Promise<void> {
    this.#process.kill("SIGKILL");
    await this.#process.exited;
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
