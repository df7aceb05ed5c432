import { addressFromBytes, formatAddress, type IpAddress, parseAddress } from "#core/net/mod.ts";
import { ReceivedMessage } from "./datagram_message.ts";
import { EINPROGRESS, ETIMEDOUT, IPPROTO_TCP, libc, SOCK_STREAM, SOL_SOCKET, SystemError } from "./libc.ts";
import { type Endpoint, formatEndpoint } from "./sockaddr.ts";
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
  setIntOption,
} from "./socket.ts";
import { setTcpMd5 } from "./tcp_md5.ts";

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

export interface DialedTcp {
  /** Connected and non-blocking. Hand it to `Bun.connect({ fd })`, which then owns and closes it. */
  fd: number;
  localAddress: string;
  localPort: number;
}

/** Interval of the first checks. A fast connect is noticed at once; a slow one costs 20 checks per second. */
const firstLookMs = 1;
const slowestLookMs = 50;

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
    return { fd, localAddress: formatAddress(local.address), localPort: local.port };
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
  const { level, ttl, minTtl } = ipOptions[peer.family];
  setIntOption(fd, IPPROTO_TCP, TCP_NODELAY, 1, "set TCP_NODELAY");
  if (options.ttl !== undefined) setIntOption(fd, level, ttl, options.ttl, `set TTL ${options.ttl}`);
  if (options.minTtl !== undefined)
    setIntOption(fd, level, minTtl, options.minTtl, `set minimum TTL ${options.minTtl}`);
  if (options.device !== undefined) bindToDevice(fd, options.device);
  if (options.md5Key) setTcpMd5(fd, peer, options.md5Key);
  if (options.sourceAddress !== undefined) {
    const source = parseAddress(options.sourceAddress);
    if (source?.family !== peer.family)
      throw new TypeError(
        `Cannot dial ${formatAddress(peer)} from "${options.sourceAddress}": it is not an ${peer.family === "ipv4" ? "IPv4" : "IPv6"} address`,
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
    await Bun.sleep(lookMs);
    options.signal?.throwIfAborted();
  }
  const failure = getIntOption(fd, SOL_SOCKET, SO_ERROR, what);
  if (failure !== 0) throw new SystemError(what, "connect", failure);
}
