/** Requests to nftables for which `nft` would read far more than it needs, or cost far more than the change. They need CAP_NET_ADMIN. */
import { write } from "node:fs";
import type { BinaryElement, ElementChange, NftElement, NftSet, TableName } from "#core/kernel/mod.ts";
import { AF_NETLINK, check, ENOENT, libc, SOCK_RAW, SystemError } from "./libc.ts";
import { MemoryBlock } from "./memory.ts";
import { attribute } from "./netlink_codec.ts";
import { openSocket } from "./socket.ts";

const NETLINK_NETFILTER = 12;
/** The largest that the kernel sends in a dump. */
const datagramBytes = 32_768;
/** nlmsghdr and nfgenmsg. */
const headerBytes = 20;
const families: Readonly<Record<string, number>> = { inet: 1, ip: 2, ip6: 10 };
const flags = { request: 1, acknowledged: 5, dump: 0x301, create: 0x400 } as const;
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
const ofSet = { table: 1, name: 2, elements: 3, dataType: 6, timeout: 11 } as const;
const ofElement = { key: 1, timeout: 4, expression: 7 } as const;
const ofList = { element: 1 } as const;
const ofKey = { value: 1 } as const;
const ofExpression = { data: 2 } as const;
const ofCounter = { bytes: 1, packets: 2 } as const;

/** A table or a set that does not exist reads as empty. Keep it open: closing waits for other programs' transactions. */
export class NftablesSocket {
  readonly #fd = openSocket(AF_NETLINK, SOCK_RAW, NETLINK_NETFILTER, "reach nftables");
  readonly #datagram = new MemoryBlock(datagramBytes).carve(datagramBytes);
  #lastCommit: Promise<unknown> = Promise.resolve();

  /** Lists the table's sets and maps that have a default timeout. */
  setsWithTimeout(table: TableName): { kind: NftSet["kind"]; name: string }[] {
    const sets: { kind: NftSet["kind"]; name: string }[] = [];
    this.#ask(`list the sets of ${table}`, message(types.sets, flags.dump, table), (set) => {
      const name = `${find(set, ofSet.name)?.subarray(0, -1)}`;
      if (find(set, ofSet.timeout)) sets.push({ kind: find(set, ofSet.dataType) ? "map" : "set", name });
    });
    return sets;
  }

  /** An element's counter is undefined if it has none. The key's bytes are valid only during the call of `take`. */
  eachCounter(
    table: TableName,
    set: string,
    take: (key: Buffer, counter: NftElement["counter"]) => void,
  ): void {
    this.#ask(`read the counters of ${table}`, message(types.elements, flags.dump, table, set), (list) => {
      eachAttribute(find(list, ofSet.elements), (_, start, end, elements) => {
        const element = elements.subarray(start, end);
        const key = find(find(element, ofElement.key), ofKey.value);
        const counter = find(find(element, ofElement.expression), ofExpression.data);
        const count = (type: number): number => Number(find(counter, type)?.readBigUInt64BE() ?? 0);
        if (key) take(key, counter && { packets: count(ofCounter.packets), bytes: count(ofCounter.bytes) });
      });
    });
  }

  deleteTable(table: TableName): Promise<void> {
    return this.#commit(`delete the table ${table}`, [
      message(types.addTable, flags.acknowledged, table),
      message(types.deleteTable, flags.acknowledged, table),
    ]);
  }

  changeElements(table: TableName, changes: readonly ElementChange[]): Promise<void> {
    const messages = changes.map(({ isAdded, set, elements }) => {
      const list = elements && nested(ofSet.elements, elements.flatMap(encodeElement));
      return isAdded
        ? message(types.addElements, flags.acknowledged | flags.create, table, set, list)
        : message(types.deleteElements, flags.acknowledged, table, set, list);
    });
    return this.#commit(`change the sets of ${table}`, messages);
  }

  close(): void {
    libc().close(this.#fd);
  }

  /** Transactions take turns, because their answers would be mixed up. */
  #commit(what: string, messages: readonly number[][]): Promise<void> {
    const committed = this.#lastCommit.then(() => this.#send(what, messages));
    this.#lastCommit = Promise.allSettled([committed]);
    return committed;
  }

  /** One transaction. The kernel first waits for those of other programs, so another thread sends it. Nothing may be asked meanwhile. */
  async #send(what: string, messages: readonly number[][]): Promise<void> {
    const batch = [message(types.begin, flags.request), ...messages, message(types.end, flags.request)];
    await new Promise<void>((resolve, reject) =>
      write(this.#fd, Buffer.from(batch.flat()), (error) => (error ? reject(error) : resolve())),
    );
    const { view, pointer } = this.#datagram;
    let errno = 0;
    while (libc().recv(this.#fd, pointer, datagramBytes, 0) > 0) errno ||= -view.getInt32(16, true);
    if (errno > 0) throw new SystemError(what, "netlink", errno);
  }

  /** The kernel answers within `send`, and makes the next part of a dump within `recv`. */
  #ask(what: string, request: readonly number[], take: (attributes: Buffer) => void): void {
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
): number[] {
  const [family = "", name] = table?.split(" ") ?? [];
  const named = (type: number, text?: string): number[] =>
    text === undefined ? [] : attribute(type, [...Buffer.from(`${text}\0`)]);
  const body = [...named(ofSet.table, name), ...named(ofSet.name, set), ...more];
  const header = Buffer.alloc(headerBytes);
  header.writeUInt32LE(headerBytes + body.length);
  header.writeUInt16LE(type, 4);
  header.writeUInt16LE(flagBits, 6);
  header.writeUInt8(families[family] ?? 0, 16);
  header.writeUInt16BE(types.sets >> 8, 18);
  return [...header, ...body];
}

function encodeElement({ key, timeoutMs }: BinaryElement): number[] {
  const timeout = Buffer.alloc(8);
  timeout.writeBigUInt64BE(BigInt(timeoutMs ?? 0));
  return nested(ofList.element, [
    ...nested(ofElement.key, attribute(ofKey.value, key)),
    ...(timeoutMs ? attribute(ofElement.timeout, [...timeout]) : []),
  ]);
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
