/*
 * Some routers ignore gratuitous frames, and keep the old MAC for hours. But a host that is asked for its own address
 * records the asker's MAC (RFC 826 "Packet reception", RFC 4861 §7.2.3). So the announcer asks the gateway, with the
 * Service's address as the sender.
 */
import { type IpAddress, type Mac, macToBytes, type Prefix, prefixContains } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { arpOffsets } from "./arp.ts";
import { neighbourRequest } from "./probe_frames.ts";

/** 100 addresses a second: a router answers with its CPU, and drops what is above its own limit. */
const addressesAtOnce = 10;
const pauseMs = 100;
/** A frame can be lost, and Linux keeps an entry that is less than a second old. */
const repeatAfterMs = 2_000;

/** Gives the address the MAC `announced`. The frame comes from `source`, so that no switch learns a MAC on the wrong port. */
export function gatewayRequest(
  source: Mac,
  announced: Mac,
  address: IpAddress,
  gateway: IpAddress,
): Uint8Array {
  const frame = neighbourRequest(announced, address, gateway);
  frame.set(macToBytes(source), arpOffsets.source);
  return frame;
}

/** The links with the address's subnet. If none has it, all are returned, because the router may still have it on any of them. */
export function linksToAskOn<Link extends { readonly connected: readonly Prefix[] }>(
  address: IpAddress,
  links: readonly Link[],
): readonly Link[] {
  const inSubnet = links.filter(({ connected }) =>
    connected.some((prefix) => prefixContains(prefix, address)),
  );
  return inSubnet.length > 0 ? inSubnet : links;
}

/** Each address is due twice. Repetitions wait for all first requests. */
export class GatewaySchedule<Address> {
  readonly #first = new Set<Address>();
  readonly #repeatAt = new Map<Address, SteadyMs>();
  #pausedUntil: SteadyMs = -Infinity;
  #heldUntil: SteadyMs = -Infinity;

  start(address: Address): void {
    this.#heldUntil = -Infinity;
    this.#repeatAt.delete(address);
    this.#first.add(address);
  }

  /** A request that was due could not be sent. Nothing is due before `until`, unless another address starts. */
  postpone(address: Address, until: SteadyMs): void {
    if (this.#repeatAt.delete(address)) this.#first.add(address);
    else this.#repeatAt.set(address, until);
    this.#heldUntil = until;
  }

  stop(address: Address): void {
    this.#first.delete(address);
    this.#repeatAt.delete(address);
  }

  nextDeadline(): SteadyMs {
    const earliest = Math.max(this.#pausedUntil, this.#heldUntil);
    if (this.#first.size > 0) return earliest;
    if (this.#repeatAt.size > 0) for (const at of this.#repeatAt.values()) return Math.max(at, earliest);
    return Infinity;
  }

  takeDue(now: SteadyMs): Address[] {
    if (this.nextDeadline() > now) return [];
    this.#pausedUntil = now + pauseMs;
    const due = this.#first.values().take(addressesAtOnce).toArray();
    for (const address of due) {
      this.#first.delete(address);
      this.#repeatAt.set(address, now + repeatAfterMs);
    }
    for (const [address, at] of this.#repeatAt) {
      if (at > now || due.length === addressesAtOnce) break;
      this.#repeatAt.delete(address);
      due.push(address);
    }
    return due;
  }
}
