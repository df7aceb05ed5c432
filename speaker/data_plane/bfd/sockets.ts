/* The UDP sockets for BFD control packets: the shared ones that receive, and one for each session that sends. */
import { bfdPorts, singleHopTtl, sourcePorts, yourDiscriminatorAt } from "#core/bfd/mod.ts";
import { type Family, type IpAddress, parseAddress } from "#core/net/mod.ts";
import type { BfdSessionSettings } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import {
  type Datagram,
  DatagramSocket,
  type Endpoint,
  errnoName,
  interfaceIndex,
  MemoryBlock,
  SystemError,
  udpFilter,
} from "#io/mod.ts";
import { FloodGuard } from "../flood_guard.ts";
import type { Source } from "../loop.ts";
import type { Problems } from "../problems.ts";

/** Which sessions a receiving socket is for. */
export interface ReceiverKind {
  readonly family: Family;
  readonly isMultihop: boolean;
  /** The name of the VRF, or "" for none. */
  readonly vrf: string;
}

/** The callbacks of the receiving sockets' owner. */
export interface ReceiversUser {
  /** Returns false if the datagram was discarded. */
  received(receiver: Receiver, datagram: Datagram, now: SteadyMs): boolean;
  /** The local discriminators of all sessions. */
  discriminators(): number[];
  /** The set of sockets changed. */
  changed(): void;
}

/**
 * How many datagrams are read in one turn of the loop. After a pause, each session's packet must be read before it times
 * out.
 */
const turnBudget = 1_024;
/** How soon a port used by another program is tried again. */
const reopenPortMs = 5_000;

/** The socket that receives on UDP port 3784 or 4784, for one IP family in one VRF. */
export class Receiver implements Source {
  readonly portMinimumTtl: number;
  readonly #socket: DatagramSocket;
  readonly guard: FloodGuard;

  constructor(
    readonly kind: ReceiverKind,
    problems: Problems,
    private readonly user: ReceiversUser,
  ) {
    const { family, isMultihop, vrf } = kind;
    this.portMinimumTtl = isMultihop ? 1 : singleHopTtl;
    const port = isMultihop ? bfdPorts.multihop : bfdPorts.singleHop;
    this.guard = new FloodGuard(`BFD port ${port}`, problems, (isStrict) => {
      const ttl = { family, minimum: this.portMinimumTtl };
      const word = { at: yourDiscriminatorAt, values: user.discriminators() };
      this.#socket.attach(udpFilter(isStrict ? { ttl, word } : { ttl }));
    });
    this.#socket = new DatagramSocket({
      family,
      port,
      ttl: singleHopTtl,
      isReceiver: true,
      minimumTtl: this.portMinimumTtl,
      ...(vrf !== "" && { device: vrf }),
    });
  }

  get fd(): number {
    return this.#socket.fd;
  }

  serve(now: SteadyMs): void {
    for (let count = 0; count < turnBudget; count++) {
      const datagram = this.#socket.receive();
      if (!datagram) return;
      if (!this.user.received(this, datagram, now)) this.guard.rejected(now);
    }
  }

  close(): void {
    this.#socket.close();
  }
}

/** The receiving sockets that the current sessions need. One that cannot be opened is tried again. */
export class Receivers {
  #open = new Map<string, Receiver>();
  #wanted: readonly ReceiverKind[] = [];
  #retryAt: SteadyMs = Infinity;

  constructor(
    private readonly problems: Problems,
    private readonly user: ReceiversUser,
  ) {}

