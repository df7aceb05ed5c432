import { withRoom } from "#core/bytes/mod.ts";
import { WireError } from "./fault.ts";

const clearCode = 256;
const endCode = 257;
const widthMin = 9;
const widthMax = 12;
const codesMax = 1 << widthMax;

/**
 * LZW as Go's `compress/lzw` writes it with order LSB and 8-bit literals (GIF's variant): codes of 9 to 12 bits, 256
 * clears the table, 257 ends. The output is identical to Go's.
 */
export function lzwEncode(bytes: Uint8Array): Uint8Array {
  const out = new BitWriter();
  const table = new Map<number, number>();
  let [width, last] = [widthMin, endCode];
  out.write(clearCode, width);
  let prefix = bytes[0] ?? 0;
  // One step beyond the end writes the last word; no table has its key.
  for (let at = 1; at <= bytes.length; at++) {
    const byte = bytes[at] ?? -1;
    const key = (prefix << 8) | byte;
    const known = table.get(key);
    if (known !== undefined) {
      prefix = known;
      continue;
    }
    out.write(prefix, width);
    prefix = byte;
    last++;
    if (last === 1 << width) width++;
    if (last === codesMax - 1) {
      out.write(clearCode, widthMax);
      table.clear();
      [width, last] = [widthMin, endCode];
    } else table.set(key, last);
  }
  out.write(endCode, width);
  return out.finish();
}

/**
 * A code's word is the word of its prefix plus one byte. Reused to save an allocation for each datagram: a code is read
 * only after the same message defined it, and the first 256 never change.
 */
const prefixOf = new Uint16Array(codesMax);
const suffixOf = Uint8Array.from({ length: codesMax }, (_, code) => code);
const lengthOf = new Uint16Array(codesMax).fill(1, 0, 256);

/** Returns at most `bytesMax` bytes: a few kilobytes of LZW can expand to megabytes. */
export function lzwDecode(bytes: Uint8Array, bytesMax: number): Uint8Array {
  const input = new BitReader(bytes);
  let out = new Uint8Array(1024);
  let end = 0;
  let [width, next, last] = [widthMin, endCode + 1, -1];
  for (;;) {
    const code = input.read(width);
    if (code === endCode) return out.slice(0, end);
    if (code === clearCode) {
      [width, next, last] = [widthMin, endCode + 1, -1];
      continue;
    }
    const isNew = code === next && last !== -1;
    if (code > next || (code === next && !isNew) || (last === -1 && code > 255))
      throw new WireError("bad-compression", `LZW code ${code} before it was defined`);
    // A code that is not defined yet means the last word plus its own first byte (KwKwK).
    const word = isNew ? last : code;
    const length = lengthOf[word] as number;
    const start = end;
    end += length + (isNew ? 1 : 0);
    if (end > bytesMax) throw new WireError("too-large", `LZW data of more than ${bytesMax} bytes`);
    out = withRoom(out, end);
    let at = start + length - 1;
    let step = word;
    for (; at > start; at--) {
      out[at] = suffixOf[step] as number;
      step = prefixOf[step] as number;
    }
    const first = suffixOf[step] as number;
    out[start] = first;
    if (isNew) out[start + length] = first;
    if (last !== -1 && next < codesMax) {
      prefixOf[next] = last;
      suffixOf[next] = first;
      lengthOf[next] = (lengthOf[last] as number) + 1;
      next++;
    }
    last = code;
    // The encoder is one code ahead of the decoder.
    if (next + 1 > 1 << width && width < widthMax) width++;
  }
}

class BitWriter {
  readonly #bytes: number[] = [];
  #bits = 0;
  #count = 0;

  write(code: number, width: number): void {
    this.#bits |= code << this.#count;
    this.#count += width;
    for (; this.#count >= 8; this.#count -= 8) {
      this.#bytes.push(this.#bits & 0xff);
      this.#bits >>>= 8;
    }
  }

  finish(): Uint8Array {
    if (this.#count > 0) this.#bytes.push(this.#bits & 0xff);
    return Uint8Array.from(this.#bytes);
  }
}

class BitReader {
  #at = 0;
  #bits = 0;
  #count = 0;

  constructor(private readonly bytes: Uint8Array) {}

  read(width: number): number {
    for (; this.#count < width; this.#count += 8) {
      const byte = this.bytes[this.#at++];
      if (byte === undefined) throw new WireError("bad-compression", "LZW data that is cut off");
      this.#bits |= byte << this.#count;
    }
    const code = this.#bits & ((1 << width) - 1);
    this.#bits >>>= width;
    this.#count -= width;
    return code;
  }
}
