import type { Family } from "#core/net/mod.ts";
import { libc } from "./libc.ts";
import { MemoryBlock } from "./memory.ts";
import { sockaddrBytesMax } from "./sockaddr.ts";

/** A datagram with the kernel's metadata. The bytes are views of memory that the next datagram overwrites. */
export interface Datagram {
  readonly payload: Uint8Array;
  /** 4 or 16 bytes. */
  readonly source: Uint8Array;
  readonly sourcePort: number;
  /** The address of this node that it was sent to; 4 or 16 bytes. */
  readonly destination: Uint8Array;
  /** The receiving interface. */
  readonly interfaceIndex: number;
  /** TTL or hop limit on arrival. */
  readonly ttl: number;
}

const payloadBytesMax = 2_048;
const controlBytesMax = 256;
const controlHeaderBytes = 16;
const MSG_TRUNC = 0x20;
const MSG_ERRQUEUE = 0x2000;
/** sock_extended_err; the sockaddr of the error's sender follows it. */
const extendedErrorBytes = 16;

/** Control messages by level and type, and the offsets of the addresses in sockaddr and pktinfo. */
const layouts = {
  // in_pktinfo (12): interface index i32 | local address 4 | destination of the header 4
  ipv4: { level: 0, ttl: 2, info: 8, infoAddress: 8, infoIndex: 0, source: 4, addressBytes: 4 },
  // in6_pktinfo (20): destination 16 | interface index u32
  ipv6: { level: 41, ttl: 52, info: 50, infoAddress: 0, infoIndex: 16, source: 8, addressBytes: 16 },
};

/**
 * recvmsg(2) with its memory, on 64-bit Linux:
 *
 * msghdr (56): name pointer | name length u32, padding | iovec pointer | iovec count u64 | control pointer | control length u64 | flags i32
 * iovec (16): base pointer | length u64
 * cmsghdr (16): length u64, with this header | level i32 | type i32; then data, the whole padded to 8
 */
export class ReceivedMessage {
  readonly #libc = libc();
  readonly #block = new MemoryBlock(4_096);
  readonly #name = this.#block.carve(sockaddrBytesMax);
  readonly #payload = this.#block.carve(payloadBytesMax);
  readonly #control = this.#block.carve(controlBytesMax);
  readonly #vector = this.#block.carve(16);
  readonly #header = this.#block.carve(56);
  readonly #layout: (typeof layouts)[Family];
  readonly #source: Uint8Array;
  readonly #destination: Uint8Array;
  /** Reused while the length stays the same. */
  #lastPayload = this.#payload.bytes;

  constructor(family: Family) {
    this.#layout = layouts[family];
    const { source, addressBytes } = this.#layout;
    this.#source = this.#name.bytes.subarray(source, source + addressBytes);
    this.#destination = new Uint8Array(addressBytes);
    this.#vector.view.setBigUint64(0, BigInt(this.#payload.pointer), true);
    this.#vector.view.setBigUint64(8, BigInt(payloadBytesMax), true);
    const { view } = this.#header;
    view.setBigUint64(0, BigInt(this.#name.pointer), true);
    view.setBigUint64(16, BigInt(this.#vector.pointer), true);
    view.setBigUint64(24, 1n, true);
    view.setBigUint64(32, BigInt(this.#control.pointer), true);
  }

  /** Undefined if no datagram waits. One that is longer than the buffer has an empty payload. */
  receive(fd: number): Datagram | undefined {
    const length = this.#read(fd, 0);
    if (length < 0) return undefined;
    return this.#datagram((this.#header.view.getInt32(48, true) & MSG_TRUNC) === 0 ? length : 0);
  }

  /** Who sent the next ICMP error, on a socket that asks for no control message but IP_RECVERR. 4 or 16 bytes. */
  errorSender(fd: number): Uint8Array | undefined {
    if (this.#read(fd, MSG_ERRQUEUE) < 0) return undefined;
    const at = controlHeaderBytes + extendedErrorBytes + this.#layout.source;
    return this.#control.bytes.slice(at, at + this.#layout.addressBytes);
  }

  #read(fd: number, flags: number): number {
    const { view } = this.#header;
    view.setUint32(8, sockaddrBytesMax, true);
    view.setUint32(40, controlBytesMax, true);
    view.setUint32(44, 0, true);
    return this.#libc.recvmsg(fd, this.#header.pointer, flags);
  }

  #datagram(length: number): Datagram {
    const { level, ttl: ttlType, info, infoAddress, infoIndex, addressBytes } = this.#layout;
    const { view } = this.#control;
    const end = this.#header.view.getUint32(40, true);
    const destination = this.#destination;
    let ttl = 0;
    let interfaceIndex = 0;
    for (let at = 0; at + controlHeaderBytes <= end; ) {
      const size = view.getUint32(at, true);
      if (size < controlHeaderBytes || at + size > end) break;
      const data = at + controlHeaderBytes;
      const type = view.getInt32(at + 8, true) === level ? view.getInt32(at + 12, true) : -1;
      if (type === ttlType) ttl = view.getInt32(data, true);
      else if (type === info) {
        interfaceIndex = view.getInt32(data + infoIndex, true);
        for (let i = 0; i < addressBytes; i++) destination[i] = view.getUint8(data + infoAddress + i);
      }
      at += (size + 7) & ~7;
    }
    if (this.#lastPayload.length !== length) this.#lastPayload = this.#payload.bytes.subarray(0, length);
    const sourcePort = this.#name.view.getUint16(2);
    return { payload: this.#lastPayload, source: this.#source, sourcePort, destination, interfaceIndex, ttl };
  }
}
