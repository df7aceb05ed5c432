import { type Family, type IpAddress, parseAddress } from "#core/net/mod.ts";
import { type Datagram, ReceivedMessage } from "./datagram_message.ts";
import { EADDRINUSE, IPV6_V6ONLY, SO_RCVBUF, SOCK_DGRAM, SOL_SOCKET, SystemError } from "./libc.ts";
import { MemoryBlock, type Region } from "./memory.ts";
import { allowSharedPort, takeDatagramsWith } from "./shared_port.ts";
import { type Endpoint, sockaddrBytesMax, writeSockaddr } from "./sockaddr.ts";
import {
  attachFilter,
  bindSocket,
  bindToDevice,
  ipOptions,
  localEndpoint,
  networkControl,
  openSocket,
  Socket,
  sendTo,
  setIntOption,
} from "./socket.ts";
import { udpFilter } from "./udp_filter.ts";

/** A destination of datagrams, in the kernel's format. */
export interface UdpDestination {
  readonly sockaddr: Region;
  readonly length: number;
}

/** Holds the start of a flood until its filter is attached, or what 256 peers send to a busy thread. The kernel may grant less. */
const receiveBufferBytes = 1 << 20;

/**
 * A UDP socket for a poll loop; it never blocks.
 *
 * It is never connected and does not set IP_RECVERR, as Bun's own sockets do: otherwise an ICMP "port unreachable" from
 * one peer would make the next send fail, even to another peer.
 */
export class UdpSocket extends Socket {
  readonly port: number;

  /**
   * With port 0 the kernel chooses; the address need not exist yet. With `sharesPortFor`, another socket has the port already,
   * and this one gets only the datagrams that begin with those 16 bits.
   */
  constructor(address: string, port: number, { sharesPortFor }: { sharesPortFor?: number } = {}) {
    const parsed = parseAddress(address);
    if (!parsed) throw new TypeError(`Cannot open UDP on "${address}": it is not an IP address`);
    const { domain, level, freeBind, trafficClass } = ipOptions[parsed.family];
    const what = `open UDP port ${port} on ${address}`;
    const fd = openSocket(domain, SOCK_DGRAM, 0, what, (fd) => {
      setIntOption(fd, level, freeBind, 1, what);
      setIntOption(fd, level, trafficClass, networkControl, what);
      setIntOption(fd, SOL_SOCKET, SO_RCVBUF, receiveBufferBytes, what);
      if (sharesPortFor) allowSharedPort(fd);
      bindSocket(fd, { address: parsed, port });
      if (sharesPortFor) takeDatagramsWith(fd, sharesPortFor);
    });
    super(fd);
    this.port = localEndpoint(this.fd)?.port ?? port;
  }

  /**
   * Writes the next datagram to `into` and returns its length; 0 if there is none. An empty datagram counts as none.
   */
  receive(into: Region): number {
    return Math.max(this.libc.recv(this.fd, into.pointer, into.bytes.length, 0), 0);
  }

  /** Sends the first `length` bytes. Returns 0, or the errno. */
  send(datagram: Region, length: number, to: UdpDestination): number {
    return sendTo(this.fd, datagram, length, to.sockaddr, to.length);
  }
}

/** Undefined if the text is not an IP address. */
export function udpDestination(text: string, port: number): UdpDestination | undefined {
  const address = parseAddress(text);
  if (!address) return undefined;
  const sockaddr = new MemoryBlock(0).carve(sockaddrBytesMax);
  return { sockaddr, length: writeSockaddr(sockaddr.bytes, { address, port }) };
}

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

/** The options that make the kernel report TTL and interface. */
const reportOptions = { ipv4: [12, 8], ipv6: [51, 49] };
const portAttempts = 64;

/**
 * A UDP socket for a poll loop that sends with a given TTL and reports the TTL of received datagrams. It never blocks.
 */
export class DatagramSocket extends Socket {
  readonly #address = new MemoryBlock(0).carve(sockaddrBytesMax);
  readonly #message: ReceivedMessage | undefined;
  /** The destination that `#address` holds. */
  #to: Endpoint | undefined;
  #addressLength = 0;

  /** Throws a SystemError, such as EADDRINUSE if another program uses the port. */
  constructor(options: DatagramOptions) {
    const { domain, level, ttl, trafficClass } = ipOptions[options.family];
    const what = describe(options);
    const fd = openSocket(domain, SOCK_DGRAM, 0, what, (fd) => {
      if (options.family === "ipv6") setIntOption(fd, level, IPV6_V6ONLY, 1, what);
      setIntOption(fd, level, ttl, options.ttl, what);
      setIntOption(fd, level, trafficClass, networkControl, what);
      setIntOption(fd, SOL_SOCKET, SO_RCVBUF, options.isReceiver ? receiveBufferBytes : 0, what);
      if (options.isReceiver)
        for (const option of reportOptions[options.family]) setIntOption(fd, level, option, 1, what);
      if (options.device !== undefined) bindToDevice(fd, options.device, what);
      if (options.minimumTtl !== undefined)
        attachFilter(fd, udpFilter({ ttl: { family: options.family, minimum: options.minimumTtl } }));
      bind(fd, options);
    });
    super(fd);
    if (options.isReceiver) this.#message = new ReceivedMessage(options.family);
  }

  /** The next datagram, valid until the next call; undefined if there is none. */
  receive(): Datagram | undefined {
    return this.#message?.receive(this.fd);
  }

  /** Returns 0, or the errno. */
  send(bytes: Region, length: number, to: Endpoint): number {
    if (to !== this.#to) this.#addressLength = writeSockaddr(this.#address.bytes, to);
    this.#to = to;
    return sendTo(this.fd, bytes, length, this.#address, this.#addressLength);
  }

  /** The bound port. */
  get port(): number {
    return localEndpoint(this.fd)?.port ?? 0;
  }
}

function describe({ family, port, device }: DatagramOptions): string {
  const which = typeof port === "number" ? `port ${port}` : `a port from ${port.first} to ${port.last}`;
  const through = device === undefined ? "" : ` through ${device}`;
  return `open UDP ${which} for ${family === "ipv4" ? "IPv4" : "IPv6"}${through}`;
}

function bind(fd: number, { family, address, scopeId, port }: DatagramOptions): void {
  const any: IpAddress = { family, value: 0n };
  const { first, last, random } = typeof port === "number" ? { first: port, last: port, random: 0 } : port;
  const count = last - first + 1;
  const start = Math.floor(random * count);
  for (let attempt = 0; ; attempt++) {
    try {
      const tried = first + ((start + attempt) % count);
      bindSocket(fd, { address: address ?? any, port: tried, scopeId });
      return;
    } catch (error) {
      const isTaken = error instanceof SystemError && error.errno === EADDRINUSE;
      if (!isTaken || attempt + 1 >= Math.min(portAttempts, count)) throw error;
    }
  }
}
