/**
 * Access to Linux: the C library by bun:ffi, raw, UDP and TCP sockets with the options that Bun does not support,
 * netlink, clocks, and the log. Synchronous calls throw {@link SystemError}.
 *
 * ```ts
 * const { fd, localAddress } = await dialTcp({ address: "192.0.2.1", port: 179, ttl: 255, minTtl: 255, timeoutMs: 5_000 });
 * ```
 */
export { arpFilter, widenedArpFilter } from "./arp_filter.ts";
export { muteSocket } from "./attach_filter.ts";
export { bpfInstructionBytes } from "./bpf.ts";
export { runBpf } from "./bpf_machine.ts";
export { cpuLimitMillicores } from "./cgroup.ts";
export { deleteFlows } from "./conntrack.ts";
export type { Datagram } from "./datagram_message.ts";
export { type DatagramOptions, DatagramSocket } from "./datagram_socket.ts";
export { echoFilter } from "./echo_filter.ts";
export { EventFd } from "./eventfd.ts";
export { isForwarding } from "./forwarding.ts";
export { type DefaultRoute, defaultGateways, defaultRoutes } from "./gateways.ts";
export { groupsOf, Ipv6Groups } from "./ipv6_groups.ts";
export { compileOnlyWhileBusy } from "./jit.ts";
export { readKernelFile } from "./kernel_file.ts";
export { errnoName, SystemError } from "./libc.ts";
export { hostRouteInterfaces, linkRoutes } from "./link_routes.ts";
export { createLogger, type Logger, type LogLevel } from "./log.ts";
export { MemoryBlock, type Region } from "./memory.ts";
export { watchMemoryLimit } from "./memory_limit.ts";
export { ndpFilter, routerFilter } from "./ndp_filter.ts";
export { neighbourMacs } from "./neighbours.ts";
export { LinkMonitor } from "./netlink.ts";
export { changedTables, type NetlinkWatch, watchNetlink } from "./netlink_watch.ts";
export { NftablesSocket } from "./nftables.ts";
export { everyEtherType, loopbackIndex, PacketSocket, sendFrame, waitingFrames } from "./packet_socket.ts";
export { PollSet } from "./poll.ts";
export { outputOf } from "./programs.ts";
export { defaultInterfaces, ipv4Setting, strictInterfaces } from "./rp_filter.ts";
export { preferShortSlices } from "./scheduling.ts";
export type { Endpoint } from "./sockaddr.ts";
export { hasIndex, interfaceIndex, tcpEnds, tcpUnacknowledged } from "./socket.ts";
export { type DialOptions, dialTcp, mayAnswerTcp } from "./tcp.ts";
export { listenTcp, requireTtl } from "./tcp_listen.ts";
export { setTcpMd5 } from "./tcp_md5.ts";
export { LocalTcpReplies, sourcePortFilter, TcpProbePorts, tcpReplyFilter } from "./tcp_probe.ts";
export { type UdpDestination, UdpSocket, udpDestination } from "./udp.ts";
export { udpFilter, udpSampleRate } from "./udp_filter.ts";
export { udpPortFilter } from "./udp_port_filter.ts";
