import {
  type ArpBudget,
  type ArpBudgets,
  type ArpKind,
  GratuitousSchedule,
  type GratuitousTiming,
  ipv6Bytes,
  isOnInterface,
  type Owned,
  type OwnedTable,
} from "#core/l2/mod.ts";
import {
  addressToBytes,
  type IpAddress,
  type Mac,
  macToBytes,
  type Prefix,
  parseAddress,
} from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { Ipv6Groups, PacketSocket, SystemError } from "#io/mod.ts";
import type { Source } from "./loop.ts";
import type { PortLink, PortProtocol, UsableLink } from "./port_protocol.ts";

/** Up to this many addresses, the filter is rebuilt after each change. */
const promptFilterMax = 256;
const filterDelayMs = 500;
const filterDelayMaxMs = 5_000;

/**
 * ARP or NDP on one usable interface: the packet socket, its BPF filter for this node's addresses, its multicast groups, and
 * the schedule of its gratuitous announcements. It has nothing to do with a TCP or UDP port.
 */
export class Port implements Source, PortLink {
  readonly index: number;
  readonly name: string;
  readonly socket: PacketSocket;
  readonly schedule: GratuitousSchedule<Owned>;
  readonly groups: Ipv6Groups;
  #link: UsableLink;
  mac: Uint8Array;
  linkLocal: Uint8Array;
  /** The BPF program that the kernel should be running. */
  filter: Uint8Array;
  /** The addresses have changed since the filter was built. */
  #isFilterStale = false;
  /** The last exact filter blocks the requests for an address that has been added since. */
  #isFilterShort = false;
  #isWidened = false;
  #filterAt: SteadyMs = Infinity;
  #filterLatestAt: SteadyMs = Infinity;
  /** The addresses have changed since the last call of {@link refilter}. */
  #hasChanged = false;
  /** Receives every valid frame while {@link listenToAll} is in effect. */
  listener: ((frame: Uint8Array, now: SteadyMs) => void) | undefined;

  /** Opens the socket, which receives nothing before {@link refilter}. Throws a SystemError. */
  constructor(
    readonly protocol: PortProtocol,
    link: UsableLink,
    timing: GratuitousTiming,
    private readonly budgets: ArpBudgets,
    readonly serve: (now: SteadyMs) => void,
  ) {
    this.schedule = new GratuitousSchedule(timing, () => this.budget);
    this.index = link.index;
    this.name = link.name;
    this.#link = link;
    this.mac = macToBytes(link.mac);
    this.linkLocal = linkLocalBytes(link);
    this.groups = new Ipv6Groups(link.name, link.index);
    this.filter = protocol.filter(link.index, []);
    this.socket = new PacketSocket(link.name, link.index, protocol.etherType, this.filter);
  }

  get fd(): number {
    return this.socket.fd;
  }

  get macText(): Mac {
    return this.#link.mac;
  }

  get budget(): ArpBudget | undefined {
    return this.budgets.of(this.macText, this.protocol.family);
  }

  hasRoom(kind: ArpKind, frames: number, now: SteadyMs): boolean {
    return this.budget?.hasRoom(kind, frames, now) ?? true;
  }

  /** Notes that MetalLB would announce the address here now. It does so on each VLAN of a card. */
  arrived({ address }: Owned, now: SteadyMs): void {
    this.budget?.arrived(`${address} ${this.index}`, now);
  }

  get connected(): readonly Prefix[] {
    return this.#link.connected;
  }

  /** The source address of this port's requests. It is the unspecified address if the interface has none. */
  get ownAddress(): IpAddress {
    const { family } = this.protocol;
    const { linkLocal = "", addresses } = this.#link;
    return (
      [linkLocal, ...addresses].map(parseAddress).find((each) => each?.family === family) ?? {
        family,
        value: 0n,
      }
    );
  }

