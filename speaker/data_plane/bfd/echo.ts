/*
 * The sockets of BFD's Echo function (RFC 5880 §6.4), in which a system tests a path with packets that its peer forwards
 * back to it.
 */
import {
  bfdPorts,
  decodeEchoPacket,
  echoEtherTypes,
  echoFrame,
  encodeEchoPacket,
  readEchoFrame,
  type SeenFrame,
  singleHopTtl,
} from "#core/bfd/mod.ts";
import type { Link } from "#core/l2/mod.ts";
import { addressFromBytes, type Family, type Mac, macToBytes } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { type Datagram, DatagramSocket, echoFilter, MemoryBlock, PacketSocket, sendFrame } from "#io/mod.ts";
import type { Source } from "../loop.ts";
import type { Problems } from "../problems.ts";
import type { DrivenSession } from "./session.ts";

/** Sends and receives the Echo packets of all sessions. The link of a session is known after the peer's first packet. */
export class Echo {
  readonly #open = new Map<string, EchoLink>();
  readonly #linkOf = new Map<DrivenSession, EchoLink>();
  #links = new Map<number, Link>();

  constructor(
    private readonly problems: Problems,
    private readonly changed: () => void,
  ) {}

  sources(): Source[] {
    return [...this.#open.values()];
  }

  setLinks(links: readonly Link[], now: SteadyMs): void {
    this.#links = new Map(links.map((link) => [link.index, link]));
    for (const open of [...this.#open.values()]) {
      const link = this.#links.get(open.index);
      if (link && link.mac !== "") open.setMac(link.mac);
      else this.#close(open, now);
    }
  }

  /** Notes a control packet from the peer, which shows the link and the addresses to use. */
  peerSeen(session: DrivenSession, { interfaceIndex, source, destination }: Datagram, now: SteadyMs): void {
    const before = this.#linkOf.get(session);
    if (before && before.index !== interfaceIndex) this.forget(session, now);
    const link = this.#linkTo(interfaceIndex, source.length === 4 ? "ipv4" : "ipv6", now);
    if (!link) return;
    this.#linkOf.set(session, link);
    const add = () => link.add(session, destination, source);
    // Without its filter the session would miss its own packets. The peer's next control packet opens the link again.
    if (!this.#changeFilter(add, now)) this.#close(link, now);
  }

  send(session: DrivenSession, sequence: number): boolean {
    return this.#linkOf.get(session)?.send(session, sequence) ?? false;
  }

  /** Removes a session that has ended, or no longer uses Echo. */
  forget(session: DrivenSession, now: SteadyMs): void {
    const link = this.#linkOf.get(session);
    if (!link) return;
    this.#linkOf.delete(session);
    this.#changeFilter(() => link.remove(session), now);
    session.apply({ type: "echoPath", isOpen: false }, now);
    if (link.users().length === 0) this.#close(link, now);
  }

  close(): void {
    for (const link of this.#open.values()) link.close();
    this.#open.clear();
  }

  /** Returns false if the kernel refuses the new filter, as it does when it is short of memory. */
  #changeFilter(change: () => void, now: SteadyMs): boolean {
    const attempt = (): boolean => {
      change();
      return true;
    };
    return this.problems.attempt(now, attempt, "Cannot filter BFD echo packets") ?? false;
  }

  #linkTo(index: number, family: "ipv4" | "ipv6", now: SteadyMs): EchoLink | undefined {
    const key = `${index} ${family}`;
    const open = this.#open.get(key);
    const link = this.#links.get(index);
    if (open || !link || link.mac === "") return open;
    const make = () => new EchoLink(link, family, (gone, at) => this.#close(gone, at));
    const made = this.problems.attempt(now, make, `No BFD echo on ${link.name}`);
    if (!made) return undefined;
    this.#open.set(key, made);
    this.changed();
    return made;
  }

  #close(link: EchoLink, now: SteadyMs): void {
    if (!this.#open.delete(`${link.index} ${link.family}`)) return;
    link.close();
    this.changed();
    for (const session of link.users()) {
      this.#linkOf.delete(session);
      session.apply({ type: "echoPath", isOpen: false }, now);
    }
  }
}

const turnBudget = 256;
/** An Echo packet is sent with a TTL of 255, and forwarded once (RFC 5881 §5). */
const leastTtl = 254;

/** A session whose Echo packets use a link: the addresses of both ends, and the peer's MAC once it is known. */
interface EchoUser {
  readonly ownAddress: Uint8Array;
  readonly peerAddress: Uint8Array;
  peerMac?: Uint8Array;
}

/**
 * The Echo socket of one IP family on one interface. Its packets are sent to the peer's MAC but addressed to this node, so
 * that the peer forwards them back. The kernel would neither send nor accept them, so whole frames are used.
 */
export class EchoLink implements Source {
  readonly index: number;
  readonly #socket: PacketSocket;
  readonly #users = new Map<DrivenSession, EchoUser>();
  readonly #received = new MemoryBlock(2_048).carve(2_048);
  #mac: Uint8Array;

  /** Throws a SystemError. */
  constructor(
    link: { name: string; index: number; mac: Mac },
    readonly family: Family,
    private readonly gone: (link: EchoLink, now: SteadyMs) => void,
  ) {
    this.index = link.index;
    this.#mac = macToBytes(link.mac);
    this.#socket = new PacketSocket(link.name, link.index, echoEtherTypes[family], this.#filter());
  }

  get fd(): number {
    return this.#socket.fd;
  }

  setMac(mac: Mac): void {
    this.#mac = macToBytes(mac);
  }

  users(): DrivenSession[] {
    return [...this.#users.keys()];
  }

  /** Copies the addresses of the session's ends. Unchanged values have no effect. */
  add(session: DrivenSession, ownAddress: Uint8Array, peerAddress: Uint8Array): void {
    const known = this.#users.get(session);
    if (known && Buffer.compare(known.ownAddress, ownAddress) === 0) return;
    this.#users.set(session, { ownAddress: ownAddress.slice(), peerAddress: peerAddress.slice() });
    this.#socket.attach(this.#filter());
  }

  remove(session: DrivenSession): void {
    if (this.#users.delete(session)) this.#socket.attach(this.#filter());
  }

  /** Returns false if the packet was not sent. */
  send(session: DrivenSession, sequence: number): boolean {
    const user = this.#users.get(session);
    if (!user?.peerMac) return false;
    const { localDiscr, echoSecret: secret } = session;
    const payload = encodeEchoPacket({ localDiscr, secret, sequence });
    const { ownAddress, peerMac } = user;
    const frame = echoFrame({ ownMac: this.#mac, peerMac, ownAddress }, payload);
    return sendFrame(this.#socket, frame) === 0;
  }

  serve(now: SteadyMs): void {
    for (let count = 0; count < turnBudget; count++) {
      const length = this.#socket.receive(this.#received);
      if (length < 0) this.gone(this, now);
      if (length <= 0) return;
      const seen = readEchoFrame(this.#received.bytes.subarray(0, length));
      if (seen?.destinationPort === bfdPorts.echo) this.#cameBack(seen, now);
      else if (seen?.destinationPort === bfdPorts.singleHop) this.#learn(seen, now);
    }
  }

  close(): void {
    this.#socket.close();
  }

  #cameBack({ payload, ttl }: SeenFrame, now: SteadyMs): void {
    const echo = decodeEchoPacket(payload);
    if (!echo || ttl < leastTtl) return;
    for (const session of this.#users.keys()) {
      if (session.localDiscr !== echo.localDiscr || session.echoSecret !== echo.secret) continue;
      session.counters.echoIn++;
      session.apply({ type: "echo", sequence: echo.sequence }, now);
    }
  }

  /** Learns the sender's MAC from a control packet. */
  #learn({ source, sourceMac }: SeenFrame, now: SteadyMs): void {
    for (const [session, user] of this.#users) {
      if (Buffer.compare(user.peerAddress, source) !== 0) continue;
      if (user.peerMac && Buffer.compare(user.peerMac, sourceMac) === 0) continue;
      user.peerMac = sourceMac.slice();
      session.apply({ type: "echoPath", isOpen: true }, now);
    }
  }

  #filter(): Uint8Array {
    const users = [...this.#users.values()];
    return echoFilter(this.index, this.family, {
      own: [...new Set(users.map(({ ownAddress }) => lastWord(ownAddress)))],
      peers: [...new Set(users.map(({ peerAddress }) => lastWord(peerAddress)))],
    });
  }
}

function lastWord(address: Uint8Array): number {
  return new DataView(address.buffer, address.byteOffset + address.length - 4, 4).getUint32(0);
}

/**
 * Returns the Echo packets that peers send to an IPv6 address of this node. FRR does the same, because its IPv6 echoes do
 * not rely on forwarding. Only peers with a session are served, and each packet only once, because a returned packet has a
 * lower hop limit.
 */
export class EchoMirror implements Source {
  readonly #socket: DatagramSocket;
  readonly #sent = new MemoryBlock(4_096).carve(2_048);

  constructor(private readonly isPeer: (datagram: Datagram) => boolean) {
    const ttl = singleHopTtl - 1;
    this.#socket = new DatagramSocket({ family: "ipv6", port: bfdPorts.echo, ttl, isReceiver: true });
  }

  get fd(): number {
    return this.#socket.fd;
  }

  serve(): void {
    for (let count = 0; count < turnBudget; count++) {
      const datagram = this.#socket.receive();
      if (!datagram) return;
      const { payload, source, sourcePort, ttl, interfaceIndex } = datagram;
      const address = addressFromBytes(source);
      if (ttl !== singleHopTtl || !address || !this.isPeer(datagram)) continue;
      this.#sent.bytes.set(payload);
      this.#socket.send(this.#sent, payload.length, { address, port: sourcePort, scopeId: interfaceIndex });
    }
  }

  close(): void {
    this.#socket.close();
  }
}
