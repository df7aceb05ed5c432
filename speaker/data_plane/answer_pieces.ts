import { withoutCommonEnds } from "#core/cluster/mod.ts";
import type { OwnedAddress } from "#core/speaker/mod.ts";
import type { Command } from "./protocol.ts";

/**
 * The limit of addresses in one message. The worker takes some milliseconds to read a thousand, and answers nothing
 * meanwhile.
 */
const pieceMax = 16;

/**
 * Tells the worker thread which addresses to answer ARP and NDP for. It keeps the last set that was sent, and splits the
 * difference to a new set into small messages.
 */
export class AnswerPieces {
  #sent: readonly OwnedAddress[] = [];

  /**
   * Returns the messages for a new set. There is at least one even without a difference, because it makes the worker drop
   * addresses that it took over by itself. `losses` is the number of speakers' failures that the main thread knows of.
   */
  take(addresses: readonly OwnedAddress[], losses: number): Extract<Command, { do: "answer" }>[] {
    const { before, after } = withoutCommonEnds(this.#sent, addresses, isSame);
    this.#sent = addresses.slice();
    const left = new Map(before.map((each) => [each.address, each]));
    const wanted = after.filter((each) => !isSame(left.get(each.address), each));
    for (const { address } of after) left.delete(address);
    const unwanted = [...left.keys()];
    const pieces = Math.max(1, Math.ceil(Math.max(wanted.length, unwanted.length) / pieceMax));
    return Array.from({ length: pieces }, (_, index) => ({
      do: "answer",
      wanted: wanted.slice(index * pieceMax, (index + 1) * pieceMax),
      unwanted: unwanted.slice(index * pieceMax, (index + 1) * pieceMax),
      isLast: index === pieces - 1,
      losses,
    }));
  }
}

/** `needsProbe` is not compared, because it matters only for new addresses. */
function isSame(before: OwnedAddress | undefined, after: OwnedAddress): boolean {
  if (before === after) return true;
  return (
    before?.address === after.address &&
    before.yieldingTo === after.yieldingTo &&
    (before.macs === after.macs || Bun.deepEquals(before.macs, after.macs)) &&
    (before.interfaces === after.interfaces || Bun.deepEquals(before.interfaces, after.interfaces))
  );
}
