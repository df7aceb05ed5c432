import { Reader, ShortReadError, Writer } from "#core/bytes/mod.ts";
import { macFromBytes, macToBytes } from "#core/net/mod.ts";
import type { Tally, Target, Tries } from "./types.ts";

/** Of the ring's data messages; 1 and 2 are the handover's. Older speakers ignore it. */
export const deliveryTopic = 3;
/** With these, the longest message fits into the 1,000 bytes that the ring carries. */
export const triesMax = 5;
const macsMax = 12;

/**
 * Big-endian: kind u8 | number u32 | count u8 | items.
 *
 *     tries   syns u8 | acks u8 | port u16 | address text | from text | count u8 | MACs
 *     tally   sent u8 | answered u8 | refused u8 | elsewhere u8
 *     text    length u8 | UTF-8
 */
export type DeliveryMessage =
  /** Send these to me. */
  | { readonly kind: "check"; readonly number: number; readonly tries: readonly Tries[] }
  /** Repeats the number of the check. */
  | { readonly kind: "result"; readonly number: number; readonly tallies: readonly Tally[] }
  /** Answer for me for `number` milliseconds at most, while one of these gets a reply. */
  | { readonly kind: "stand-in"; readonly number: number; readonly tries: readonly Tries[] };

const kinds = ["check", "result", "stand-in"] as const;
const [encoder, decoder] = [new TextEncoder(), new TextDecoder()];

export function encodeDelivery(message: DeliveryMessage): Uint8Array {
  const writer = new Writer(1_000).u8(kinds.indexOf(message.kind)).u32(message.number);
  if (message.kind === "result") {
    writer.u8(message.tallies.length);
    for (const { sent, answered, refused, elsewhere } of message.tallies)
      writer.u8(sent).u8(answered).u8(refused).u8(elsewhere);
  } else {
    writer.u8(message.tries.length);
    for (const { syns, acks, target } of message.tries) writeTarget(writer.u8(syns).u8(acks), target);
  }
  return writer.finish();
}

/** Undefined if it is malformed, or of a later release. */
export function decodeDelivery(bytes: Uint8Array): DeliveryMessage | undefined {
  const reader = new Reader(bytes);
  try {
    const [kind, number, length] = [kinds[reader.u8()], reader.u32(), reader.u8()];
    if (kind === undefined || length > triesMax) return undefined;
    if (kind === "result") return { kind, number, tallies: Array.from({ length }, () => readTally(reader)) };
    return { kind, number, tries: Array.from({ length }, () => readTries(reader)) };
  } catch (error) {
    if (error instanceof ShortReadError) return undefined;
    throw error;
  }
}

function writeTarget(writer: Writer, { port, address, from, macs }: Target): void {
  writer.u16(port);
  for (const text of [encoder.encode(address), encoder.encode(from)]) writer.u8(text.length).bytes(text);
  writer.u8(Math.min(macs.length, macsMax));
  for (const mac of macs.slice(0, macsMax)) writer.bytes(macToBytes(mac));
}

function readTries(reader: Reader): Tries {
  const text = (): string => decoder.decode(reader.bytes(reader.u8()));
  const [syns, acks, port, address, from] = [reader.u8(), reader.u8(), reader.u16(), text(), text()];
  const macs = Array.from({ length: reader.u8() }, () => macFromBytes(reader.bytes(6)));
  return { syns, acks, target: { address, port, from, macs } };
}

function readTally(reader: Reader): Tally {
  return { sent: reader.u8(), answered: reader.u8(), refused: reader.u8(), elsewhere: reader.u8() };
}
