import type { Family, IpAddress } from "#core/net/mod.ts";
import { check, IPPROTO_IPV6, IPV6_V6ONLY, libc, SOCK_STREAM, SOL_SOCKET } from "./libc.ts";
import { type Endpoint, formatEndpoint } from "./sockaddr.ts";
import { bindSocket, bindToDevice, ipOptions, localEndpoint, openSocket, setIntOption } from "./socket.ts";

const SO_REUSEADDR = 2;

const backlog = 64;

export interface ListenOptions {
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
