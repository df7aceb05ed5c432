import { datagramBytesMax } from "#core/membership/ring/mod.ts";

/** The length of an untruncated HMAC-SHA-256 (RFC 2104). */
export const authenticatorBytes = 32;
const blockBytes = 64;

/**
 * Authenticates the datagrams of the heartbeat ring. The last 32 bytes of a datagram are the HMAC of the bytes before them.
 *
 * The HMAC is two calls of the runtime's SHA-256 on buffers that start with the padded key. `createHmac()` makes a native
 * object for each datagram, and takes five times as long in a thread that has just woken up.
 */
export class Authenticator {
  readonly #inner = new Uint8Array(blockBytes + datagramBytesMax);
  /** The used part of `#inner`. It rarely changes, because all heartbeats of a node have one length. */
  #used = this.#inner;
  readonly #outer = new Uint8Array(blockBytes + authenticatorBytes);
  readonly #innerHash = this.#outer.subarray(blockBytes);
  readonly #hash = new Uint8Array(authenticatorBytes);

  constructor(key: Uint8Array) {
    if (key.length > blockBytes)
      throw new RangeError(`Cannot use a key of ${key.length} bytes: ${blockBytes} fit`);
    for (let at = 0; at < blockBytes; at++) {
      this.#inner[at] = (key[at] ?? 0) ^ 0x36;
      this.#outer[at] = (key[at] ?? 0) ^ 0x5c;
    }
  }

  /** Writes the payload and its HMAC into `into`, and returns their length. */
  seal(payload: Uint8Array, into: Uint8Array): number {
    into.set(payload);
    into.set(this.#hmac(payload), payload.length);
    return payload.length + authenticatorBytes;
  }

  /** Returns the payload, or undefined if the HMAC is missing or was made with another key. */
  open(datagram: Uint8Array): Uint8Array | undefined {
    const length = datagram.length - authenticatorBytes;
    if (length < 0 || length > datagramBytesMax) return undefined;
    const payload = datagram.subarray(0, length);
    return crypto.timingSafeEqual(this.#hmac(payload), datagram.subarray(length)) ? payload : undefined;
  }

  /** The result is valid until the next call. */
  #hmac(payload: Uint8Array): Uint8Array {
    this.#inner.set(payload, blockBytes);
    const length = blockBytes + payload.length;
    if (this.#used.length !== length) this.#used = this.#inner.subarray(0, length);
    Bun.SHA256.hash(this.#used, this.#innerHash);
    Bun.SHA256.hash(this.#outer, this.#hash);
    return this.#hash;
  }
}
