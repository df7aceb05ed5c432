/** Sockets for TCP segments that are written by hand, without a connection in the kernel. They need CAP_NET_RAW. */
import { ethernetBytes, tcpFlag } from "#core/delivery/mod.ts";
import { etherTypeIpv4, etherTypeIpv6 } from "#core/l2/mod.ts";
import type { Family, IpAddress } from "#core/net/mod.ts";
import { assemble, type BpfStep, ofThisInterface, wholePacket } from "./bpf.ts";
import { libc, SOCK_RAW } from "./libc.ts";
import { MemoryBlock, type Region } from "./memory.ts";
import { sockaddrBytesMax, writeSockaddr } from "./sockaddr.ts";
import { attachFilter, ipOptions, openSocket, Socket, sendTo } from "./socket.ts";
import { listenTcp, requireTtl } from "./tcp.ts";

/** The caller writes the IP header (raw(7)). */
const IPPROTO_RAW = 255;
const tcp = 6;
/** Ethernet, IPv6 and TCP without options. */
export const headersBytes = 74;

/**
 * The ports of one family that probes are sent from, and a socket for the probes that are routed.
 *
 * The ports listen, but drop every packet. Without a socket the kernel would answer each SYN-ACK with a reset, and send
 * that to the announcer of the address instead of the node that was probed. They drop by a minimum TTL, because a filter
 * on a TCP socket needs CAP_NET_ADMIN in newer kernels.
 */
export class TcpProbePorts {
  readonly ports: number[] = [];
  readonly #fds: number[] = [];
  readonly #destination = new MemoryBlock(sockaddrBytesMax).carve(sockaddrBytesMax);

  /** Throws a SystemError. */
  constructor(family: Family, count: number) {
    try {
      this.#fds.push(openSocket(ipOptions[family].domain, SOCK_RAW, IPPROTO_RAW, "open a raw socket"));
      while (this.ports.length < count) {
        const { fd, port } = listenTcp({ address: { family, value: 0n }, port: 0 });
        this.#fds.push(fd);
        this.ports.push(port);
        requireTtl(fd, family, 255);
      }
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Routes the first `length` bytes, an IP packet. Returns 0, or the errno. */
  send(packet: Region, length: number, address: IpAddress): number {
    const to = this.#destination;
    const toLength = writeSockaddr(to.bytes, { address, port: 0 });
    return sendTo(this.#fds[0] ?? -1, packet, length, to, toLength);
  }

  close(): void {
    for (const fd of this.#fds.splice(0)) libc().close(fd);
  }
}

/**
 * The SYN-ACKs and resets that this host receives, after NAT has given them back their ports. While it is open, the kernel
 * shows it every segment for this host.
 */
export class LocalTcpReplies extends Socket {
  /** Only with IPv4 a raw socket gets the IP header. */
  readonly #tcpAt: number;

  /** Throws a SystemError. */
  constructor(family: Family) {
    const tcpAt = family === "ipv4" ? 20 : 0;
    const filter = assemble([
      { load: 1, at: tcpAt + 13 },
      { ifEqual: tcpFlag.syn | tcpFlag.ack, matched: "keep" },
      { ifEqual: tcpFlag.reset | tcpFlag.ack, otherwise: "drop" },
      { label: "keep" },
      { keep: headersBytes },
      { label: "drop" },
      { keep: 0 },
    ]);
    const { domain } = ipOptions[family];
    super(openSocket(domain, SOCK_RAW, tcp, "open a raw socket", (fd) => attachFilter(fd, filter)));
    this.#tcpAt = tcpAt;
  }

  /** The next segment, from its TCP header on. */
  receive(into: Region): Uint8Array | undefined {
    const length = libc().recv(this.fd, into.pointer, into.bytes.length, 0);
    return length > 0 ? into.bytes.subarray(this.#tcpAt, length) : undefined;
  }
}

/**
 * For a packet socket of every EtherType: passes the headers of SYN-ACKs and resets to the ports, and of SYNs from
 * them, on exactly this interface. A tunnel's packets begin with the IP header.
 */
export function tcpReplyFilter(
  interfaceIndex: number,
  ports: readonly number[],
  isTunnel: boolean,
): Uint8Array {
  const ipAt = isTunnel ? 0 : ethernetBytes;
  const replySteps = (protocolAt: number, tcpAt: number): BpfStep[] => [
    { load: 1, at: ipAt + protocolAt },
    { ifEqual: tcp, otherwise: "drop" },
    { load: 1, at: ipAt + tcpAt + 13 },
    { ifEqual: tcpFlag.syn, matched: `SYN at ${tcpAt}` },
    { and: tcpFlag.syn | tcpFlag.reset },
    { ifEqual: 0, matched: "drop" },
    { load: 2, at: ipAt + tcpAt + 2 },
    { goto: "port" },
    { label: `SYN at ${tcpAt}` },
    { load: 2, at: ipAt + tcpAt },
    { goto: "port" },
  ];
  return assemble([
    ...(isTunnel ? ([{ load: 1, at: 0 }, { shiftRight: 4 }] as const) : ([{ load: 2, at: 12 }] as const)),
    { ifEqual: isTunnel ? 6 : etherTypeIpv6, matched: "IPv6" },
    { ifEqual: isTunnel ? 4 : etherTypeIpv4, otherwise: "drop" },
    ...replySteps(9, 20),
    { label: "IPv6" },
    ...replySteps(6, 40),
    { label: "port" },
    ...ports.map((port) => ({ ifEqual: port, matched: "ours" })),
    { goto: "drop" },
    { label: "ours" },
    ...ofThisInterface(interfaceIndex, "drop"),
    { keep: headersBytes },
    { label: "drop" },
    { keep: 0 },
  ]);
}

/** For a packet socket of every EtherType: passes the Ethernet frames with TCP from that port. */
export function sourcePortFilter(port: number): Uint8Array {
  const steps = (protocolAt: number, tcpAt: number): BpfStep[] => [
    { load: 1, at: ethernetBytes + protocolAt },
    { ifEqual: tcp, otherwise: "drop" },
    { load: 2, at: ethernetBytes + tcpAt },
    { ifEqual: port, matched: "keep", otherwise: "drop" },
  ];
  return assemble([
    { load: 2, at: 12 },
    { ifEqual: etherTypeIpv6, matched: "IPv6" },
    ...steps(9, 20),
    { label: "IPv6" },
    ...steps(6, 40),
    { label: "keep" },
    { keep: wholePacket },
    { label: "drop" },
    { keep: 0 },
  ]);
}
