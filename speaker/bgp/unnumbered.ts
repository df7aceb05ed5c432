/*
 * Finds the router of an unnumbered BGP peer, which is configured by its interface alone. The node and the router learn
 * each other's link-local address from IPv6 Router Advertisements.
 */
import { readFileSync } from "node:fs";
import type { TimeSource } from "#clock/mod.ts";
import {
  type LinkEnd,
  RouterDiscovery,
  readRouterMessage,
  routerAdvertisement,
  routerSolicitation,
} from "#core/bgp/mod.ts";
import { type IpAddress, isLinkLocal, macToBytes, sameAddress } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { interfaceIndex, MemoryBlock, PacketSocket, routerFilter, sendFrame } from "#io/mod.ts";
import { interfaceAddresses } from "./next_hops.ts";

/** A check costs a microsecond; a router is found within this time after its advertisement. */
const lookEveryMs = 50;
/** How often a missing interface, or one that is not ready, is tried again. */
const reopenEveryMs = 1_000;
const framesMax = 64;

interface Options {
  readonly device: string;
  readonly clock: TimeSource;
  readonly open: OpenRouterLink;
  /** The address of the router at the other end. */
  found(address: IpAddress): void;
  /** No router was found, or several were. */
  problem(message: string): void;
}

/** Finds the router at the other end of an interface, and lets it find us. */
export class UnnumberedLink {
  readonly #timer: Timer;
  #link: RouterLink | undefined;
  #discovery: RouterDiscovery;
  #reopenAt: SteadyMs = 0;
  #problem = "";

  constructor(private readonly options: Options) {
    this.#discovery = new RouterDiscovery(options.clock.steady());
    this.#timer = setInterval(() => this.#look(), lookEveryMs);
    this.#look();
  }

  get device(): string {
    return this.options.device;
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#link?.close();
    this.#link = undefined;
  }

  #look(): void {
    const now = this.options.clock.steady();
    if (!this.#link && now < this.#reopenAt) return;
    try {
      this.#link ??= this.options.open(this.options.device);
      this.#exchange(this.#link, now);
    } catch (error) {
      this.#link?.close();
      this.#link = undefined;
      this.#reopenAt = now + reopenEveryMs;
      // The interface was missing: advertise and solicit at once.
      this.#discovery = new RouterDiscovery(this.#reopenAt);
      this.#report(error instanceof Error ? error.message : String(error));
    }
  }

  #exchange(link: RouterLink, now: SteadyMs): void {
    for (let count = 0; count < framesMax; count++) {
      const frame = link.receive();
      if (!frame) break;
      const message = readRouterMessage(frame);
      if (!message || sameAddress(message.source, link.end.address)) continue;
      const neighbour = this.#discovery.receive(message, now);
      if (neighbour) this.options.found(neighbour);
      if (this.#discovery.isCrowded) {
        this.#report(
          `more than one router advertises itself on interface ${this.options.device}: the first one is used`,
        );
      }
    }
    for (const type of this.#discovery.tick(now)) {
      link.send(type === "advertisement" ? routerAdvertisement(link.end) : routerSolicitation(link.end));
    }
  }

  /** Reports a problem once, until it changes. */
  #report(message: string): void {
    if (message === this.#problem) return;
    this.#problem = message;
    this.options.problem(message);
  }
}

/** One interface's Router Advertisements and Solicitations. */
export interface RouterLink {
  readonly end: LinkEnd;
  /** Returns the next frame, or undefined. Throws if the interface is gone. */
  receive(): Uint8Array | undefined;
  send(frame: Uint8Array): void;
  close(): void;
}

/** Throws an error for users if the interface is missing or has no link-local address yet. */
export type OpenRouterLink = (device: string) => RouterLink;

const ETHERTYPE_IPV6 = 0x86dd;
const frameBytesMax = 2_048;

export const openRouterLink: OpenRouterLink = (device) => {
  const address = interfaceAddresses().find(
    (each) => each.device === device && isLinkLocal(each.address),
  )?.address;
  const index = interfaceIndex(device);
  if (!address) throw new Error(`interface ${device} has no IPv6 link-local address`);
  const mac = macToBytes(readFileSync(`/sys/class/net/${device}/address`, "utf8").trim());
  const socket = new PacketSocket(device, index, ETHERTYPE_IPV6, routerFilter(index));
  const incoming = new MemoryBlock(frameBytesMax).carve(frameBytesMax);
  return {
    end: { mac, address },
    receive() {
      const length = socket.receive(incoming);
      if (length < 0) throw new Error(`interface ${device} is gone`);
      return length === 0 ? undefined : incoming.bytes.slice(0, Math.min(length, frameBytesMax));
    },
    // A link that is down fails to send; the next advertisement follows within seconds.
    send: (frame) => void sendFrame(socket, frame),
    close: () => socket.close(),
  };
};
