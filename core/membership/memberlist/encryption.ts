import type { Reader } from "#core/bytes/mod.ts";
import { concat } from "#core/bytes/mod.ts";
import { WireError } from "./fault.ts";

/**
 * AES-GCM with a fresh random 12-byte nonce for each message, synchronous. Core has no cryptography, so the driver
 * provides it. Both methods use the format `nonce ‖ ciphertext ‖ tag of 16 bytes`.
 */
export interface Cipher {
  seal(plain: Uint8Array, associated: Uint8Array): Uint8Array;
  /** Undefined if another key was used or the data was changed on its way. */
  open(sealed: Uint8Array, associated: Uint8Array): Uint8Array | undefined;
  /** The cipher for the member at this address, if members can have different keys. */
  forPeer?(address: string): Cipher;
}

/** 0 pads to blocks of 16 bytes (PKCS #7), 1 does not; protocol version 1 uses 0, later ones 1. */
export type EncryptionVersion = 0 | 1;

const nonceAndTagBytes = 28;
const blockBytes = 16;
/** Bytes that encryption adds to a datagram with {@link EncryptionVersion} 1. */
export const encryptionOverheadBytes = 1 + nonceAndTagBytes;

/** version u8 | nonce 12 | ciphertext | tag 16 */
export function encrypt(
  cipher: Cipher,
  plain: Uint8Array,
  associated: Uint8Array,
  version: EncryptionVersion = 1,
): Uint8Array {
  const sealed = cipher.seal(version === 0 ? pad(plain) : plain, associated);
  return concat(Uint8Array.of(version), sealed);
}

/** Length after encryption. It is needed before, because the length of a stream's message is authenticated too. */
export function encryptedBytes(plainBytes: number, version: EncryptionVersion = 1): number {
  const padding = version === 0 ? blockBytes - (plainBytes % blockBytes) : 0;
  return encryptionOverheadBytes + plainBytes + padding;
}

export function decrypt(cipher: Cipher, reader: Reader, associated: Uint8Array): Uint8Array {
  const version = reader.u8();
  if (version > 1) throw new WireError("unsupported-encryption", `encryption version ${version}`);
  if (reader.remaining < nonceAndTagBytes + (version === 0 ? blockBytes : 0))
    throw new WireError("short", `an encrypted message of ${reader.remaining + 1} bytes`);
  const plain = cipher.open(reader.rest(), associated);
  if (!plain) throw new WireError("cannot-decrypt", "made with another key, or changed on its way");
  return version === 0 ? unpad(plain) : plain;
}

/** PKCS #7 (RFC 5652 §6.3): as many bytes as are missing, each with that number; a whole block where none is missing. */
function pad(plain: Uint8Array): Uint8Array {
  const more = blockBytes - (plain.length % blockBytes);
  const padded = new Uint8Array(plain.length + more).fill(more);
  padded.set(plain);
  return padded;
}

function unpad(padded: Uint8Array): Uint8Array {
  const more = padded.at(-1) ?? 0;
  if (more === 0 || more > blockBytes || more > padded.length)
    throw new WireError("cannot-decrypt", "the padding of an encrypted message is wrong");
  return padded.subarray(0, padded.length - more);
}
