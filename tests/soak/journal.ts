import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import type { Probes } from "../e2e/support/probe_ledger.ts";

export interface ProcessSample {
  readonly name: string;
  readonly pid: number;
  readonly rssMB: number;
  readonly descriptors: number;
  readonly cpuMs: number;
}

export type Fact =
  | { type: "sample"; processes: ProcessSample[]; events: number; load: number }
  | ({ type: "probes" } & Omit<Probes, "silent">)
  /** Short-lived Services that were deleted, and the addresses among them that never answered. */
  | { type: "services"; count: number; silent: string[] }
  /** A fault lasts until the next `recovered`. */
  | { type: "fault"; name: string; node: string }
  | { type: "recovered" }
  /** What became of open connections, and of requests on new ones, during a fault. */
  | { type: "clients"; during: string; connections: number; cut: number; requests: number; failed: number }
  | { type: "error"; step: string; message: string };

/** `atMs` is in epoch ms. */
export type Entry = Fact & { atMs: number };

/** What a soak saw, one JSON line each, written at once so that a run that is cut short still has figures. */
export class Journal {
  #isClosed = false;

  constructor(readonly file: string) {
    writeFileSync(file, "");
  }

  write(fact: Fact): void {
    if (this.#isClosed) return;
    appendFileSync(this.file, `${JSON.stringify({ atMs: Date.now(), ...fact })}\n`);
  }

  /** Ctrl-C also ends the sandbox, so what happens afterwards says nothing about the product. */
  close(): void {
    this.#isClosed = true;
  }

  /** A step that fails is recorded, and the soak goes on. */
  async attempt(step: string, work: () => unknown): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.write({ type: "error", step, message: String(error) });
    }
  }
}

export function readJournal(file: string): Entry[] {
  return Bun.JSONL.parse(readFileSync(file, "utf8")) as Entry[];
}
