import type { BfdSessionSettings, BfdSessionStatus } from "#core/speaker/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { LineProcess } from "../../support/line_process.ts";

export type BfdCommand =
  | { do: "sessions"; sessions: BfdSessionSettings[] }
  | { do: "look" }
  /** As at the end of the process, which then continues for a while. */
  | { do: "leave" };

export interface BfdChildState {
  sessions: BfdSessionStatus[];
  /** Every state that was reported, oldest first. */
  moves: { key: string; state: string; at: number; why?: string }[];
  problems: string[];
}

/** One hop, at an interval that a busy machine can keep. */
export function bfdSettings(change: Partial<BfdSessionSettings> & { address: string }): BfdSessionSettings {
  return {
    key: change.address,
    isMultihop: false,
    transmitIntervalMs: 100,
    receiveIntervalMs: 100,
    detectMultiplier: 10,
    minimumTtl: 254,
    passiveMode: false,
    echoMode: false,
    echoIntervalMs: 50,
    ...change,
  };
}

/** The real BFD driver as its own process inside a network namespace. */
export class BfdProcess {
  readonly #process: LineProcess;

  constructor(namespace: string) {
    this.#process = new LineProcess(namespace, new URL("./bfd_speaker_child.ts", import.meta.url).pathname);
  }

  get pid(): number {
    return this.#process.pid;
  }

  send(command: BfdCommand): Promise<BfdChildState> {
    return this.#process.ask(command) as Promise<BfdChildState>;
  }

  set(...sessions: BfdSessionSettings[]): Promise<BfdChildState> {
    return this.send({ do: "sessions", sessions });
  }

  look(): Promise<BfdChildState> {
    return this.send({ do: "look" });
  }

  async session(key: string): Promise<BfdSessionStatus | undefined> {
    return (await this.look()).sessions.find((each) => each.key === key);
  }

  /** Waits until the session matches; at the time limit the error has its state. */
  async until(
    key: string,
    what: string,
    isSo: (session: BfdSessionStatus) => boolean,
    timeoutMs = 15_000,
  ): Promise<BfdSessionStatus> {
    let last: BfdSessionStatus | undefined;
    try {
      return await eventually(
        what,
        async () => {
          last = await this.session(key);
          return last && isSo(last) ? last : undefined;
        },
        timeoutMs,
      );
    } catch (error) {
      const { problems } = await this.look();
      throw new Error(`${key}: not ${what}; ${JSON.stringify(last)} ${problems.join("; ")}`, {
        cause: error,
      });
    }
  }

  up(key: string): Promise<BfdSessionStatus> {
    return this.until(
      key,
      "up on both sides",
      ({ state, remoteState }) => state === "Up" && remoteState === "Up",
    );
  }

  end(): Promise<void> {
    return this.#process.end();
  }
}
