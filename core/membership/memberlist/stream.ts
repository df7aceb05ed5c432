import { Reader, ShortReadError, withRoom } from "#core/bytes/mod.ts";
import { decrypt } from "./encryption.ts";
import { guarded, WireError, WireFault } from "./fault.ts";
import { type FieldValues, readFields } from "./fields.ts";
import {
  messageTable,
  type PushNodeState,
  pushNodeState,
  pushPull,
  readMessage,
  type StreamMessage,
  typeByCode,
  user,
} from "./messages.ts";
import type { WireOptions } from "./wire.ts";
import { type Budget, readCompressed, readUnlabelledType, wrapperCodes } from "./wrappers.ts";

/**
 * memberlist accepts 20 MiB. This is enough for 4,096 members with the longest names and metadata, four times the size
 * that this product is designed for, and strangers who open connections cannot exhaust the memory.
 */
export const streamBytesMax = 4 * 1024 * 1024;
export const streamNodesMax = 8192;

/**
 * Reads the single message of one side of a stream, as its bytes arrive in pieces. An unencrypted full state has no
 * length in front, so the parts already read are kept: a peer that sends byte by byte costs no more.
 */
export class StreamDecoder {
  #bytes = new Uint8Array(2048);
  #length = 0;
  #offset = 0;
  /** The number of bytes needed before the next attempt to read. */
  #wanted = 1;
  #type: number | undefined;
  #header: FieldValues<typeof pushPull.header> | undefined;
  readonly #nodes: PushNodeState[] = [];

  constructor(
    private readonly options: WireOptions,
    private readonly mayHaveLabel: boolean,
  ) {}

  /** The message once it is complete, or a fault; undefined while more bytes are needed. */
  push(chunk: Uint8Array): StreamMessage | WireFault | undefined {
    const length = this.#length + chunk.length;
    if (length > streamBytesMax)
      return new WireFault("too-large", `a stream of more than ${streamBytesMax} bytes`);
    this.#bytes = withRoom(this.#bytes, length);
    this.#bytes.set(chunk, this.#length);
    this.#length = length;
    if (length < this.#wanted) return undefined;
    return guarded(() => this.#attempt());
  }

  #attempt(): StreamMessage | WireFault | undefined {
    const reader = new Reader(this.#bytes, this.#offset, this.#length);
    try {
      return this.#read(reader);
    } catch (error) {
      if (!(error instanceof ShortReadError)) throw error;
      this.#wanted = this.#length + Math.max(1, error.wanted - error.remaining);
      if (this.#wanted > streamBytesMax)
        throw new WireError("too-large", `a stream of ${this.#wanted} bytes or more`);
      return undefined;
    }
  }

  #read(reader: Reader): StreamMessage | WireFault {
    if (this.#type === undefined) {
      this.#type = this.mayHaveLabel ? readUnlabelledType(reader) : reader.u8();
      this.#offset = reader.offset;
    }
    const { cipher, verifiesIncoming } = this.options;
    const type = this.#type;
    if (type === wrapperCodes.encrypted) return this.#readEncrypted(reader);
    if (cipher && verifiesIncoming && type !== messageTable.error.code)
      throw new WireError("not-encrypted", "a stream in the clear, where encryption is expected");
    if (type === wrapperCodes.compressed) {
      const message = readCompressed(reader, { bytes: streamBytesMax });
      return guarded(() => this.#readWhole(new Reader(message), { bytes: 0 }));
    }
    return this.#readTyped(type, reader);
  }

  /** A full state is a header, one record for each member, and the application's state. It continues where it stopped. */
  #readTyped(code: number, reader: Reader): StreamMessage {
    if (code !== pushPull.code) return readOther(code, reader);
    this.#header ??= readFields(reader, pushPull.header);
    this.#offset = reader.offset;
    const { join: isJoin, nodes, userStateLen } = this.#header;
    if (nodes > streamNodesMax) throw new WireError("too-large", `a state of ${nodes} members`);
    while (this.#nodes.length < nodes) {
      this.#nodes.push(readFields(reader, pushNodeState));
      this.#offset = reader.offset;
    }
    return { type: "push-pull", isJoin, nodes: this.#nodes, userState: reader.bytes(userStateLen).slice() };
  }

  /** Inside a message of known length, missing bytes are a fault, so callers guard it. */
  #readWhole(reader: Reader, budget: Budget): StreamMessage {
    const type = reader.u8();
    if (type !== wrapperCodes.compressed) return this.#readTyped(type, reader);
    if (budget.bytes === 0) throw new WireError("too-deep", "compressed twice");
    return this.#readWhole(new Reader(readCompressed(reader, budget)), { bytes: 0 });
  }

  /** The type and the length are authenticated too. */
  #readEncrypted(reader: Reader): StreamMessage | WireFault {
    const { cipher } = this.options;
    if (!cipher)
      throw new WireError("unexpected-encryption", "an encrypted stream, and there is no key here");
    const length = reader.u32();
    if (length > streamBytesMax) throw new WireError("too-large", `an encrypted message of ${length} bytes`);
    const sealed = reader.sub(length);
    const head = this.#bytes.subarray(this.#offset - 1, this.#offset + 4);
    return guarded(() =>
      this.#readWhole(new Reader(decrypt(cipher, sealed, head)), { bytes: streamBytesMax }),
    );
  }
}

function readOther(code: number, reader: Reader): StreamMessage {
  if (code === user.code)
    return { type: "user", payload: reader.bytes(readFields(reader, user.header).userMsgLen).slice() };
  const type = typeByCode.get(code);
  if (type === "ping" || type === "ack" || type === "error") return readMessage(type, reader);
  throw new WireError("unknown-type", `message type ${code} on a stream`);
}
