import { concat, Reader } from "#core/bytes/mod.ts";
import {
  type Cipher,
  decrypt,
  type EncryptionVersion,
  encrypt,
  encryptedBytes,
  encryptionOverheadBytes,
} from "./encryption.ts";
import { guarded, WireError, WireFault } from "./fault.ts";
import { type Endpoint, encodeMessage, type PacketMessage, readPacketMessage } from "./messages.ts";
import { MsgpackWriter } from "./msgpack.ts";
import { StreamDecoder } from "./stream.ts";
import {
  compress,
  crc32,
  readCompound,
  readCompressed,
  readUnlabelledType,
  wrapperCodes,
} from "./wrappers.ts";

export interface WireOptions {
  /** If absent, nothing is encrypted, and encrypted messages are refused. */
  cipher?: Cipher;
  /** EnableCompression: datagrams if it shortens them, streams always. Received data is decompressed in any case. */
  isCompressing: boolean;
  /** GossipVerifyIncoming: unencrypted messages are refused. */
  verifiesIncoming: boolean;
  /** GossipVerifyOutgoing: sent messages are encrypted. */
  verifiesOutgoing: boolean;
  encryptionVersion?: EncryptionVersion;
}

/** The content of one datagram: one bad message does not affect the others. */
export interface OpenedPacket {
  readonly messages: readonly PacketMessage[];
  readonly faults: readonly WireFault[];
}

/** Type and CRC-32. */
export const checksumBytes = 5;
/** Limits the decompressed size of a datagram. */
const unfoldedBytesMax = 256 * 1024;
/** compound in compressed in compound: memberlist itself nests two. */
const nestingMax = 4;
/** A datagram's associated data is the ring's label. */
const noLabel = new Uint8Array(0);

/**
 * Converts messages to datagrams and streams of one ring, and back: encryption, checksum, compression,
 * compounds.
 */
export class Wire {
  constructor(readonly options: WireOptions) {}

  /** With the key of that member. */
  forPeer({ address }: Endpoint): Wire {
    const cipher = this.options.cipher?.forPeer?.(address);
    return cipher ? new Wire({ ...this.options, cipher }) : this;
  }

  /** Bytes that a datagram adds to its messages. */
  get overheadBytes(): number {
    return this.#isEncrypting ? encryptionOverheadBytes : 0;
  }

  get #isEncrypting(): boolean {
    return this.options.cipher !== undefined && this.options.verifiesOutgoing;
  }

  /** [encryption] [checksum] [compression] message; a checksum goes to peers of protocol version 5. */
  sealPacket(message: Uint8Array, hasChecksum: boolean): Uint8Array {
    const { cipher, isCompressing, encryptionVersion } = this.options;
    let bytes = isCompressing ? compress(message) : message;
    if (bytes.length >= message.length) bytes = message;
    if (hasChecksum)
      bytes = new MsgpackWriter().byte(wrapperCodes.checksum).u32(crc32(bytes)).append(bytes).finish();
    if (cipher && this.#isEncrypting) bytes = encrypt(cipher, bytes, noLabel, encryptionVersion);
    return bytes;
  }

  openPacket(datagram: Uint8Array): OpenedPacket {
    const { messages, faults } = readMessages(guarded(() => this.#unwrap(datagram)));
    const { cipher } = this.options;
    const [fault] = faults;
    if (fault && cipher === undefined && isLikeEncrypted(datagram))
      return { messages, faults: [new WireFault("unexpected-encryption", fault.detail)] };
    return { messages, faults };
  }

  /** [type 10, length u32, encryption] [compression] message. */
  sealStream(message: Uint8Array): Uint8Array {
    const { cipher, isCompressing, encryptionVersion } = this.options;
    let bytes = isCompressing ? compress(message) : message;
    if (cipher && this.#isEncrypting) {
      const length = encryptedBytes(bytes.length, encryptionVersion);
      const head = new MsgpackWriter().byte(wrapperCodes.encrypted).u32(length).finish();
      bytes = concat(head, encrypt(cipher, bytes, head, encryptionVersion));
    }
    return bytes;
  }

  /** An encoded error message that refuses the other side's stream. */
  refusal(error: string): Uint8Array {
    return this.sealStream(encodeMessage({ type: "error", error }));
  }

  /** Decodes the other side of a stream; if that side opened it, it may begin with a label. */
  streamDecoder(otherOpened: boolean): StreamDecoder {
    return new StreamDecoder(this.options, otherOpened);
  }

  #unwrap(body: Uint8Array): Uint8Array {
    readUnlabelledType(new Reader(body));
    const { cipher, verifiesIncoming } = this.options;
    if (!cipher) return withoutChecksum(body);
    const plain = guarded(() => decrypt(cipher, new Reader(body), noLabel));
    if (!(plain instanceof WireFault)) return withoutChecksum(plain);
    if (!verifiesIncoming) return withoutChecksum(body);
    throw isPlain(body)
      ? new WireError("not-encrypted", "in the clear, where encryption is expected")
      : new WireError(plain.code, plain.detail);
  }
}

function readMessages(body: Uint8Array | WireFault): OpenedPacket {
  const messages: PacketMessage[] = [];
  const faults: WireFault[] = [];
  const budget = { bytes: unfoldedBytesMax };
  const read = (bytes: Uint8Array, nesting: number): void => {
    const fault = guarded(() => {
      if (nesting > nestingMax) throw new WireError("too-deep", `messages nested deeper than ${nestingMax}`);
      if (bytes[0] === wrapperCodes.compound)
        for (const part of readCompound(bytes.subarray(1))) read(part, nesting + 1);
      else if (bytes[0] === wrapperCodes.compressed)
        read(readCompressed(new Reader(bytes, 1), budget), nesting + 1);
      else messages.push(readPacketMessage(bytes));
    });
    if (fault) faults.push(fault);
  };
  if (body instanceof WireFault) faults.push(body);
  else read(body, 0);
  return { messages, faults };
}

/** type 12 | CRC-32 of the rest, u32 | the rest */
function withoutChecksum(bytes: Uint8Array): Uint8Array {
  if (bytes[0] !== wrapperCodes.checksum || bytes.length < checksumBytes) return bytes;
  const reader = new Reader(bytes, 1);
  const expected = reader.u32();
  const rest = reader.rest();
  if (crc32(rest) !== expected) throw new WireError("bad-checksum", "a datagram whose checksum is wrong");
  return rest;
}

/** Distinguishes a peer without a key from one with another key. */
function isPlain(bytes: Uint8Array): boolean {
  const { messages, faults } = readMessages(guarded(() => withoutChecksum(bytes)));
  return messages.length > 0 && faults.length === 0;
}

/** True for an encryption version that is not followed by a map, which every unencrypted ping has. */
function isLikeEncrypted(bytes: Uint8Array): boolean {
  const [version = 2, next = 0x80] = bytes;
  return bytes.length > encryptionOverheadBytes && version <= 1 && next >> 4 !== 8;
}
