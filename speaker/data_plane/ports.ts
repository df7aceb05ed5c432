import {
  type ArpBudgets,
  type GratuitousTiming,
  type Link,
  type Owned,
  type OwnedTable,
  SpareInterfaces,
} from "#core/l2/mod.ts";
import { macToBytes } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { arp } from "./arp.ts";
import { ndp } from "./ndp.ts";
import { Port } from "./port.ts";
import type { PortProtocol, UsableLink } from "./port_protocol.ts";
import type { Problems } from "./problems.ts";

/** The protocols that get a socket on each interface. */
export const protocols: readonly PortProtocol[] = [arp, ndp];
/** Joining a group takes 0.1 ms if the interface has 10,000, because the kernel walks all of them. */
const groupsAtOnce = 8;

/** The callbacks of the ports' owner. */
export interface PortsUser {
  serve(port: Port, now: SteadyMs): void;
  /** A port opened, or its MAC or link-local address changed. */
  opened(port: Port, now: SteadyMs): void;
  closed(port: Port): void;
  /** The set of file descriptors changed. */
  changed(): void;
}

/**
 * The worker's ARP and NDP sockets. It keeps one {@link Port} open for each protocol on each usable interface, as interfaces
 * come, change and go.
 */
export class Ports {
  /** The open ports. The list is replaced and never changed, so ports may open and close while a caller walks it. */
  all: readonly Port[] = [];
  #links: readonly UsableLink[] = [];
  #spare = new SpareInterfaces([]);
  ownMacs: readonly Uint8Array[] = [];

  constructor(
    private readonly owned: OwnedTable,
    private readonly problems: Problems,
    private readonly timing: GratuitousTiming,
    private readonly budgets: ArpBudgets,
    private readonly user: PortsUser,
  ) {}

  has(port: Port): boolean {
    return this.all.includes(port);
  }

  /** Returns the interfaces and protocols that should have a port, but have none. */
  missing(): { link: UsableLink; protocol: PortProtocol }[] {
    const missing = [];
    for (const link of this.#links)
      for (const protocol of protocols)
        if (protocol.serves(link) && !this.#has(link, protocol)) missing.push({ link, protocol });
    return missing;
  }

  carrying(entry: Owned): Port[] {
    return this.all.filter((port) => port.carries(entry));
  }

  /** Whether an interface carries the address. */
  carries(entry: Owned): boolean {
    for (const port of this.all) if (port.carries(entry)) return true;
    return false;
  }

  /**
   * Updates the usable interfaces, and the MACs of all interfaces. Returns the addresses that an open port starts or stops
   * to carry.
   */
  setLinks(usable: readonly UsableLink[], all: readonly Link[], now: SteadyMs): Owned[] {
    const moved = this.#findSpare(new SpareInterfaces(usable));
    this.#links = usable;
    this.ownMacs = all.filter((link) => link.mac !== "").map((link) => macToBytes(link.mac));
    // An empty list means that the interfaces are being read again.
    if (all.length > 0) this.budgets.keepOnly(all.map(({ mac }) => mac));
    const present = new Map(usable.map((link) => [link.index, link] as const));
    for (const port of this.all) {
      const link = present.get(port.index);
      if (link?.name !== port.name || !port.protocol.serves(link)) {
        this.close(port);
        continue;
      }
      port.groups.retry();
      if (port.update(link)) this.user.opened(port, now);
    }
    this.openMissing(now);
    return moved;
  }

  openMissing(now: SteadyMs): void {
    for (const { link, protocol } of this.missing()) this.#open(link, protocol, now);
  }

  /** Replaces a port that does not work. */
  reopen(port: Port, now: SteadyMs): void {
    this.close(port);
    this.openMissing(now);
  }

  include(entry: Owned): void {
    entry.spare = this.#spare.of(entry);
    for (const port of this.all) port.include(entry);
  }

  exclude(entry: Owned): void {
    for (const port of this.all) port.exclude(entry);
  }

  /** Renews the filters and joins the first multicast groups. Call it after addresses were added or removed. */
  listen(now: SteadyMs): void {
    for (const port of this.all) this.#listen(port, now);
  }

  /** Joins groups, and renews filters that are due. */
  tick(now: SteadyMs): void {
    for (const port of this.all) {
      this.problems.attempt(now, () => port.refilter(this.owned, now));
      if (port.groups.isPending) this.problems.attempt(now, () => port.groups.advance(groupsAtOnce));
    }
  }

  nextDeadline(): SteadyMs {
    let nearest = Infinity;
    for (const port of this.all) nearest = Math.min(nearest, port.nextDeadline());
    return nearest;
  }

  close(port: Port): void {
    if (!this.has(port)) return;
    this.all = this.all.filter((each) => each !== port);
    port.close();
    this.user.closed(port);
    this.user.changed();
  }

  closeAll(): void {
    for (const port of this.all) port.close();
    this.all = [];
  }

  #findSpare(spare: SpareInterfaces): Owned[] {
    if (spare.equals(this.#spare)) return [];
    this.#spare = spare;
    const moved: Owned[] = [];
    for (const entry of this.owned.values()) {
      const before = entry.spare;
      entry.spare = spare.of(entry);
      if (this.all.some(({ name }) => before.has(name) !== entry.spare.has(name))) moved.push(entry);
    }
    return moved;
  }

  #has(link: UsableLink, protocol: PortProtocol): boolean {
    for (const port of this.all) if (port.index === link.index && port.protocol === protocol) return true;
    return false;
  }

  /** The interface may be gone, or the privilege missing; the next event or rescan tries again. */
  #open(link: UsableLink, protocol: PortProtocol, now: SteadyMs): void {
    this.problems.attempt(now, () => {
      const port: Port = new Port(protocol, link, this.timing, this.budgets, (at) =>
        this.user.serve(port, at),
      );
      this.all = [...this.all, port];
      this.user.changed();
      for (const entry of this.owned.values()) port.include(entry);
      this.#listen(port, now);
      this.user.opened(port, now);
    });
  }

  #listen(port: Port, now: SteadyMs): void {
    this.problems.attempt(now, () => {
      port.refilter(this.owned, now);
      port.groups.advance(groupsAtOnce);
    });
  }
}
