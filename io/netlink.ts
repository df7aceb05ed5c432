import type { LinkEvent } from "#core/l2/mod.ts";
import { AF_NETLINK, check, EAGAIN, EINTR, ENOBUFS, SOCK_RAW, SystemError } from "./libc.ts";
import { MemoryBlock, type Region } from "./memory.ts";
import { decodeNetlink, encodeDumpRequest, netlink } from "./netlink_codec.ts";
import { bindNetlink, isReadable, openSocket, Socket } from "./socket.ts";

const NETLINK_ROUTE = 0;
/** RTNLGRP_LINK, RTNLGRP_IPV4_IFADDR, RTNLGRP_IPV6_IFADDR */
const groups = [1, 5, 9];
/** The kernel uses at most 32 KiB at once. */
const datagramBytesMax = 65_536;
const attemptsMax = 5;
const answerLimitMs = 1_000;
/** Shared, because each datagram is decoded at once. */
const datagram = new MemoryBlock(datagramBytesMax).carve(datagramBytesMax);

/**
 * Lists every interface and address of the process's network namespace, and then reports each change. Needs no
 * privileges. If `read()` returns "overrun", changes were lost: close this monitor and open another.
 */
export class LinkMonitor extends Socket {
  readonly #request: Region = new MemoryBlock(0).carve(32);
  #sequence = 0;

  private constructor() {
    super(openSocket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE, "watch interfaces"));
    bindNetlink(this.fd, groups, "watch interfaces");
  }

  /** Subscribes before listing, so that no change is missed in between. */
  static open(): { monitor: LinkMonitor; events: LinkEvent[] } {
    for (let attempt = 1; ; attempt++) {
      const monitor = new LinkMonitor();
      const events = monitor.list();
      if (events) return { monitor, events };
      monitor.close();
      if (attempt === attemptsMax)
        throw new Error(`Cannot list interfaces: they changed during each of ${attemptsMax} attempts`);
    }
  }

  /**
   * All interfaces and addresses, with the changes in the meantime; undefined if they changed too fast for a consistent
   * list.
   */
  list(): LinkEvent[] | undefined {
    const links = this.#dump(netlink.RTM_GETLINK);
    const addresses = links && this.#dump(netlink.RTM_GETADDR);
    return addresses && [...links, ...addresses];
  }

  /** The changes since the last read. */
  read(): LinkEvent[] | "overrun" {
    const events: LinkEvent[] = [];
    for (;;) {
      const messages = this.#receive();
      if (messages === "overrun") return "overrun";
      if (messages === "empty") return events;
      for (const message of messages) if (message.type === "event") events.push(message.event);
    }
  }

  #dump(type: number): LinkEvent[] | undefined {
    const sequence = ++this.#sequence;
    const request = encodeDumpRequest(type, sequence);
    this.#request.bytes.set(request);
    check(this.libc.send(this.fd, this.#request.pointer, request.length, 0), "list interfaces", "send");
    const events: LinkEvent[] = [];
    for (;;) {
      if (!isReadable(this.fd, answerLimitMs))
        throw new Error(`Cannot list interfaces: the kernel gave no answer within ${answerLimitMs} ms`);
      const messages = this.#receive();
      if (messages === "overrun") return undefined;
      if (messages === "empty") continue;
      for (const message of messages) {
        if (message.type === "event") events.push(message.event);
        else if (message.sequence === sequence && message.type === "error")
          throw new SystemError("list interfaces", "netlink", message.errno);
        else if (message.sequence === sequence && message.type === "done")
          return message.isInterrupted ? undefined : events;
      }
    }
  }

  #receive() {
    const length = this.libc.recv(this.fd, datagram.pointer, datagramBytesMax, 0);
    if (length >= 0) return decodeNetlink(datagram.bytes.subarray(0, length));
    const errno = this.libc.errno();
    if (errno === ENOBUFS) return "overrun";
    if (errno === EAGAIN || errno === EINTR) return "empty";
    throw new SystemError("read interface changes", "recv", errno);
  }
}