  /** Updates the interface's MAC and link-local address; returns true if they changed. */
  update(link: UsableLink): boolean {
    const isSame = link.mac === this.#link.mac && link.linkLocal === this.#link.linkLocal;
    this.#link = link;
    if (isSame) return false;
    this.mac = macToBytes(link.mac);
    this.linkLocal = linkLocalBytes(link);
    return true;
  }

  /**
   * Adds an address. As in MetalLB, its group is joined even if it is not announced on this interface, so that a later
   * announcement works at once.
   */
  include(entry: Owned): void {
    if (entry.family !== this.protocol.family) return;
    this.#isFilterShort ||= this.carries(entry);
    this.#isFilterStale = this.#hasChanged = true;
    const group = this.protocol.group(entry);
    if (group) this.groups.add(group);
  }

  /** Removes an address. The filter is not rebuilt at once, because extra requests only cost time. */
  exclude(entry: Owned): void {
    if (entry.family !== this.protocol.family) return;
    this.#isFilterStale = this.#hasChanged = true;
    this.schedule.stop(entry);
    const group = this.protocol.group(entry);
    if (group) this.groups.drop(group);
  }

  /** Passes the frames about all addresses to the listener, until that time. Throws a SystemError. */
  listenToAll(listener: (frame: Uint8Array, now: SteadyMs) => void, until: SteadyMs): void {
    this.#attach(this.protocol.filter(this.index, "all"));
    this.listener = listener;
    this.#isFilterStale = true;
    this.#filterAt = until;
  }

  /**
   * Builds a filter that accepts only requests for this interface's addresses. With thousands of addresses this takes
   * milliseconds, so it waits for a pause between changes; until then all requests are accepted.
   */
  refilter(owned: OwnedTable, now: SteadyMs): void {
    if (!this.#isFilterStale || (this.listener && now < this.#filterAt)) return;
    this.listener = undefined;
    if (owned.size > promptFilterMax && now < this.#filterAt) {
      if (this.#filterAt === Infinity) this.#filterLatestAt = now + filterDelayMaxMs;
      if (this.#hasChanged) this.#filterAt = Math.min(now + filterDelayMs, this.#filterLatestAt);
      this.#hasChanged = false;
      if (this.#isFilterShort && !this.#isWidened)
        this.#attach(this.protocol.widened(this.index, this.filter));
      this.#isWidened ||= this.#isFilterShort;
      return;
    }
    const carried = Array.from(owned.values()).filter((entry) => this.carries(entry));
    this.#attach(this.protocol.filter(this.index, carried));
    this.#isFilterStale = false;
    this.#isFilterShort = false;
    this.#isWidened = false;
    this.#filterAt = Infinity;
  }

  nextDeadline(): SteadyMs {
    return this.groups.isPending ? -Infinity : Math.min(this.schedule.nextDeadline(), this.#filterAt);
  }

  /** Returns whether the address is announced on this interface, and by this protocol. */
  carries(owned: Owned): boolean {
    return owned.family === this.protocol.family && isOnInterface(owned, this.name);
  }

  /**
   * The old and the new filter together must fit into net.core.optmem_max, which is 20 KiB before Linux 6.8. If they do not,
   * one that passes all frames comes in between, and stays if the new one alone is too large.
   */
  #attach(filter: Uint8Array): void {
    if (this.#attachIfRoom(filter)) return;
    const open = this.protocol.filter(this.index, "all");
    this.socket.attach(open);
    this.filter = open;
    this.#attachIfRoom(filter);
  }

  #attachIfRoom(filter: Uint8Array): boolean {
    try {
      this.socket.attach(filter);
    } catch (error) {
      if (error instanceof SystemError && error.code === "ENOMEM") return false;
      throw error;
    }
    this.filter = filter;
    return true;
  }

  close(): void {
    this.socket.close();
    this.groups.close();
  }
}

function linkLocalBytes({ linkLocal }: UsableLink): Uint8Array {
  const address = linkLocal === undefined ? undefined : parseAddress(linkLocal);
  return address ? addressToBytes(address) : new Uint8Array(ipv6Bytes);
}
