import { assemble, bpfInstructionBytes, wholePacket } from "./bpf.ts";
import {
  AF_INET,
  AF_INET6,
  AF_NETLINK,
  check,
  IPPROTO_TCP,
  isTemporary,
  libc,
  SOCK_CLOEXEC,
  SOCK_NONBLOCK,
  SOL_SOCKET,
  SystemError,
} from "./libc.ts";
import { MemoryBlock, type Region } from "./memory.ts";
import { type Endpoint, formatEndpoint, readSockaddr, sockaddrBytesMax, writeSockaddr } from "./sockaddr.ts";

/** A thread makes one call at a time, so all calls share this memory. */
const block = new MemoryBlock(4_096);
const value = block.carve(256);
const length = block.carve(4);
const address = block.carve(sockaddrBytesMax);

/** The domain of each family, the level of its options, and their numbers. `errors` is the queue of ICMP errors. */
export const ipOptions = {
  ipv4: { domain: AF_INET, level: 0, ttl: 2, minTtl: 21, errors: 11, freeBind: 15, trafficClass: 1 },
  ipv6: { domain: AF_INET6, level: 41, ttl: 16, minTtl: 73, errors: 25, freeBind: 78, trafficClass: 67 },
};
/** DSCP CS6, "network control" (RFC 4594 §3.1): routers keep it when a link is full. */
export const networkControl = 48 << 2;
const SO_BINDTODEVICE = 25;
const TCP_INFO = 11;

/** A non-blocking socket that child processes do not inherit. It is closed if `prepare` throws. */
export function openSocket(
  family: number,
  type: number,
  protocol: number,
  what: string,
  prepare?: (fd: number) => void,
): number {
  const fd = check(libc().socket(family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, protocol), what, "socket");
  try {
    prepare?.(fd);
    return fd;
  } catch (error) {
    libc().close(fd);
    throw error;
  }
}

/** `groups` are numbers from 1 to 32. sockaddr_nl (12): family u16 | pad u16 | port u32 | groups u32 */
export function bindNetlink(fd: number, groups: readonly number[], what: string): void {
  const mask = groups.reduce((bits, group) => bits | (1 << (group - 1)), 0);
  address.view.setBigUint64(0, BigInt(AF_NETLINK), true);
  address.view.setUint32(8, mask, true);
  check(libc().bind(fd, address.pointer, 12), what, "bind");
}

export function setIntOption(fd: number, level: number, option: number, number: number, what: string): void {
  value.view.setInt32(0, number, true);
  check(libc().setsockopt(fd, level, option, value.pointer, 4), what, "setsockopt");
}

export function setBytesOption(
  fd: number,
  level: number,
  option: number,
  bytes: Uint8Array,
  what: string,
): void {
  value.bytes.set(bytes);
  const result = libc().setsockopt(fd, level, option, value.pointer, bytes.length);
  value.bytes.fill(0);
  check(result, what, "setsockopt");
}

export function bindToDevice(fd: number, device: string, what = `bind to device "${device}"`): void {
  setBytesOption(fd, SOL_SOCKET, SO_BINDTODEVICE, new TextEncoder().encode(device), what);
}

/** `at` is the number's offset, if the option is a struct. */
export function getIntOption(fd: number, level: number, option: number, what: string, at = 0): number {
  length.view.setUint32(0, at + 4, true);
  check(libc().getsockopt(fd, level, option, value.pointer, length.pointer), what, "getsockopt");
  return value.view.getInt32(at, true);
}

/** Segments sent and not acknowledged yet. */
export function tcpUnacknowledged(fd: number): number {
  // struct tcp_info: eight octets, then rto, ato, snd_mss, rcv_mss, unacked, each in 32 bits.
  return getIntOption(fd, IPPROTO_TCP, TCP_INFO, "read a connection's state", 24);
}

export function bindSocket(fd: number, endpoint: Endpoint): void {
  const bytes = writeSockaddr(address.bytes, endpoint);
  check(libc().bind(fd, address.pointer, bytes), `bind ${formatEndpoint(endpoint)}`, "bind");
}

