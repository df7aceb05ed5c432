import { ipv6Bytes } from "#core/l2/mod.ts";
import { readKernelFile } from "./kernel_file.ts";
import { AF_INET6, ENOBUFS, ENOMEM, IPPROTO_IPV6, libc, SOCK_DGRAM, SystemError } from "./libc.ts";
import { openSocket, setBytesOption } from "./socket.ts";

const IPV6_JOIN_GROUP = 20;
const IPV6_LEAVE_GROUP = 21;

/**
 * Joins IPv6 multicast groups on one interface. The kernel then reports them to switches with MLD snooping (RFC 3810)
 * and sets the network card's filter. Nothing is received here.
 *
 * The kernel searches a list for each group, so ten thousand take seconds: they are joined in steps, so that the thread
 * can do other work in between. A socket holds as many groups as fit into net.core.optmem_max, 2,340 with 128 KiB: when
 * one is full, the next is opened. Closing a socket leaves its groups.
 */
export class Ipv6Groups {
  /** Socket by group, as hexadecimal text. */
  readonly #joined = new Map<string, number>();
  /** Number of addresses that need each group. */
  readonly #wanted = new Map<string, number>();
  readonly #pending = new Set<string>();
  readonly #failed = new Set<string>();
  readonly #sockets: number[] = [];

  constructor(
    private readonly interfaceName: string,
    private readonly interfaceIndex: number,
  ) {}

  /** Adds an address to the group: {@link advance} joins it. */
  add(group: Uint8Array): void {
    const text = group.toHex();
    this.#wanted.set(text, (this.#wanted.get(text) ?? 0) + 1);
    this.#settle(text);
  }

  /** Removes an address from the group: {@link advance} leaves it after the last one. */
  drop(group: Uint8Array): void {
    const text = group.toHex();
    const count = (this.#wanted.get(text) ?? 0) - 1;
    if (count > 0) this.#wanted.set(text, count);
    else this.#wanted.delete(text);
    this.#settle(text);
  }

  /** The groups that are joined, as 32 hexadecimal digits; without those that failed or still wait. */
  joined(): IterableIterator<string> {
    return this.#joined.keys();
  }

  get isPending(): boolean {
    return this.#pending.size > 0;
  }

  /** Tries failed groups again at the next {@link advance}. */
  retry(): void {
    for (const group of this.#failed) this.#pending.add(group);
    this.#failed.clear();
  }

  /** Joins and leaves at most `max` groups; throws the first SystemError after trying all of them. */
  advance(max: number): void {
    let failure: SystemError | undefined;
    let count = 0;
    for (const group of this.#pending) {
      if (count++ === max) break;
      this.#pending.delete(group);
      try {
        this.#carryOut(group);
      } catch (error) {
        if (!(error instanceof SystemError)) throw error;
        this.#failed.add(group);
        failure ??= error;
      }
    }
    if (failure) throw failure;
  }

  close(): void {
    for (const fd of this.#sockets) libc().close(fd);
    this.#sockets.length = 0;
    this.#joined.clear();
    this.#wanted.clear();
    this.#pending.clear();
    this.#failed.clear();
  }

  #settle(text: string): void {
    this.#failed.delete(text);
    if (this.#wanted.has(text) === this.#joined.has(text)) this.#pending.delete(text);
    else this.#pending.add(text);
  }

  #carryOut(text: string): void {
    const group = Buffer.from(text, "hex");
    const fd = this.#joined.get(text);
    if (fd === undefined) this.#joined.set(text, this.#join(group));
    else if (this.#joined.delete(text)) this.#set(fd, IPV6_LEAVE_GROUP, group, "leave");
  }

  /**
   * The last socket usually has room. Others get room again when groups are left, so they are tried when the last one
   * is full.
   */
  #join(group: Uint8Array): number {
    for (const fd of this.#sockets.toReversed()) if (this.#tryJoin(fd, group)) return fd;
    const fd = openSocket(AF_INET6, SOCK_DGRAM, 0, this.#what("join"));
    this.#sockets.push(fd);
    this.#set(fd, IPV6_JOIN_GROUP, group, "join");
    return fd;
  }

  #tryJoin(fd: number, group: Uint8Array): boolean {
    try {
      this.#set(fd, IPV6_JOIN_GROUP, group, "join");
      return true;
    } catch (error) {
      if (error instanceof SystemError && (error.errno === ENOMEM || error.errno === ENOBUFS)) return false;
      throw error;
    }
  }

  /** ipv6_mreq (20): group 16 | interface index u32 */
  #set(fd: number, option: number, group: Uint8Array, verb: "join" | "leave"): void {
    const request = new Uint8Array(ipv6Bytes + 4);
    request.set(group);
    new DataView(request.buffer).setUint32(ipv6Bytes, this.interfaceIndex, true);
    setBytesOption(fd, IPPROTO_IPV6, option, request, this.#what(verb));
  }

  #what(verb: "join" | "leave"): string {
    return `${verb} an IPv6 group on ${this.interfaceName}`;
  }
}

/**
 * All groups that an interface of this network namespace has joined, also by other programs, as 32 hexadecimal digits
 * each. Empty if the kernel has no such list.
 */
export function groupsOf(interfaceName: string): Set<string> {
  const groups = new Set<string>();
  for (const line of readKernelFile("/proc/net/igmp6").split("\n")) {
    const [, name, group] = line.trim().split(/\s+/);
    if (name === interfaceName && group !== undefined) groups.add(group);
  }
  return groups;
}
