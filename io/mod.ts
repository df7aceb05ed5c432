/**
 * Access to Linux: the C library by bun:ffi, raw, UDP and TCP sockets with the options that Bun does not support,
 * netlink, clocks, and the log. Synchronous calls throw {@link SystemError}.
 *
 * ```ts
 * const { fd, localAddress } = await dialTcp({ address: "192.0.2.1", port: 179, ttl: 255, minTtl: 255, timeoutMs: 5_000 });
 * ```
 */

export { closeDuplicate, duplicateSocket, monotonicMs, sendWithoutWaiting } from "./between_threads.ts";
export { bpfInstructionBytes, runBpf } from "./bpf.ts";
export { cardCounters, cardSpeed } from "./card_counters.ts";
export { clientFilter } from "./client_filter.ts";
export { deleteFlows } from "./conntrack.ts";
export { watchCpuLimit } from "./cpu_limit.ts";
export type { Datagram } from "./datagram_message.ts";
export { EventFd } from "./eventfd.ts";
export { groupsOf, Ipv6Groups } from "./ipv6_groups.ts";
export { compileOnlyWhileBusy } from "./jit.ts";
export { readKernelFile } from "./kernel_file.ts";
export { withLastResult } from "./last_result.ts";
export { errnoName, SystemError } from "./libc.ts";
export { createLogger, type Logger, type LogLevel } from "./log.ts";
export { MemoryBlock, type Region } from "./memory.ts";
export { watchMemoryLimit } from "./memory_limit.ts";
export {
  arpFilter,
  ndpFilter,
  neighbourEtherTypes,
  neighbourFilter,
  routerFilter,
  senderFilter,
  unicastNeighbourFilter,
  widenedArpFilter,
} from "./neighbour_filters.ts";
export { neighbourMacs } from "./neighbours.ts";
export { LinkMonitor } from "./netlink.ts";
export { changedTables, type NetlinkWatch, watchNetlink } from "./netlink_watch.ts";
export { NftablesSocket } from "./nftables.ts";
export { everyEtherType, loopbackIndex, PacketSocket, sendFrame, waitingFrames } from "./packet_socket.ts";
export { PollSet } from "./poll.ts";
export { outputOf } from "./programs.ts";
export { isLocalAddress, listRoutes, listRules, routeTo } from "./route_lookup.ts";
export {
  type DefaultRoute,
  defaultGateways,
  defaultInterfaces,
  defaultRoutes,
  firstDefaultGateways,
  hostRouteInterfaces,
  linkRoutes,
} from "./routes.ts";
export { signalToRules } from "./rule_signal.ts";
export { lowerOtherThreads, preferShortSlices, threadUserMs } from "./scheduling.ts";
export { allowSharedPort } from "./shared_port.ts";
export type { Endpoint } from "./sockaddr.ts";
export { hasIndex, interfaceIndex, isReadable, muteSocket, tcpEnds, tcpUnacknowledged } from "./socket.ts";
export { callAsync, type FeatureScope, TaskSupervisor } from "./supervised_tasks.ts";
export {
  filteringInterfacesBesides,
  filtersBridgedFrames,
  ipv4Setting,
  isForwarding,
  strictInterfaces,
} from "./sysctl.ts";
export { type DialOptions, dialTcp, listenTcp, mayAnswerTcp, requireTtl, setTcpMd5 } from "./tcp.ts";
export { LocalTcpReplies, sourcePortFilter, TcpProbePorts, tcpReplyFilter } from "./tcp_probe.ts";
export {
  type DatagramOptions,
  DatagramSocket,
  type UdpDestination,
  UdpSocket,
  udpDestination,
} from "./udp.ts";
export { echoFilter, udpFilter, udpPortFilter, udpSampleRate } from "./udp_filter.ts";
