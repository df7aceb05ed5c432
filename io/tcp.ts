import {
  addressFromBytes,
  type Family,
  familyNames,
  formatAddress,
  type IpAddress,
  parseAddress,
} from "#core/net/mod.ts";
import { ReceivedMessage } from "./datagram_message.ts";
import {
  check,
  EINPROGRESS,
  ETIMEDOUT,
  IPPROTO_IPV6,
  IPPROTO_TCP,
  IPV6_V6ONLY,
  libc,
  SOCK_STREAM,
  SOL_SOCKET,
  SystemError,
} from "./libc.ts";
import { type Endpoint, formatEndpoint, writeSockaddr } from "./sockaddr.ts";
import {
  bindSocket,
  bindToDevice,
  connectSocket,
  getIntOption,
  interfaceIndex,
  ipOptions,
  isWritable,
  localEndpoint,
  openSocket,
  setBytesOption,
  setIntOption,
} from "./socket.ts";

export interface DialOptions {
  /** The peer; a link-local IPv6 address carries its zone, `fe80::1%eth0`. */
  address: string;
  port: number;
  /** An address of the peer's family; if absent, the kernel chooses. */
  sourceAddress?: string;
  /** An interface or a VRF to send through (SO_BINDTODEVICE). */
  device?: string;
  /** TTL or hop limit of every packet, the SYN included: 1 for plain eBGP, 255 for RFC 5082. */
  ttl?: number;
  /** The kernel drops packets with a lower TTL: 255 for RFC 5082 (GTSM). */
  minTtl?: number;
  /** RFC 2385, at most 80 bytes. */
  md5Key?: string;
  timeoutMs: number;
  signal?: AbortSignal;
}

interface DialedTcp {
  /** Connected and non-blocking. Hand it to `Bun.connect({ fd })`, which then owns and closes it. */
  fd: number;
  localAddress: string;
}

/**
 * The first and the longest pause between two checks of a pending connection. A fast connect is noticed at once. The pause
 * doubles, because a speaker keeps dialing each dead node and router for as long as the fault lasts.
 */
const firstLookMs = 1;
const slowestLookMs = 500;

/**
 * Connects with options that must be set before the SYN, which Bun does not support. It waits for the connection here,
 * because Bun loses the reason when an adopted connect fails.
 *
 * Rejects with a {@link SystemError} (`code` such as ECONNREFUSED, EHOSTUNREACH, ETIMEDOUT), or the signal's reason.
 */
export async function dialTcp(options: DialOptions): Promise<DialedTcp> {
  options.signal?.throwIfAborted();
  const peer = parsePeer(options);
  const fd = socketFor(peer);
  try {
    prepare(fd, peer.address, options);
    await connect(fd, peer, options);
    const local = localEndpoint(fd);
    if (!local) throw new Error(`Cannot dial ${formatEndpoint(peer)}: the socket has no address of its own`);
    return { fd, localAddress: formatAddress(local.address) };
  } catch (error) {
    libc().close(fd);
    throw error;
  }
}

/** What a host that is gone leads to. Any other failure is a refusal, or says nothing about the host. */
const silences = ["ETIMEDOUT", "EHOSTUNREACH", "ENETUNREACH", "EHOSTDOWN", "EINVAL", "EACCES", "EPERM"];

/**
 * False if nothing came back from that host. A firewall's ICMP "prohibited" has the same errno as a failed ARP request, so
 * the error's sender decides. Linux tells it since 5.8.
 */
export async function mayAnswerTcp(options: DialOptions): Promise<boolean> {
  try {
    return await answers(parsePeer(options), options);
  } catch {
    return true;
  }
}

async function answers(peer: Endpoint, options: DialOptions): Promise<boolean> {
  const { family, value } = peer.address;
  const fd = socketFor(peer);
  try {
    setIntOption(fd, ipOptions[family].level, ipOptions[family].errors, 1, "ask for ICMP errors");
    prepare(fd, peer.address, options);
    await connect(fd, peer, options);
    return true;
  } catch (error) {
    if (!(error instanceof SystemError && error.call === "connect" && silences.includes(error.code)))
      return true;
    const sender = new ReceivedMessage(family).errorSender(fd);
    return sender !== undefined && addressFromBytes(sender)?.value === value;
  } finally {
    libc().close(fd);
  }
}

function socketFor(peer: Endpoint): number {
  return openSocket(ipOptions[peer.address.family].domain, SOCK_STREAM, 0, `dial ${formatEndpoint(peer)}`);
}

function parsePeer(options: DialOptions): Endpoint {
  const [text = "", zone] = options.address.split("%");
  const address = parseAddress(text);
  if (!address) throw new TypeError(`Cannot dial "${options.address}": it is not an IP address`);
  return { address, port: options.port, ...(zone ? { scopeId: interfaceIndex(zone) } : {}) };
}