/** Returns the errno, 0 for success: the kind of socket decides which ones are failures. */
export function connectSocket(fd: number, endpoint: Endpoint): number {
  const bytes = writeSockaddr(address.bytes, endpoint);
  return libc().connect(fd, address.pointer, bytes) === -1 ? libc().errno() : 0;
}

export function localEndpoint(fd: number): Endpoint | undefined {
  length.view.setUint32(0, sockaddrBytesMax, true);
  check(
    libc().getsockname(fd, address.pointer, length.pointer),
    "read a socket's own address",
    "getsockname",
  );
  return readSockaddr(address.bytes);
}

/** Both ends of a connection; undefined if it is closed already. */
export function tcpEnds(fd: number): { local: Endpoint; peer: Endpoint } | undefined {
  length.view.setUint32(0, sockaddrBytesMax, true);
  if (libc().getpeername(fd, address.pointer, length.pointer) === -1) return undefined;
  const peer = readSockaddr(address.bytes);
  const local = localEndpoint(fd);
  return peer && local && { local, peer };
}

const POLLIN = 0x1;
const POLLOUT = 0x4;

/** True if a non-blocking connect has ended, with success or failure. */
export function isWritable(fd: number): boolean {
  return awaitEvents(fd, POLLOUT, 0);
}

/** Blocks the thread until there is data to read, or the time is over. */
export function isReadable(fd: number, timeoutMs: number): boolean {
  return awaitEvents(fd, POLLIN, timeoutMs);
}

function awaitEvents(fd: number, events: number, timeoutMs: number): boolean {
  value.view.setInt32(0, fd, true);
  value.view.setInt32(4, events, true);
  for (;;) {
    const result = libc().poll(value.pointer, 1, timeoutMs);
    if (result === -1 && isTemporary(libc().errno())) continue;
    return check(result, "look at a socket", "poll") > 0;
  }
}

/** Index of an interface in the network namespace of the process. */
export function interfaceIndex(name: string): number {
  const index = indexOrZero(name);
  if (index === 0) throw new SystemError(`find interface "${name}"`, "if_nametoindex", libc().errno());
  return index;
}

/** Looked up each time, because a recreated interface has a new index under the same name. */
export function hasIndex(name: string, index: number): boolean {
  return index !== 0 && indexOrZero(name) === index;
}

function indexOrZero(name: string): number {
  const { written } = new TextEncoder().encodeInto(name, value.bytes.subarray(0, -1));
  value.bytes[written] = 0;
  return libc().if_nametoindex(value.pointer);
}

const SO_ATTACH_FILTER = 26;

/**
 * Replaces a socket's filter, an assembled program, at once and without a gap.
 *
 * sock_fprog (16): length u16 | 6 bytes of padding | pointer to the program u64
 */
export function attachFilter(fd: number, filter: Uint8Array, option: number = SO_ATTACH_FILTER): void {
  const block = new MemoryBlock(filter.length + 16);
  const program = block.carve(filter.length);
  program.bytes.set(filter);
  const descriptor = block.carve(16);
  descriptor.view.setUint16(0, filter.length / bpfInstructionBytes, true);
  descriptor.view.setBigUint64(8, BigInt(program.pointer), true);
  const result = libc().setsockopt(fd, SOL_SOCKET, option, descriptor.pointer, 16);
  check(result, "attach a socket filter", "setsockopt");
}

/** While a socket is muted, the kernel drops all that arrives for it. */
export function muteSocket(fd: number, isMuted: boolean): void {
  attachFilter(fd, assemble([{ keep: isMuted ? 0 : wholePacket }]));
}

/** A socket for a poll loop; it never blocks. */
export class Socket {
  protected readonly libc = libc();

  constructor(readonly fd: number) {}

  /** Replaces the filter, an assembled program, at once and without a gap. */
  attach(filter: Uint8Array): void {
    attachFilter(this.fd, filter);
  }

  close(): void {
    this.libc.close(this.fd);
  }
}

/** Sends the first `length` bytes. Returns 0, or the errno. */
export function sendTo(fd: number, bytes: Region, length: number, to: Region, toLength: number): number {
  return libc().sendto(fd, bytes.pointer, length, 0, to.pointer, toLength) === -1 ? libc().errno() : 0;
}
