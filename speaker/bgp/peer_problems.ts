import type { TimeSource } from "#clock/mod.ts";
import { messageLengthMax } from "#core/bgp/mod.ts";
import { formatPrefix, type Prefix } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";

export interface Problem {
  readonly at: SteadyMs;
  readonly text: string;
}

/** Distinct failures remembered, so that each is logged once. */
const loggedMax = 32;

/** Problems of a peer for log and console. A problem that repeats with each attempt is logged once. */
export class PeerProblems {
  readonly #clock: TimeSource;
  readonly #warn: (text: string) => void;
  /** Since the session was up. */
  readonly #logged = new Set<string>();
  #problem: Problem | undefined;

  constructor(clock: TimeSource, warn: (text: string) => void) {
    this.#clock = clock;
    this.#warn = warn;
  }

  /** A difference from the settings that does not end the session. */
  get problem(): Problem | undefined {
    return this.#problem;
  }

  report(text: string): void {
    this.#problem = { at: this.#clock.steady(), text };
    this.warn(text);
  }

  clear(): void {
    this.#problem = undefined;
  }

  warn(text: string): void {
    if (this.#logged.has(text)) return;
    if (this.#logged.size >= loggedMax) this.#logged.clear();
    this.#logged.add(text);
    this.#warn(text);
  }

  /** The session was up, so the next problem is logged again. */
  forget(): void {
    this.#logged.clear();
  }
}

export function oversizedText(prefix: Prefix): string {
  const room = `its attributes leave no room in a message of ${messageLengthMax} octets`;
  return `route ${formatPrefix(prefix)} is not announced to this peer: ${room}; use fewer communities`;
}
