import { parseAddress } from "#core/net/mod.ts";
import { attachFilter } from "./attach_filter.ts";
import { libc, SO_RCVBUF, SOCK_DGRAM, SOL_SOCKET } from "./libc.ts";
import { MemoryBlock, type Region } from "./memory.ts";
import { sockaddrBytesMax, writeSockaddr } from "./sockaddr.ts";
import { bindSocket, ipOptions, localEndpoint, networkControl, openSocket, setIntOption } from "./socket.ts";

/** A destination of datagrams, in the kernel's format. */
export interface UdpDestination {
  readonly sockaddr: Region;
  readonly length: number;
}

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
    const { domain, level, freeBind, trafficClass } = ipOptions[parsed.family];
    const what = `open UDP port ${port} on ${address}`;
    this.fd = openSocket(domain, SOCK_DGRAM, 0, what, (fd) => {
      setIntOption(fd, level, freeBind, 1, what);
      setIntOption(fd, level, trafficClass, networkControl, what);
      setIntOption(fd, SOL_SOCKET, SO_RCVBUF, receiveBufferBytes, what);
      bindSocket(fd, { address: parsed, port });
    });
    this.port = localEndpoint(this.fd)?.port ?? port;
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
