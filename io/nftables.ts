/** Requests to nftables for which `nft` would read far more than it needs, or cost far more than the change. They need CAP_NET_ADMIN. */
import { write } from "node:fs";
import {
  type BinaryElement,
  type BinaryVerdict,
  type ElementChange,
  type ElementTypes,
  type NftElement,
  type NftSet,
  type TableName,
  typesOfId,
} from "#core/kernel/mod.ts";
import { AF_NETLINK, check, ENOBUFS, ENOENT, libc, SOCK_RAW, SOL_SOCKET, SystemError } from "./libc.ts";
import { MemoryBlock } from "./memory.ts";
import { attribute } from "./netlink_codec.ts";
import { openSocket } from "./socket.ts";

const NETLINK_NETFILTER = 12;
const SO_SNDBUFFORCE = 32;
/** A transaction must fit into the socket's buffer. This is room for about a million elements, and takes no memory while unused. */
const sendBufferBytes = 64 * 2 ** 20;
/** The length of an attribute has 16 bits, so a message holds only this many elements. */
const elementsPerMessage = 256;
/** The largest that the kernel sends in a dump. */
const datagramBytes = 32_768;
/** nlmsghdr and nfgenmsg. */
const headerBytes = 20;
const families: Readonly<Record<string, number>> = { inet: 1, ip: 2, ip6: 10 };
const flags = { request: 1, dump: 0x301, create: 0x400 } as const;
/** NLMSG_*, NFNL_MSG_BATCH_*, and NFT_MSG_* in their subsystem. */
const types = {
  error: 2,
  done: 3,
  begin: 16,
  end: 17,
  addTable: 0xa00,
  deleteTable: 0xa02,
  sets: 0xa0a,
  addElements: 0xa0c,
  elements: 0xa0d,
  deleteElements: 0xa0e,
};
/** NFTA_* of linux/netfilter/nf_tables.h, by the object that has them. */
const ofSet = { table: 1, name: 2, flags: 3, keyType: 4, dataType: 6, timeout: 11, expression: 17 } as const;
const ofElementList = { elements: 3 } as const;
const ofElement = { key: 1, data: 2, timeout: 4, expression: 7 } as const;
const ofList = { element: 1 } as const;
const ofData = { value: 1, verdict: 2 } as const;
const ofVerdict = { code: 1, chain: 2 } as const;
const ofExpression = { data: 2 } as const;
const ofCounter = { bytes: 1, packets: 2 } as const;
const NFT_SET_MAP = 8;
const NFT_DATA_VERDICT = 0xffff_ff00;
const verdictCodes = { jump: -3, goto: -4 } as const;

/** A set or a map in the kernel. */
export interface FoundSet {
  readonly kind: NftSet["kind"];
  readonly name: string;
  /** Only the sets that packets fill have a default timeout. */
  readonly hasTimeout: boolean;
  /** This is undefined if an element may be more than a key and a value of known types, such as an interval or a counter. */
  readonly types: ElementTypes | undefined;
}

/** A table or a set that does not exist reads as empty. Keep it open: closing waits for other programs' transactions. */
export class NftablesSocket {
  readonly #fd = openSocket(AF_NETLINK, SOCK_RAW, NETLINK_NETFILTER, "reach nftables", enlargeSendBuffer);
  readonly #datagram = new MemoryBlock(datagramBytes).carve(datagramBytes);
  #lastCommit: Promise<unknown> = Promise.resolve();

