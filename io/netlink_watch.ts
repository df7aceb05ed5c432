import { AF_NETLINK, EAGAIN, libc, SOCK_RAW, SOL_SOCKET } from "./libc.ts";
import { MemoryBlock } from "./memory.ts";
import { bindNetlink, openSocket } from "./socket.ts";

const subjects = {
  /** NETLINK_NETFILTER, NFNLGRP_NFTABLES. Needs CAP_NET_ADMIN. */
  nftables: { protocol: 12, groups: [7] },
  /** NETLINK_ROUTE: links, then the addresses, routes and rules of both families, and IPv4's sysctls. */
  network: { protocol: 0, groups: [1, 5, 7, 8, 9, 11, 19, 24] },
} as const;
const SO_RCVBUFFORCE = 33;
/** Room for a transaction with some 50,000 elements. Only what waits takes memory. */
const bufferBytes = 8 * 2 ** 20;
const datagram = new MemoryBlock(65_536).carve(65_536);

export interface NetlinkWatch {
  /** Hands over what the kernel has sent so far, without waiting for the event loop. */
  drain(): void;
  close(): void;
}

/** The kernel's news of changes. When some were lost, it gives `undefined` and ends. */
export function watchNetlink(
  subject: keyof typeof subjects,
  received: (bytes: Uint8Array | undefined) => void,
): NetlinkWatch {
  const { protocol, groups } = subjects[subject];
  const { view, pointer } = datagram;
  const fd = openSocket(AF_NETLINK, SOCK_RAW, protocol, `watch ${subject}`, (fd) => {
    // Without CAP_NET_ADMIN this fails, and the usual size stays.
    view.setInt32(0, bufferBytes, true);
    libc().setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, pointer, 4);
    bindNetlink(fd, groups, `watch ${subject}`);
  });
  let isOpen = true;
  const data = (_: unknown, bytes: Uint8Array | undefined): void => {
    if (isOpen) received(bytes);
    if (!bytes) close();
  };
  const lost = (): void => data(undefined, undefined);
  // The overloads of connect() do not declare `fd`, which it takes.
  const options = { fd, socket: { data, close: lost, error: lost } };
  const socket = Bun.connect(options as unknown as Bun.TCPSocketConnectOptions).catch(lost);
  const close = (): void => {
    if (isOpen) void socket.then((each) => each?.terminate());
    isOpen = false;
  };
  const drain = (): void => {
    while (isOpen) {
      const length = libc().recv(fd, pointer, datagram.bytes.length, 0);
      if (length < 0 && libc().errno() === EAGAIN) return;
      data(undefined, length < 0 ? undefined : datagram.bytes.subarray(0, length));
    }
  };
  return { drain, close };
}

const nftFamilies: Readonly<Record<number, string>> = { 1: "inet", 2: "ip", 10: "ip6" };
const NFT_MSG_NEWGEN = 15;

/** The table that each message is about, such as `ip filter`, and `undefined` for the end of a transaction. */
export function* changedTables(bytes: Uint8Array): Generator<string | undefined> {
  const all = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  // nlmsghdr (16): length u32 | type u16 …; nfgenmsg (4): family u8 …; first attribute: length u16 | type u16 | the table
  for (let at = 0; at + 24 <= all.length; at += Math.max(16, (all.readUInt32LE(at) + 3) & 0x7fff_fffc)) {
    const name = all.toString("latin1", at + 24, at + 19 + all.readUInt16LE(at + 20));
    yield all[at + 4] === NFT_MSG_NEWGEN ? undefined : `${nftFamilies[all.readUInt8(at + 16)]} ${name}`;
  }
}
