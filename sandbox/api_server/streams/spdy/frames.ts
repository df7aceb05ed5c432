import { constants, createDeflate, createInflate, type Deflate, type Inflate } from "node:zlib";

/** Control frames that a tunnel needs (SPDY Protocol Draft 3 §2.6). */
export const frameType = {
  synStream: 1,
  synReply: 2,
  rstStream: 3,
  ping: 6,
  goAway: 7,
  headers: 8,
} as const;

/** Status codes of RST_STREAM (§2.6.3). */
export const resetStatus = { protocolError: 1, refusedStream: 3, cancel: 5, internalError: 6 } as const;

/** This side has finished sending on the stream. */
export const flagFin = 0x01;

const version = 3;
export const frameHeaderBytes = 8;

/** A frame with an unparsed body. */
export type Frame =
  | { readonly isControl: true; readonly type: number; readonly flags: number; readonly body: Buffer }
  | { readonly isControl: false; readonly streamId: number; readonly flags: number; readonly body: Buffer };

/**
 * The first complete frame, if there is one; throws on an unsupported version and on a frame that is too
 * long.
 */
export function readFrame(bytes: Buffer, bodyBytesMax: number): { frame: Frame; length: number } | undefined {
  if (bytes.length < frameHeaderBytes) return undefined;
  const word = bytes.readUInt32BE(0);
  const flags = bytes.readUInt8(4);
  const bodyLength = bytes.readUIntBE(5, 3);
  if (bodyLength > bodyBytesMax) throw new Error(`a SPDY frame of ${bodyLength} bytes is too long`);
  const length = frameHeaderBytes + bodyLength;
  if (bytes.length < length) return undefined;
  const body = bytes.subarray(frameHeaderBytes, length);
  if (word < 0x8000_0000) return { frame: { isControl: false, streamId: word, flags, body }, length };
  if (((word >>> 16) & 0x7fff) !== version) throw new Error("a SPDY frame of another version than 3");
  return { frame: { isControl: true, type: word & 0xffff, flags, body }, length };
}

//  +----------------------------------+
//  |1|   Version = 3   |     Type     |
//  +----------------------------------+
//  | Flags (8)  |  Length (24 bits)   |
//  +----------------------------------+
export function controlFrame(type: number, flags: number, body: Uint8Array): Buffer {
  return frame(0x8000_0000 + version * 0x1_0000 + type, flags, body);
}

/** The first bit is 0, followed by the stream's id. */
export function dataFrame(streamId: number, flags: number, body: Uint8Array): Buffer {
  return frame(streamId, flags, body);
}

function frame(word: number, flags: number, body: Uint8Array): Buffer {
  const bytes = Buffer.alloc(frameHeaderBytes + body.length);
  bytes.writeUInt32BE(word, 0);
  bytes.writeUInt8(flags, 4);
  bytes.writeUIntBE(body.length, 5, 3);
  bytes.set(body, frameHeaderBytes);
  return bytes;
}

export function uint32s(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(values.length * 4);
  for (const [index, value] of values.entries()) bytes.writeUInt32BE(value, index * 4);
  return bytes;
}

export type Headers = ReadonlyMap<string, string>;

/** The largest size of a header block after decompression. */
const blockBytesMax = 64 * 1024;

/** Reads name and value pairs (SPDY Protocol Draft 3 §2.6.10); throws if lengths do not fit. */
export function decodeHeaders(block: Buffer): Headers {
  let at = 0;
  const count = () => {
    if (at + 4 > block.length) throw new Error("a SPDY header block ends too early");
    at += 4;
    return block.readUInt32BE(at - 4);
  };
  const text = () => {
    const length = count();
    if (at + length > block.length) throw new Error("a SPDY header block ends too early");
    at += length;
    return block.toString("latin1", at - length, at);
  };
  const headers = new Map<string, string>();
  for (let left = count(); left > 0; left--) {
    const name = text().toLowerCase();
    headers.set(name, text());
  }
  return headers;
}

export function encodeHeaders(headers: Headers): Buffer {
  const parts = [...headers].flatMap(([name, value]) => [name.toLowerCase(), value]);
  const number = (value: number) => {
    const bytes = Buffer.alloc(4);
    bytes.writeUInt32BE(value);
    return bytes;
  };
  const counted = parts.flatMap((part) => {
    const bytes = Buffer.from(part, "latin1");
    return [number(bytes.length), bytes];
  });
  return Buffer.concat([number(headers.size), ...counted]);
}

/**
 * The header compression of one direction of a connection each way: one zlib stream for all blocks, cut by a sync flush.
 * Calls must be made one after the other.
 */
export class HeaderCompression {
  readonly #inflate: Inflate = createInflate({ dictionary: headerDictionary });
  readonly #deflate: Deflate = createDeflate({ dictionary: headerDictionary });

  async unpack(compressed: Uint8Array): Promise<Headers> {
    return decodeHeaders(await through(this.#inflate, compressed));
  }

  pack(headers: Headers): Promise<Buffer> {
    return through(this.#deflate, encodeHeaders(headers));
  }

  close(): void {
    this.#inflate.destroy();
    this.#deflate.destroy();
  }
}

function through(stream: Inflate | Deflate, input: Uint8Array): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const got: Buffer[] = [];
    let bytes = 0;
    const done = (error?: Error) => {
      stream.off("data", take);
      stream.off("error", done);
      if (error) reject(error);
      else resolve(Buffer.concat(got));
    };
    const take = (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes > blockBytesMax) done(new Error("a SPDY header block is too long"));
      else got.push(chunk);
    };
    stream.on("data", take);
    stream.on("error", done);
    stream.write(input, () => stream.flush(constants.Z_SYNC_FLUSH, () => done()));
  });
}

const names =
  "options head post put delete trace accept accept-charset accept-encoding accept-language accept-ranges age allow " +
  "authorization cache-control connection content-base content-encoding content-language content-length " +
  "content-location content-md5 content-range content-type date etag expect expires from host if-match " +
  "if-modified-since if-none-match if-range if-unmodified-since last-modified location max-forwards pragma " +
  "proxy-authenticate proxy-authorization range referer retry-after server te trailer transfer-encoding upgrade " +
  "user-agent vary via warning www-authenticate method get status";

const rest =
  "100101201202205206300302303304305306307402405406407408409410411412413414415416417502504505203 Non-Authoritative " +
  "Information204 No Content301 Moved Permanently400 Bad Request401 Unauthorized403 Forbidden404 Not Found500 " +
  "Internal Server Error501 Not Implemented503 Service UnavailableJan Feb Mar Apr May Jun Jul Aug Sept Oct Nov Dec " +
  "00:00:00 Mon, Tue, Wed, Thu, Fri, Sat, Sun, GMTchunked,text/html,image/png,image/jpg,image/gif,application/xml," +
  "application/xhtml+xml,text/plain,text/javascript,publicprivatemax-age=gzip,deflate,sdchcharset=utf-8" +
  "charset=iso-8859-1,utf-,*,enq=0.";

/** The initial dictionary of every header compression (SPDY Protocol Draft 3 §2.6.10.1). */
export const headerDictionary: Buffer = Buffer.concat([
  ...names.split(" ").map(counted),
  counted("200 OK"),
  ...["version", "HTTP/1.1", "url", "public", "set-cookie", "keep-alive", "origin"].map(counted),
  Buffer.from(rest, "latin1"),
]);

/** A text after its length in four bytes. */
function counted(text: string): Buffer {
  const bytes = Buffer.alloc(4 + text.length);
  bytes.writeUInt32BE(text.length);
  bytes.write(text, 4, "latin1");
  return bytes;
}
