import { Reader, Writer } from "#core/bytes/mod.ts";
import { ipv6Bytes } from "./ipv6_groups.ts";

/**
 * The messages of a handover: the old announcer keeps answering and repeats its offer; the new one claims the address once
 * it has announced it; then the old one stops answering. A lost message only delays this, as each offer is answered by a
 * claim.
 */
export const handoverKind = { offer: 1, claim: 2 } as const;
/** The most that fits into one message of the ring. */
export const handoverBytesMax = 1_000;

/**
 * Messages that name the addresses, 4 or 16 bytes each:
 *
 * family u8, 4 or 6 | address 4 or 16; again, up to {@link handoverBytesMax}
 */
export function encodeHandover(addresses: Iterable<Uint8Array>): Uint8Array[] {
  const messages: Uint8Array[] = [];
  let writer = new Writer(handoverBytesMax);
  for (const address of addresses) {
    if (1 + address.length > writer.free) {
      messages.push(writer.finish());
      writer = new Writer(handoverBytesMax);
    }
    writer.u8(address.length === ipv6Bytes ? 6 : 4).bytes(address);
  }
  if (writer.length > 0) messages.push(writer.finish());
  return messages;
}

/** Returns the addresses; undefined if the message is malformed. */
export function decodeHandover(message: Uint8Array): Uint8Array[] | undefined {
  if (message.length > handoverBytesMax) return undefined;
  const addresses: Uint8Array[] = [];
  const reader = new Reader(message);
  while (reader.remaining > 0) {
    const family = reader.u8();
    const length = family === 4 ? 4 : family === 6 ? ipv6Bytes : undefined;
    if (length === undefined || reader.remaining < length) return undefined;
    addresses.push(reader.bytes(length));
  }
  return addresses;
}
