/** Writes big-endian fields into a buffer of fixed capacity; writing past its end is our bug and throws. */
export class Writer {
  readonly #bytes: Uint8Array;
  #offset = 0;

  constructor(capacity: number) {
    this.#bytes = new Uint8Array(capacity);
  }

  get length(): number {
    return this.#offset;
  }

  get free(): number {
    return this.#bytes.length - this.#offset;
  }

  u8(value: number): this {
    this.#bytes[this.#claim(1)] = value;
    return this;
  }

  u16(value: number): this {
    const at = this.#claim(2);
    this.#bytes[at] = value >>> 8;
    this.#bytes[at + 1] = value;
    return this;
  }

  u32(value: number): this {
    const at = this.#claim(4);
    this.#bytes[at] = value >>> 24;
    this.#bytes[at + 1] = value >>> 16;
    this.#bytes[at + 2] = value >>> 8;
    this.#bytes[at + 3] = value;
    return this;
  }

  u48(value: number): this {
    return this.u16(Math.floor(value / 2 ** 32)).u32(value % 2 ** 32);
  }

  bytes(value: Uint8Array): this {
    this.#bytes.set(value, this.#claim(value.length));
    return this;
  }

  /** Overwrites a 16-bit field that was reserved earlier, such as a length. */
  patchU16(at: number, value: number): void {
    if (at < 0 || at + 2 > this.#offset)
      throw new RangeError(`Cannot patch 2 bytes at ${at} of ${this.#offset}`);
    this.#bytes[at] = value >>> 8;
    this.#bytes[at + 1] = value;
  }

  /** The written bytes. A copy, unless nothing more fits. */
  finish(): Uint8Array {
    return this.free === 0 ? this.#bytes : this.#bytes.slice(0, this.#offset);
  }

  #claim(length: number): number {
    if (length > this.free)
      throw new RangeError(`Cannot write ${length} bytes: ${this.free} of ${this.#bytes.length} are free`);
    const at = this.#offset;
    this.#offset += length;
    return at;
  }
}

export function concat(...parts: readonly Uint8Array[]): Uint8Array {
  const writer = new Writer(parts.reduce((sum, { length }) => sum + length, 0));
  for (const part of parts) writer.bytes(part);
  return writer.finish();
}

/** The buffer if it has that length, or else a copy that is at least twice as long. */
export function withRoom(bytes: Uint8Array<ArrayBuffer>, length: number): Uint8Array<ArrayBuffer> {
  if (length <= bytes.length) return bytes;
  const grown = new Uint8Array(Math.max(length, bytes.length * 2));
  grown.set(bytes);
  return grown;
}
