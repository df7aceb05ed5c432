import { parseAddress } from "#core/net/mod.ts";
import { SO_RCVBUF, SOCK_DGRAM, SOL_SOCKET } from "./libc.ts";
import { MemoryBlock, type Region } from "./memory.ts";
import { sockaddrBytesMax, writeSockaddr } from "./sockaddr.ts";
import {
  bindSocket,
  ipOptions,
  localEndpoint,
  networkControl,
  openSocket,
  Socket,
  sendTo,
  setIntOption,
} from "./socket.ts";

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
export class UdpSocket extends Socket {
  readonly port: number;

  /** With port 0 the kernel chooses; the address need not exist yet. */
  constructor(address: string, port: number) {
    const parsed = parseAddress(address);
    if (!parsed) throw new TypeError(`Cannot open UDP on "${address}": it is not an IP address`);
    const { domain, level, freeBind, trafficClass } = ipOptions[parsed.family];
    const what = `open UDP port ${port} on ${address}`;
    const fd = openSocket(domain, SOCK_DGRAM, 0, what, (fd) => {
      setIntOption(fd, level, freeBind, 1, what);
      setIntOption(fd, level, trafficClass, networkControl, what);
      setIntOption(fd, SOL_SOCKET, SO_RCVBUF, receiveBufferBytes, what);
      bindSocket(fd, { address: parsed, port });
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