const TCP_NODELAY = 1;
const SO_ERROR = 4;

function prepare(fd: number, peer: IpAddress, options: DialOptions): void {
  const { level, ttl } = ipOptions[peer.family];
  setIntOption(fd, IPPROTO_TCP, TCP_NODELAY, 1, "set TCP_NODELAY");
  if (options.ttl !== undefined) setIntOption(fd, level, ttl, options.ttl, `set TTL ${options.ttl}`);
  if (options.minTtl !== undefined) requireTtl(fd, peer.family, options.minTtl);
  if (options.device !== undefined) bindToDevice(fd, options.device);
  if (options.md5Key) setTcpMd5(fd, peer, options.md5Key);
  if (options.sourceAddress !== undefined) {
    const source = parseAddress(options.sourceAddress);
    if (source?.family !== peer.family)
      throw new TypeError(
        `Cannot dial ${formatAddress(peer)} from "${options.sourceAddress}": it is not an ${familyNames[peer.family]} address`,
      );
    bindSocket(fd, { address: source, port: 0 });
  }
}

async function connect(fd: number, peer: Endpoint, options: DialOptions): Promise<void> {
  const what = `connect to ${formatEndpoint(peer)}`;
  const errno = connectSocket(fd, peer);
  if (errno !== 0 && errno !== EINPROGRESS) throw new SystemError(what, "connect", errno);
  const deadline = performance.now() + options.timeoutMs;
  for (let lookMs = firstLookMs; !isWritable(fd); lookMs = Math.min(lookMs * 2, slowestLookMs)) {
    if (performance.now() >= deadline) throw new SystemError(what, "connect", ETIMEDOUT);
    await Bun.sleep(Math.min(lookMs, Math.ceil(deadline - performance.now())));
    options.signal?.throwIfAborted();
  }
  const failure = getIntOption(fd, SOL_SOCKET, SO_ERROR, what);
  if (failure !== 0) throw new SystemError(what, "connect", failure);
}

const SO_REUSEADDR = 2;

const backlog = 64;

interface ListenOptions {
  /** The family's unspecified address for all addresses; an IPv6 socket accepts IPv6 only. */
  address: IpAddress;
  /** 0: the kernel chooses. */
  port: number;
  /** An interface or a VRF (SO_BINDTODEVICE). */
  device?: string;
  /** TTL of every accepted connection, including the SYN-ACK. */
  ttl?: number;
}

/** Opens a non-blocking listening socket. Hand it to `Bun.listen({ fd })`, which then owns and closes it. */
export function listenTcp({ address, port, device, ttl }: ListenOptions): { fd: number; port: number } {
  const endpoint: Endpoint = { address, port };
  const what = `listen on ${formatEndpoint(endpoint)}`;
  const option = ipOptions[address.family];
  const fd = openSocket(option.domain, SOCK_STREAM, 0, what, (fd) => {
    setIntOption(fd, SOL_SOCKET, SO_REUSEADDR, 1, "set SO_REUSEADDR");
    if (address.family === "ipv6") setIntOption(fd, IPPROTO_IPV6, IPV6_V6ONLY, 1, "set IPV6_V6ONLY");
    if (ttl !== undefined) setIntOption(fd, option.level, option.ttl, ttl, `set TTL ${ttl}`);
    if (device !== undefined) bindToDevice(fd, device);
    bindSocket(fd, endpoint);
    check(libc().listen(fd, backlog), what, "listen");
  });
  return { fd, port: localEndpoint(fd)?.port ?? port };
}

/** From now on the kernel drops packets of the connection with a lower TTL (RFC 5082). */
export function requireTtl(fd: number, family: Family, ttl: number): void {
  const { level, minTtl } = ipOptions[family];
  setIntOption(fd, level, minTtl, ttl, `set minimum TTL ${ttl}`);
}

const TCP_MD5SIG = 14;
const keyBytesMax = 80;

/**
 * Signs and checks every segment to and from the peer (RFC 2385). A listener can have a key for each peer. Needs no
 * privilege. An empty key removes the peer's.
 *
 * struct tcp_md5sig (216): sockaddr_storage 128 | flags u8 | prefix length u8 | key length u16 | ifindex i32 | key 80
 */
export function setTcpMd5(fd: number, peer: IpAddress, key: string): void {
  const bytes = new TextEncoder().encode(key);
  if (bytes.length > keyBytesMax)
    throw new RangeError(
      `Cannot use an MD5 key of ${bytes.length} bytes: at most ${keyBytesMax} are allowed`,
    );
  const signature = new Uint8Array(216);
  writeSockaddr(signature, { address: peer, port: 0 });
  new DataView(signature.buffer).setUint16(130, bytes.length, true);
  signature.set(bytes, 136);
  setBytesOption(fd, IPPROTO_TCP, TCP_MD5SIG, signature, "set the TCP MD5 key");
}
