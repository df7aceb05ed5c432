import type { OwnedAddress, WireCommand } from "./protocol.ts";

/** Addresses per message: the worker takes some milliseconds to read a thousand, and answers nothing meanwhile. */
const pieceMax = 64;

/** Keeps the last set that was sent, and splits the difference to a new one into messages. */
export class OwnChanges {
  #sent = new Map<string, OwnedAddress>();

  /**
   * Returns at least one message, even without a difference: it makes the worker drop addresses that it took over by
   * itself.
   */
  take(addresses: readonly OwnedAddress[], verdicts: number): Extract<WireCommand, { type: "own" }>[] {
    const present = new Map(addresses.map((each) => [each.address, each] as const));
    const wanted = addresses.filter((each) => !isSame(this.#sent.get(each.address), each));
    const unwanted = [...this.#sent.keys()].filter((address) => !present.has(address));
    this.#sent = present;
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

/** `isProbed` counts for new addresses only. */
function isSame(before: OwnedAddress | undefined, after: OwnedAddress): boolean {
  return (
    before !== undefined &&
    before.yieldingTo === after.yieldingTo &&
    before.interfaces.length === after.interfaces.length &&
    before.interfaces.every((name, index) => name === after.interfaces[index])
  );
}