  sources(): Source[] {
    return [...this.#open.values()];
  }

  want(kinds: readonly ReceiverKind[], now: SteadyMs): void {
    this.#wanted = kinds;
    const before = this.#open;
    this.#open = new Map();
    this.#retryAt = Infinity;
    for (const kind of kinds) {
      const key = kindKey(kind);
      if (this.#open.has(key)) continue;
      const receiver = before.get(key) ?? this.#tryOpen(kind, now);
      before.delete(key);
      receiver?.guard.renew(now);
      if (receiver) this.#open.set(key, receiver);
    }
    for (const receiver of before.values()) receiver.close();
    this.user.changed();
  }

  nextDeadline(): SteadyMs {
    let nearest = this.#retryAt;
    if (this.#open.size > 0)
      for (const { guard } of this.#open.values()) nearest = Math.min(nearest, guard.nextDeadline());
    return nearest;
  }

  tick(now: SteadyMs): void {
    for (const { guard } of this.#open.values()) guard.tick(now);
    if (this.#retryAt <= now) this.want(this.#wanted, now);
  }

  close(): void {
    for (const receiver of this.#open.values()) receiver.close();
    this.#open.clear();
  }

  #tryOpen(kind: ReceiverKind, now: SteadyMs): Receiver | undefined {
    try {
      return new Receiver(kind, this.problems, this.user);
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      const hint = error.code === "EADDRINUSE" ? "; another BFD daemon on this node has it" : "";
      this.problems.report(`No BFD session can come up: ${error.message}${hint}`, now);
      this.#retryAt = now + reopenPortMs;
      return undefined;
    }
  }
}

function kindKey({ family, isMultihop, vrf }: ReceiverKind): string {
  return `${family} ${isMultihop} ${vrf}`;
}

const reopenMs = 1_000;
const scratch = new MemoryBlock(0).carve(64);

/** The sending socket of one session, with its own source port (RFC 5881 §4). It is reopened after an error. */
export class Sender {
  readonly #port: number;
  #open: { socket: DatagramSocket; to: Endpoint } | undefined;
  #openAfter = -Infinity;
  /** Why the last packet was not sent, or how the socket differs from the settings. */
  problem: string | undefined;

  constructor(
    private readonly settings: BfdSessionSettings,
    private readonly address: IpAddress,
  ) {
    this.#port = settings.isMultihop ? bfdPorts.multihop : bfdPorts.singleHop;
  }

  /** Returns true if the kernel accepted the packet. */
  send(packet: Uint8Array, now: SteadyMs): boolean {
    if (!this.#open && now >= this.#openAfter)
      this.#begin(now, parseAddress(this.settings.localAddress ?? ""));
    if (!this.#open) return false;
    scratch.bytes.set(packet);
    const errno = this.#open.socket.send(scratch, packet.length, this.#open.to);
    if (errno === 0) return true;
    this.#fail(`Cannot send BFD packets to ${this.settings.address}: sendto: ${errnoName(errno)}`, now);
    return false;
  }

  close(): void {
    this.#open?.socket.close();
    this.#open = undefined;
  }

  #begin(now: SteadyMs, local: IpAddress | undefined): void {
    const { localAddress, address } = this.settings;
    try {
      this.#open = this.#connect(local);
      this.problem =
        localAddress === undefined || local
          ? undefined
          : `BFD packets to ${address} do not come from ${localAddress}: it is not an address of this node`;
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      if (local && error.code === "EADDRNOTAVAIL") this.#begin(now, undefined);
      else this.#fail(error.message, now);
    }
  }

  #connect(local?: IpAddress): { socket: DatagramSocket; to: Endpoint } {
    const { vrf, interface: through } = this.settings;
    const device = through ?? vrf;
    const scope = through === undefined ? {} : { scopeId: interfaceIndex(through) };
    const socket = new DatagramSocket({
      family: this.address.family,
      port: { ...sourcePorts, random: Math.random() },
      ttl: singleHopTtl,
      isReceiver: false,
      ...scope,
      address: local,
      device,
    });
    return { socket, to: { address: this.address, port: this.#port, ...scope } };
  }

  #fail(problem: string, now: SteadyMs): void {
    this.close();
    this.problem = problem;
    this.#openAfter = now + reopenMs;
  }
}
