import { arpFrameBytes, ndpFrameBytes, OwnedTable, respond, respondNdp } from "#core/l2/mod.ts";
import { addressOfText, addressToBytes, type Mac, macFromBytes, macToBytes } from "#core/net/mod.ts";
import type { Host } from "./lan.ts";

/** Where a card is plugged in. */
export interface Plug {
  readonly ipv4: string;
  readonly ipv6: string;
  readonly prefixLength: number;
  /** Frames pass only between the cards of one subnet. */
  readonly subnet: number;
  /** The name of the switch's port. */
  readonly port: string;
}

/** A network card. Its MAC ends with its IPv4 address. */
export class Card {
  readonly name: string;
  readonly index: number;
  readonly octets: Uint8Array;
  readonly mac: Mac;
  /** The MAC that other hosts see. It differs behind a bridge that rewrites MACs. */
  outerMac: Mac;
  readonly linkLocal: string;
  ipv6: string;
  hasCarrier = true;
  /** The share of the frames that a full link lets through, and the bytes of the load that fills it. */
  passing = { received: 1, sent: 1 };
  readonly bytes = { received: 0, sent: 0 };
  readonly packetSockets = new Set<(frame: Uint8Array) => void>();
  /** The sockets that get the segments of clients. Those are built only while there is such a socket. */
  readonly clientWatchers = new Set<(frame: Uint8Array) => void>();
  /** IPv6 multicast groups as hexadecimal text, with the number of their users. */
  readonly groups = new Map<string, number>();
  /** The addresses for which the kernel answers ARP and NDP. */
  readonly owned = new OwnedTable();
  readonly #link: Parameters<typeof respondNdp>[2];
  readonly #reply = new Uint8Array(ndpFrameBytes);

  constructor(
    readonly host: Host,
    position: number,
    readonly plug: Plug,
  ) {
    this.name = `eth${position}`;
    this.index = position + 2;
    this.octets = Uint8Array.from(plug.ipv4.split("."), Number);
    this.mac = macFromBytes(Uint8Array.from([2, 0, ...this.octets]));
    this.outerMac = this.mac;
    this.ipv6 = plug.ipv6;
    this.linkLocal = `fe80::${host.lan.cards.size + 1}`;
    this.#link = {
      name: this.name,
      mac: macToBytes(this.mac),
      linkLocal: addressToBytes(addressOfText(this.linkLocal)),
    };
    for (const address of [plug.ipv4, plug.ipv6]) this.owned.set(address, []);
    host.lan.cards.set(plug.ipv4, this);
  }

  change(changes: Partial<Pick<Card, "hasCarrier" | "ipv6">>): void {
    this.owned.remove(this.ipv6);
    Object.assign(this, changes);
    this.owned.set(this.ipv6, []);
    for (const notify of this.host.linkMonitors) notify();
  }

  /** Passes the header of one of the frames that are only counted to the packet sockets. */
  showFrameOf(sender: Card): void {
    const header = Uint8Array.from([...macToBytes(this.mac), ...macToBytes(sender.outerMac), 0x08, 0x00]);
    for (const receive of this.packetSockets) receive(header);
  }

  receiveFrame(frame: Uint8Array): void {
    if (this.host.isDeaf && frame[0] & 1) return;
    for (const receive of this.packetSockets) receive(frame);
    const isArp = frame[12] === 0x08;
    const outcome = (isArp ? respond : respondNdp)(frame, frame.length, this.#link, this.owned, this.#reply);
    if (typeof outcome !== "string")
      this.host.lan.switchFrame(this, this.#reply.slice(0, isArp ? arpFrameBytes : undefined));
  }
}
