import type { OwnedAddress, WireCommand } from "./protocol.ts";
import { SentAddresses } from "./sent_addresses.ts";

/** Addresses per message: the worker takes some milliseconds to read a thousand, and answers nothing meanwhile. */
const pieceMax = 64;

/** Keeps the last set that was sent, and splits the difference to a new one into messages. */
export class OwnChanges {
  /** `isProbed` counts for new addresses only. */
  readonly #sent = new SentAddresses<OwnedAddress>("yieldingTo");

  /**
   * Returns at least one message, even without a difference: it makes the worker drop addresses that it took over by
   * itself.
   */
  take(addresses: readonly OwnedAddress[], verdicts: number): Extract<WireCommand, { type: "own" }>[] {
    const { wanted, unwanted } = this.#sent.replace(addresses);
    const pieces = Math.max(1, Math.ceil(Math.max(wanted.length, unwanted.length) / pieceMax));
    return Array.from({ length: pieces }, (_, index) => ({
      type: "own",
      wanted: wanted.slice(index * pieceMax, (index + 1) * pieceMax),
      unwanted: unwanted.slice(index * pieceMax, (index + 1) * pieceMax),
      isLast: index === pieces - 1,
      verdicts,
    }));
  }
}
