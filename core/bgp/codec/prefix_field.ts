import type { Reader, Writer } from "#core/bytes/mod.ts";
import { type Family, familyBits, maskAddress, type Prefix } from "#core/net/mod.ts";
import { bgpError } from "./error.ts";

/**
 * A prefix as NLRI and withdrawn routes carry it (RFC 4271 §4.3):
 *
 *   length in bits (1 octet) | as many octets of the address as the length needs; trailing bits mean nothing
 */
export function readPrefix(reader: Reader, family: Family): Prefix {
  const length = reader.u8();
  const bits = familyBits(family);
  if (length > bits) throw invalid(`a prefix of ${length} bits; ${bits} is the longest`);
  const octets = (length + 7) >> 3;
  if (octets > reader.remaining)
    throw invalid(`a prefix of ${length} bits needs ${octets} octets, ${reader.remaining} are left`);
  if (family === "ipv4") return readIpv4Prefix(reader, length);
  let value = 0n;
  for (let index = 0; index < octets; index++) value = (value << 8n) | BigInt(reader.u8());
  return maskAddress({ family, value: value << BigInt(bits - octets * 8) }, length);
}

function invalid(detail: string): Error {
  return bgpError("UPDATE Message Error", "Invalid Network Field", detail);
}

/** Reads the prefix with numbers, because each operation on a bigint allocates, and a router may send a million prefixes. */
function readIpv4Prefix(reader: Reader, length: number): Prefix {
  let word = 0;
  for (let bit = 0; bit < length; bit += 8) word |= reader.u8() << (24 - bit);
  return { address: { family: "ipv4", value: BigInt((word & (-1 << (32 - length))) >>> 0) }, length };
}

export function readPrefixes(reader: Reader, family: Family): Prefix[] {
  const prefixes: Prefix[] = [];
  while (reader.remaining > 0) prefixes.push(readPrefix(reader, family));
  return prefixes;
}

/** Shifts of the 32-bit words of an IPv6 address: a bigint operation costs more than writing four octets. */
const wordShifts = [96n, 64n, 32n, 0n];

/** Octets that {@link writePrefix} writes. */
export function prefixFieldLength(prefix: Prefix): number {
  return 1 + ((prefix.length + 7) >> 3);
}

export function writePrefix(writer: Writer, { address: { family, value }, length }: Prefix): void {
  writer.u8(length);
  for (let bit = 0; bit < length; bit += 32) {
    const word = Number(
      family === "ipv4" ? value : (value >> (wordShifts[bit >> 5] as bigint)) & 0xffffffffn,
    );
    if (length - bit > 24) writer.u32(word);
    else for (let at = 0; bit + at < length; at += 8) writer.u8(word >>> (24 - at));
  }
}