  sets(table: TableName): FoundSet[] {
    const sets: FoundSet[] = [];
    this.#ask(`list the sets of ${table}`, message(types.sets, flags.dump, table), (set) => {
      sets.push({
        kind: find(set, ofSet.dataType) ? "map" : "set",
        name: textOf(find(set, ofSet.name)),
        hasTimeout: find(set, ofSet.timeout) !== undefined,
        types: plainTypes(set),
      });
    });
    return sets;
  }

  elements(table: TableName, set: string): BinaryElement[] {
    const elements: BinaryElement[] = [];
    this.#eachElement(table, set, (key, element) => {
      elements.push({ key: [...key], value: decodeValue(find(element, ofElement.data)) });
    });
    return elements;
  }

  /** An element's counter is undefined if it has none. The key's bytes are valid only during the call of `take`. */
  eachCounter(
    table: TableName,
    set: string,
    take: (key: Buffer, counter: NftElement["counter"]) => void,
  ): void {
    this.#eachElement(table, set, (key, element) => {
      const counter = find(find(element, ofElement.expression), ofExpression.data);
      const count = (type: number): number => Number(find(counter, type)?.readBigUInt64BE() ?? 0);
      take(key, counter && { packets: count(ofCounter.packets), bytes: count(ofCounter.bytes) });
    });
  }

  deleteTable(table: TableName): Promise<void> {
    return this.#commit(`delete the table ${table}`, [
      message(types.addTable, flags.request, table),
      message(types.deleteTable, flags.request, table),
    ]);
  }

  changeElements(table: TableName, changes: readonly ElementChange[]): Promise<void> {
    const messages = changes.flatMap(({ isAdded, set, elements }) => {
      const type = isAdded ? types.addElements : types.deleteElements;
      const flagBits = flags.request | (isAdded ? flags.create : 0);
      if (!elements) return message(type, flagBits, table, set);
      return Array.from({ length: Math.ceil(elements.length / elementsPerMessage) }, (_, at) => {
        const some = elements.slice(at * elementsPerMessage, (at + 1) * elementsPerMessage);
        return message(
          type,
          flagBits,
          table,
          set,
          nested(ofElementList.elements, some.flatMap(encodeElement)),
        );
      });
    });
    return this.#commit(`change the sets of ${table}`, messages);
  }

  close(): void {
    libc().close(this.#fd);
  }

  /** Transactions take turns, because their answers would be mixed up. */
  #commit(what: string, messages: readonly Buffer[]): Promise<void> {
    const committed = this.#lastCommit.then(() => this.#send(what, messages));
    this.#lastCommit = Promise.allSettled([committed]);
    return committed;
  }

  /** One transaction. The kernel first waits for those of other programs, so another thread sends it. Nothing may be asked meanwhile. */
  async #send(what: string, messages: readonly Buffer[]): Promise<void> {
    const batch = [message(types.begin, flags.request), ...messages, message(types.end, flags.request)];
    await new Promise<void>((resolve, reject) =>
      write(this.#fd, Buffer.concat(batch), (error) => (error ? reject(error) : resolve())),
    );
    const { view, pointer } = this.#datagram;
    let errno = 0;
    // Only errors are answered. If there are too many, the first read fails with ENOBUFS.
    for (;;) {
      const isRead = libc().recv(this.#fd, pointer, datagramBytes, 0) > 0;
      if (!isRead && libc().errno() !== ENOBUFS) break;
      if (isRead) errno ||= -view.getInt32(16, true);
    }
    if (errno > 0) throw new SystemError(what, "netlink", errno);
  }

  #eachElement(table: TableName, set: string, take: (key: Buffer, element: Buffer) => void): void {
    this.#ask(`read the set ${set} of ${table}`, message(types.elements, flags.dump, table, set), (list) => {
      eachAttribute(find(list, ofElementList.elements), (_, start, end, elements) => {
        const element = elements.subarray(start, end);
        const key = find(find(element, ofElement.key), ofData.value);
        if (key) take(key, element);
      });
    });
  }

  /** The kernel answers within `send`, and makes the next part of a dump within `recv`. */
  #ask(what: string, request: Buffer, take: (attributes: Buffer) => void): void {
    const { bytes, pointer } = this.#datagram;
    // A dump that failed may have left more answers.
    while (libc().recv(this.#fd, pointer, datagramBytes, 0) > 0);
    bytes.set(request);
    check(libc().send(this.#fd, pointer, request.length, 0), what, "send");
    const answer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    for (;;) {
      const length = check(libc().recv(this.#fd, pointer, datagramBytes, 0), what, "recv");
      for (let at = 0; at < length; at += aligned(answer.readUInt32LE(at))) {
        const type = answer.readUInt16LE(at + 4);
        if (type === types.error || type === types.done) {
          const errno = -answer.readInt32LE(at + 16);
          if (errno > 0 && errno !== ENOENT) throw new SystemError(what, "netlink", errno);
          return;
        }
        take(answer.subarray(at + headerBytes, at + answer.readUInt32LE(at)));
      }
    }
  }
}

/** length u32 | type u16 | flags u16 | sequence, port u32 | family, version u8 | subsystem u16, big-endian */
function message(
  type: number,
  flagBits: number,
  table?: TableName,
  set?: string,
  more: readonly number[] = [],
): Buffer {
  const [family = "", name] = table?.split(" ") ?? [];
  const named = (type: number, text?: string): number[] =>
    text === undefined ? [] : textAttribute(type, text);
  const body = [...named(ofSet.table, name), ...named(ofSet.name, set), ...more];
  const header = Buffer.alloc(headerBytes);
  header.writeUInt32LE(headerBytes + body.length);
  header.writeUInt16LE(type, 4);
  header.writeUInt16LE(flagBits, 6);
  header.writeUInt8(families[family] ?? 0, 16);
  header.writeUInt16BE(types.sets >> 8, 18);
  return Buffer.concat([header, Buffer.from(body)]);
}

/** This fails in a user namespace, where the usual size stays. */
function enlargeSendBuffer(fd: number): void {
  const { view, pointer } = new MemoryBlock(4).carve(4);
  view.setInt32(0, sendBufferBytes, true);
  libc().setsockopt(fd, SOL_SOCKET, SO_SNDBUFFORCE, pointer, 4);
}

function plainTypes(set: Buffer): ElementTypes | undefined {
  const numberOf = (type: number): number | undefined => find(set, type)?.readUInt32BE();
  const [key, valueId] = [typesOfId(numberOf(ofSet.keyType) ?? 0), numberOf(ofSet.dataType)];
  const isPlain = ((numberOf(ofSet.flags) ?? 0) & ~NFT_SET_MAP) === 0 && !find(set, ofSet.expression);
  if (!key || !isPlain) return undefined;
  if (valueId === undefined) return { key, value: undefined };
  const value = valueId === NFT_DATA_VERDICT ? ["verdict"] : typesOfId(valueId);
  return value && { key, value };
}

function encodeElement({ key, value, timeoutMs }: BinaryElement): number[] {
  const attributes = nested(ofElement.key, attribute(ofData.value, key));
  if (value) {
    const data = "verb" in value ? encodeVerdict(value) : attribute(ofData.value, value);
    attributes.push(...nested(ofElement.data, data));
  }
  if (timeoutMs) {
    const timeout = Buffer.alloc(8);
    timeout.writeBigUInt64BE(BigInt(timeoutMs));
    attributes.push(...attribute(ofElement.timeout, [...timeout]));
  }
  return nested(ofList.element, attributes);
}

function encodeVerdict({ verb, chain }: BinaryVerdict): number[] {
  const code = Buffer.alloc(4);
  code.writeInt32BE(verdictCodes[verb]);
  return nested(ofData.verdict, [
    ...attribute(ofVerdict.code, [...code]),
    ...textAttribute(ofVerdict.chain, chain),
  ]);
}

function decodeValue(data: Buffer | undefined): BinaryElement["value"] {
  const verdict = find(data, ofData.verdict);
  if (!verdict) return data && [...(find(data, ofData.value) ?? [])];
  const isJump = find(verdict, ofVerdict.code)?.readInt32BE() === verdictCodes.jump;
  return { verb: isJump ? "jump" : "goto", chain: textOf(find(verdict, ofVerdict.chain)) };
}

function textAttribute(type: number, text: string): number[] {
  return attribute(type, [...Buffer.from(`${text}\0`)]);
}

function textOf(bytes: Buffer | undefined): string {
  return `${bytes?.subarray(0, -1) ?? ""}`;
}

/** With NLA_F_NESTED. */
function nested(type: number, attributes: readonly number[]): number[] {
  return attribute(type | 0x8000, attributes);
}

/** length u16 | type u14 and two flags | value */
function eachAttribute(
  bytes: Buffer | undefined,
  take: (type: number, start: number, end: number, bytes: Buffer) => void,
): void {
  for (let at = 0; bytes && at + 4 <= bytes.length; at += aligned(bytes.readUInt16LE(at)))
    take(bytes.readUInt16LE(at + 2) & 0x3fff, at + 4, at + bytes.readUInt16LE(at), bytes);
}

function find(bytes: Buffer | undefined, wanted: number): Buffer | undefined {
  let value: Buffer | undefined;
  eachAttribute(bytes, (type, start, end) => {
    if (type === wanted) value = bytes?.subarray(start, end);
  });
  return value;
}

function aligned(length: number): number {
  return Math.max(4, (length + 3) & ~3);
}
