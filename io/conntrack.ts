/** `conntrack --delete` walks the whole table for each flow. The kernel finds a flow by its tuple at once. */
import type { Flow } from "#core/kernel/mod.ts";
import { addressOfText, addressToBytes } from "#core/net/mod.ts";
import { AF_INET, AF_INET6, AF_NETLINK, check, ENOENT, libc, SOCK_RAW, SystemError } from "./libc.ts";
import { MemoryBlock } from "./memory.ts";
import { attribute } from "./netlink_codec.ts";
import { openSocket } from "./socket.ts";

const NETLINK_NETFILTER = 12;
const messageBytesMax = 256;
const protocols = { tcp: 6, udp: 17 } as const;
/** CTA_* of linux/netfilter/nfnetlink_conntrack.h. A destination's number follows that of the source. */
const types = {
  original: 0x8001,
  ip: 0x8001,
  transport: 0x8002,
  ipv4: 1,
  ipv6: 3,
  protocol: 1,
  port: 2,
} as const;

/** Needs CAP_NET_ADMIN. A flow that has ended is no error. */
export function deleteFlows(flows: readonly Flow[]): void {
  const { bytes, view, pointer } = new MemoryBlock(messageBytesMax).carve(messageBytesMax);
  const fd = openSocket(AF_NETLINK, SOCK_RAW, NETLINK_NETFILTER, "delete flows");
  try {
    for (const request of flows.map(requestFor)) {
      bytes.set(request);
      check(libc().send(fd, pointer, request.length, 0), "delete flows", "send");
      // The kernel answers within `send`.
      check(libc().recv(fd, pointer, messageBytesMax, 0), "delete flows", "recv");
      const errno = -view.getInt32(16, true);
      if (errno !== 0 && errno !== ENOENT) throw new SystemError("delete flows", "netlink", errno);
    }
  } finally {
    libc().close(fd);
  }
}

function requestFor({ protocol, original }: Flow): number[] {
  const ends = [original.source, original.destination].map(addressOfText);
  const addresses = ends.flatMap((end, at) => attribute(types[end.family] + at, [...addressToBytes(end)]));
  const ports = [original.sourcePort, original.destinationPort].flatMap((port, at) =>
    attribute(types.port + at, [port >> 8, port & 0xff]),
  );
  const transport = [...attribute(types.protocol, [protocols[protocol]]), ...ports];
  const tuple = attribute(types.original, [
    ...attribute(types.ip, addresses),
    ...attribute(types.transport, transport),
  ]);
  // length u32 | IPCTNL_MSG_CT_DELETE, NFNL_SUBSYS_CTNETLINK | NLM_F_REQUEST + NLM_F_ACK u16 | sequence, port u32 | family u32
  const header = [20 + tuple.length, 0, 0, 0, 2, 1, 5, 0, ...new Uint8Array(8)];
  return [...header, ends[0]?.family === "ipv4" ? AF_INET : AF_INET6, 0, 0, 0, ...tuple];
}
