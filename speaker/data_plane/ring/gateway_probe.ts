/*
 * A node that misses other speakers' heartbeats cannot tell whether they have failed or its own link has. It therefore sends
 * an ARP or NDP request to its default gateway (core/membership/ring/own_link.ts).
 */
import {
  type ArpBudget,
  type ArpBudgets,
  decodeArp,
  decodeNdp,
  ndpType,
  neighbourRequest,
} from "#core/l2/mod.ts";
import type { GatewayAnswer } from "#core/membership/ring/mod.ts";
import {
  type Family,
  type IpAddress,
  isLinkLocal,
  type Mac,
  parseAddress,
  parseAddresses,
  sameAddress,
} from "#core/net/mod.ts";
import type { InterfaceState } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import {
  errnoName,
  neighbourEtherTypes,
  neighbourFilter,
  PacketSocket,
  sendFrame,
  waitingFrames,
} from "#io/mod.ts";
import type { Source, Timed } from "../loop.ts";
import type { Problems } from "../problems.ts";

/** An interface on which the gateway can be asked. */
export type OwnLink = Pick<InterfaceState, "name" | "index" | "mac" | "addresses">;

/**
 * Returns the interfaces that lead to the other speakers, and whether one of them has a carrier. These are the interfaces
 * with the heartbeat ring's address, or all usable ones if it listens on every address.
 */
export function ownLinks(
  interfaces: readonly InterfaceState[],
  ownAddress: string,
): { links: OwnLink[]; hasCarrier: boolean } {
  const holding = interfaces.filter((each) => each.addresses.includes(ownAddress));
  const relevant = holding.length > 0 ? holding : interfaces;
  const up = relevant.filter(({ isUp, hasCarrier }) => isUp && hasCarrier);
  return {
    links: up.filter(({ mac, isUsable }) => mac !== "" && isUsable),
    // Without a list of interfaces, as in a test on loopback, a carrier is assumed.
    hasCarrier: relevant.length === 0 || up.length > 0,
  };
}

/** A request to the gateway on one interface, and how to recognize the answer. */
export interface GatewayRequest {
  readonly family: Family;
  readonly etherType: number;
  /** A socket filter that accepts only frames about the gateway. */
  readonly filter: Uint8Array;
  readonly frame: Uint8Array;
  isAnswer(frame: Uint8Array): boolean;
}

/** Builds the request. Returns undefined if the interface has no address to send it from. */
export function gatewayRequestFor(gateway: string, link: OwnLink): GatewayRequest | undefined {
  const target = parseAddress(gateway);
  if (!target) return undefined;
  const { family } = target;
  const own = parseAddresses(link.addresses).filter((each) => each.family === family);
  // A router's address is usually link-local, so a link-local source comes first (RFC 4861 §4.3 allows any address of
  // the interface).
  const source = (family === "ipv6" && own.find(isLinkLocal)) || own[0];
  if (!source) return undefined;
  return {
    family,
    etherType: neighbourEtherTypes[family],
    filter: neighbourFilter(link.index, family, [target]),
    frame: neighbourRequest(link.mac, source, target),
    isAnswer: (frame) => isFrom(target, frame, link.mac),
  };
}

/** Whether the frame comes from the gateway. With ARP, the gateway's own requests count too. */
function isFrom(gateway: IpAddress, frame: Uint8Array, ownMac: Mac): boolean {
  const arp = decodeArp(frame);
  if (typeof arp !== "string") return arp.senderAddress === Number(gateway.value) && arp.senderMac !== ownMac;
  const ndp = decodeNdp(frame);
  if (typeof ndp === "string") return false;
  return ndp.type === ndpType.advertisement && sameAddress(ndp.target, gateway) && ndp.source !== ownMac;
}

/** The gateway must answer within this time. */
const limitMs = 300;
/** Requests are repeated, because one may be lost. */
const repeatMs = 100;
const framesPerRead = 64;

interface Open {
  readonly request: GatewayRequest;
  readonly socket: PacketSocket;
  readonly budget: ArpBudget | undefined;
}

/**
 * Asks the default gateway by ARP or NDP whether this node's own link works. Packet sockets are open only during a
 * request. An interface without carrier is never asked and confirms nothing.
 */
export class GatewayProbe implements Timed {
  /** Whether the node had a default gateway at the last request. */
  hasGateway = false;
  #links: readonly OwnLink[] = [];
  #open: Open[] = [];
  #endsAt: SteadyMs = Infinity;
  #repeatAt: SteadyMs = Infinity;

  constructor(
    private readonly problems: Problems,
    private readonly budgets: ArpBudgets,
    private readonly answer: (answer: GatewayAnswer, now: SteadyMs) => void,
    private readonly gateways: () => readonly string[],
    private readonly socketsChanged: () => void,
  ) {}

  setLinks(links: readonly OwnLink[]): void {
    this.#links = links;
  }

  ask(now: SteadyMs): void {
    if (this.#open.length > 0) return;
    const gateways = this.gateways();
    this.hasGateway = gateways.length > 0;
    if (!this.hasGateway) {
      this.answer("absent", now);
      return;
    }
    this.#open = this.#links.flatMap((link) =>
      gateways.flatMap((gateway) => this.#start(link, gatewayRequestFor(gateway, link), now)),
    );
    if (this.#open.length === 0) this.answer("silent", now);
    else {
      this.#endsAt = now + limitMs;
      this.#send(this.#open, now);
      this.socketsChanged();
    }
  }

  sources(): Source[] {
    return this.#open.map(({ socket }) => ({ fd: socket.fd, serve: (now) => this.#read(now) }));
  }

  nextDeadline(): SteadyMs {
    return this.#open.length === 0 ? Infinity : Math.min(this.#repeatAt, this.#endsAt);
  }

  tick(now: SteadyMs): void {
    // An answer that waits in a socket counts, however late this thread is.
    this.#read(now);
    if (this.#open.length === 0) return;
    if (now >= this.#endsAt) this.#end("silent", now);
    else this.#repeat(now);
  }

  close(): void {
    for (const { socket } of this.#open) socket.close();
    this.#open = [];
  }

  #read(now: SteadyMs): void {
    if (this.#open.some(({ request, socket }) => waitingFrames(socket, framesPerRead).some(request.isAnswer)))
      this.#end("confirms", now);
  }

  #start(link: OwnLink, request: GatewayRequest | undefined, now: SteadyMs): Open[] {
    if (!request) return [];
    const open = () => new PacketSocket(link.name, link.index, request.etherType, request.filter);
    const socket = this.problems.attempt(now, open, `Cannot ask the gateway on ${link.name}`);
    return socket ? [{ request, socket, budget: this.budgets.of(link.mac, request.family) }] : [];
  }

  /** A gateway that stays silent is asked again and again, so only the first request of each series is sure to be sent. */
  #repeat(now: SteadyMs): void {
    this.#send(
      this.#open.filter(({ budget }) => budget?.hasRoom("repetition", 1, now) ?? true),
      now,
    );
  }

  #send(requests: readonly Open[], now: SteadyMs): void {
    this.#repeatAt = now + repeatMs;
    for (const { request, socket, budget } of requests) {
      budget?.count(now);
      const errno = sendFrame(socket, request.frame);
      if (errno !== 0) this.problems.report(`Cannot ask the gateway: send: ${errnoName(errno)}`, now);
    }
  }

  #end(answer: GatewayAnswer, now: SteadyMs): void {
    this.close();
    this.socketsChanged();
    this.answer(answer, now);
  }
}
