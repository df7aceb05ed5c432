import type { SteadyMs } from "#core/time/mod.ts";
import { type BgpMessage, type BgpMessageType, describeMessage } from "../codec/mod.ts";

export type Direction = "sent" | "received";
export type MessageCounts = Readonly<Record<BgpMessageType, number>>;

export interface JournalEntry {
  readonly at: SteadyMs;
  readonly direction: Direction;
  /** The message in one line. */
  readonly text: string;
}

const entriesMax = 256;

/** Messages to and from one peer: total counts, and the text of the last ones. */
export class Journal {
  readonly #counts = { sent: noMessages(), received: noMessages() };
  readonly #entries: JournalEntry[] = [];

  /** KEEPALIVEs are only counted, otherwise they would displace everything important. */
  record(at: SteadyMs, direction: Direction, message: BgpMessage): void {
    this.#counts[direction][message.type]++;
    if (message.type !== "KEEPALIVE") this.#append({ at, direction, text: describeMessage(message) });
  }

  /** Records a message that was sent as encoded bytes, with its text. */
  recordSent(at: SteadyMs, type: BgpMessageType, text: string): void {
    this.#counts.sent[type]++;
    this.#append({ at, direction: "sent", text });
  }

  counts(direction: Direction): MessageCounts {
    return this.#counts[direction];
  }

  /** Oldest first. */
  entries(): JournalEntry[] {
    return [...this.#entries];
  }

  #append(entry: JournalEntry): void {
    if (this.#entries.push(entry) > entriesMax) this.#entries.shift();
  }
}

function noMessages(): Record<BgpMessageType, number> {
  return { OPEN: 0, UPDATE: 0, NOTIFICATION: 0, KEEPALIVE: 0, "ROUTE-REFRESH": 0 };
}
