import type { Family, IpAddress } from "#core/net/mod.ts";
import { attachFilter } from "./attach_filter.ts";
import { type Datagram, ReceivedMessage } from "./datagram_message.ts";
import { AF_INET, AF_INET6, EADDRINUSE, libc, SOCK_DGRAM, SystemError } from "./libc.ts";
import { MemoryBlock, type Region } from "./memory.ts";
import { type Endpoint, sockaddrBytesMax, writeSockaddr } from "./sockaddr.ts";
import { bindSocket, localEndpoint, openSocket, setBytesOption, setIntOption } from "./socket.ts";
import { udpFilter } from "./udp_filter.ts";

export interface DatagramOptions {
  readonly family: Family;
  /** If absent, all addresses of this node. */
  readonly address?: IpAddress;
  /** Interface index of a link-local address. */
  readonly scopeId?: number;
  /** A port, or the first free one of a range, starting at a point that `random` (0 to 1) selects. */
  readonly port: number | { readonly first: number; readonly last: number; readonly random: number };
  /** An interface or a VRF to receive from and send through (SO_BINDTODEVICE). */
  readonly device?: string;
  /** TTL or hop limit of sent datagrams. */
  readonly ttl: number;
  /** Receives each datagram with its interface and TTL. A socket that only sends keeps a tiny receive buffer. */
  readonly isReceiver: boolean;
  /** The kernel drops most datagrams with a lower TTL (RFC 5082); the receiver has to check the rest. */
  readonly minimumTtl?: number;
}

const SOL_SOCKET = 1;
const SO_RCVBUF = 8;
const SO_BINDTODEVICE = 25;
const IPV6_V6ONLY = 26;
/** Level, TTL to send, traffic class, and the options that make the kernel report TTL and interface. */
const familyOptions = {
  ipv4: { family: AF_INET, level: 0, ttl: 2, trafficClass: 1, reportTtl: 12, reportInterface: 8 },
  ipv6: { family: AF_INET6, level: 41, ttl: 16, trafficClass: 67, reportTtl: 51, reportInterface: 49 },
};
/** DSCP CS6, "network control" (RFC 4594 §3.1): routers keep it when a link is full. */
const networkControl = 48 << 2;
/** Enough for the datagrams of 256 peers that arrive while the thread is busy. */
const receiveBufferBytes = 1 << 20;
const portAttempts = 64;

/**
 * A UDP socket for a poll loop that sends with a given TTL and reports the TTL of received datagrams. It never blocks.
 */
export class DatagramSocket {
  readonly fd: number;
  readonly #libc = libc();
  readonly #address = new MemoryBlock(0).carve(sockaddrBytesMax);
  readonly #message: ReceivedMessage | undefined;
  /** The destination that `#address` holds. */
  #to: Endpoint | undefined;
  #addressLength = 0;

  /** Throws a SystemError, such as EADDRINUSE if another program uses the port. */
  constructor(options: DatagramOptions) {
    const { family, level, ttl, trafficClass, reportTtl, reportInterface } = familyOptions[options.family];
    const what = describe(options);
    this.fd = openSocket(family, SOCK_DGRAM, 0, what);
    try {
      if (options.family === "ipv6") setIntOption(this.fd, level, IPV6_V6ONLY, 1, what);
      setIntOption(this.fd, level, ttl, options.ttl, what);
      setIntOption(this.fd, level, trafficClass, networkControl, what);
      setIntOption(this.fd, SOL_SOCKET, SO_RCVBUF, options.isReceiver ? receiveBufferBytes : 0, what);
      if (options.isReceiver) {
        setIntOption(this.fd, level, reportTtl, 1, what);
        setIntOption(this.fd, level, reportInterface, 1, what);
        this.#message = new ReceivedMessage(options.family);
      }
      if (options.device !== undefined)
        setBytesOption(this.fd, SOL_SOCKET, SO_BINDTODEVICE, new TextEncoder().encode(options.device), what);
      if (options.minimumTtl !== undefined)
        this.attach(udpFilter({ ttl: { family: options.family, minimum: options.minimumTtl } }));
      this.#bind(options);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** The next datagram, valid until the next call; undefined if there is none. */
  receive(): Datagram | undefined {
    return this.#message?.receive(this.fd);
  }

  /** Returns 0, or the errno. */
  send(bytes: Region, length: number, to: Endpoint): number {
    if (to !== this.#to) this.#addressLength = writeSockaddr(this.#address.bytes, to);
    this.#to = to;
    const result = this.#libc.sendto(
      this.fd,
      bytes.pointer,
      length,
      0,
      this.#address.pointer,
      this.#addressLength,
    );
    return result === -1 ? this.#libc.errno() : 0;
  }

  /** Replaces the filter, also that of `minimumTtl`. */
  attach(filter: Uint8Array): void {
    attachFilter(this.fd, filter);
  }

  /** The bound port. */
  get port(): number {
    return localEndpoint(this.fd)?.port ?? 0;
  }

  close(): void {
    this.#libc.close(this.fd);
  }

  #bind({ family, address, scopeId, port }: DatagramOptions): void {
    const any: IpAddress = { family, value: 0n };
    const scope = scopeId === undefined ? {} : { scopeId };
    const { first, last, random } = typeof port === "number" ? { first: port, last: port, random: 0 } : port;
    const count = last - first + 1;
    const start = Math.floor(random * count);
    for (let attempt = 0; ; attempt++) {
      try {
        const tried = first + ((start + attempt) % count);
        bindSocket(this.fd, { address: address ?? any, port: tried, ...scope });
        return;
      } catch (error) {
        const isTaken = error instanceof SystemError && error.errno === EADDRINUSE;
        if (!isTaken || attempt + 1 >= Math.min(portAttempts, count)) throw error;
      }
    }
  }
}

function describe({ family, port, device }: DatagramOptions): string {
  const which = typeof port === "number" ? `port ${port}` : `a port from ${port.first} to ${port.last}`;
  const through = device === undefined ? "" : ` through ${device}`;
  return `open UDP ${which} for ${family === "ipv4" ? "IPv4" : "IPv6"}${through}`;
}
