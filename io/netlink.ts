import type { LinkEvent } from "#core/l2/mod.ts";
import { AF_NETLINK, EAGAIN, EINTR, ENOBUFS, ENOMEM, errnoName, SOCK_RAW, SystemError } from "./libc.ts";
import { MemoryBlock, type Region } from "./memory.ts";
import { decodeNetlink, encodeDumpRequest, netlink } from "./netlink_codec.ts";
import { bindNetlink, isReadable, openSocket, Socket } from "./socket.ts";

const NETLINK_ROUTE = 0;
/** RTNLGRP_LINK, RTNLGRP_IPV4_IFADDR, RTNLGRP_IPV6_IFADDR */
const groups = [1, 5, 9];
/** The kernel uses at most 32 KiB at once. */
const datagramBytesMax = 65_536;
const changedTooFast = "they changed during the listing";
const answerLimitMs = 1_000;
/** Shared, because each datagram is decoded at once. */
const datagram = new MemoryBlock(datagramBytesMax).carve(datagramBytesMax);

/** The result of {@link LinkMonitor.list}. */
export interface LinkListing {
  /** Interfaces and addresses, and the changes that arrived in the meantime. Each event is true even if the listing failed. */
  readonly events: readonly LinkEvent[];
  /** Why some of them may be missing. The causes are temporary, so the caller should list again later. */
  readonly failure?: string;
}

/**
 * Lists the interfaces and addresses of the process's network namespace, and reports each change. Needs no privileges. It subscribes
 * when it is created, so no change after a listing is missed.
 */
export class LinkMonitor extends Socket {
  readonly #request: Region = new MemoryBlock(0).carve(32);
  #sequence = 0;

  constructor() {
    const what = "watch interfaces";
    super(openSocket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE, what, (fd) => bindNetlink(fd, groups, what)));
  }

  list(): LinkListing {
    const events: LinkEvent[] = [];
    const failures = [netlink.RTM_GETLINK, netlink.RTM_GETADDR].map((type) => this.#dump(type, events));
    return { events, failure: failures.find((failure) => failure !== undefined) };
  }

  /** The changes since the last read. "overrun" means that some were lost; the socket is then empty, and the caller must list again. */
  read(): LinkEvent[] | "overrun" {
    const events: LinkEvent[] = [];
    let isOverrun = false;
    for (;;) {
      const messages = this.#receive();
      if (messages === "empty") return isOverrun ? "overrun" : events;
      if (messages === "overrun") isOverrun = true;
      else for (const message of messages) if (message.type === "event") events.push(message.event);
    }
  }

  /** Adds to `events`. Returns why the dump is incomplete, if it is. */
  #dump(type: number, events: LinkEvent[]): string | undefined {
    const sequence = ++this.#sequence >>> 0;
    const request = encodeDumpRequest(type, sequence);
    this.#request.bytes.set(request);
    if (this.libc.send(this.fd, this.#request.pointer, request.length, 0) === -1)
      return `the request failed with ${errnoName(this.libc.errno())}`;
    let failure: string | undefined;
    while (isReadable(this.fd, answerLimitMs)) {
      const messages = this.#receive();
      // The dump is read to its end all the same, because the kernel refuses a new one until then.
      if (messages === "overrun") failure = changedTooFast;
      if (typeof messages === "string") continue;
      for (const message of messages) {
        if (message.type === "event") events.push(message.event);
        else if (message.sequence !== sequence) continue;
        else if (message.type === "error") return `the kernel answered with ${errnoName(message.errno)}`;
        else return message.isInterrupted ? changedTooFast : failure;
      }
    }
    return `the kernel gave no answer within ${answerLimitMs} ms`;
  }

  #receive() {
    const length = this.libc.recv(this.fd, datagram.pointer, datagramBytesMax, 0);
    if (length >= 0) return decodeNetlink(datagram.bytes.subarray(0, length));
    const errno = this.libc.errno();
    if (errno === ENOBUFS || errno === ENOMEM) return "overrun";
    if (errno === EAGAIN || errno === EINTR) return "empty";
    throw new SystemError("read interface changes", "recv", errno);
  }
}
