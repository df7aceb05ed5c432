import { parseAddress } from "#core/net/mod.ts";
import { attachFilter } from "./attach_filter.ts";
import { AF_INET, AF_INET6, libc, SOCK_DGRAM } from "./libc.ts";
import { MemoryBlock, type Region } from "./memory.ts";
import { sockaddrBytesMax, writeSockaddr } from "./sockaddr.ts";
import { bindSocket, localEndpoint, openSocket, setIntOption } from "./socket.ts";

/** A destination of datagrams, in the kernel's format. */
export interface UdpDestination {
  readonly sockaddr: Region;
  readonly length: number;
}

/** Level, option to bind an address before it is configured, option for the traffic class. */
const familyOptions = {
  ipv4: { family: AF_INET, level: 0, freeBind: 15, trafficClass: 1 },
  ipv6: { family: AF_INET6, level: 41, freeBind: 78, trafficClass: 67 },
};
/** DSCP CS6, "network control" (RFC 4594 §3.1): routers keep it when a link is full. */
const networkControl = 48 << 2;
const SOL_SOCKET = 1;
const SO_RCVBUF = 8;
/** Holds the start of a flood, until its filter is attached. The kernel may grant less. */
const receiveBufferBytes = 1 << 20;

/**
 * A UDP socket for a poll loop; it never blocks.
 *
 * It is never connected and does not set IP_RECVERR, as Bun's own sockets do: otherwise an ICMP "port unreachable" from
 * one peer would make the next send fail, even to another peer.
 */
export class UdpSocket {
  readonly fd: number;
  readonly port: number;
  readonly #libc = libc();

  /** With port 0 the kernel chooses; the address need not exist yet. */
  constructor(address: string, port: number) {
    const parsed = parseAddress(address);
    if (!parsed) throw new TypeError(`Cannot open UDP on "${address}": it is not an IP address`);
    const { family, level, freeBind, trafficClass } = familyOptions[parsed.family];
    const what = `open UDP port ${port} on ${address}`;
    this.fd = openSocket(family, SOCK_DGRAM, 0, what);
    try {
      setIntOption(this.fd, level, freeBind, 1, what);
      setIntOption(this.fd, level, trafficClass, networkControl, what);
      setIntOption(this.fd, SOL_SOCKET, SO_RCVBUF, receiveBufferBytes, what);
      bindSocket(this.fd, { address: parsed, port });
      this.port = localEndpoint(this.fd)?.port ?? port;
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /**
   * Writes the next datagram to `into` and returns its length; 0 if there is none. An empty datagram counts as none.
   */
  receive(into: Region): number {
    return Math.max(this.#libc.recv(this.fd, into.pointer, into.bytes.length, 0), 0);
  }

  /** Sends the first `length` bytes. Returns 0, or the errno. */
  send(datagram: Region, length: number, to: UdpDestination): number {
    const result = this.#libc.sendto(this.fd, datagram.pointer, length, 0, to.sockaddr.pointer, to.length);
    return result === -1 ? this.#libc.errno() : 0;
  }

  /** Replaces the filter, an assembled program. */
  attach(filter: Uint8Array): void {
    attachFilter(this.fd, filter);
  }

  close(): void {
    this.#libc.close(this.fd);
  }
}

/** Undefined if the text is not an IP address. */
export function udpDestination(text: string, port: number): UdpDestination | undefined {
  const address = parseAddress(text);
  if (!address) return undefined;
  const sockaddr = new MemoryBlock(0).carve(sockaddrBytesMax);
  return { sockaddr, length: writeSockaddr(sockaddr.bytes, { address, port }) };
}
