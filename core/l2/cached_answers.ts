/*
 * Tells a cache's answer to an ARP or NDP probe from that of a host that uses the address.
 *
 * An access point with proxy ARP, or a switch that suppresses ARP, answers for an address with the MAC that it has last seen. If a
 * Service returns on another node, that node's probes get an answer with the MAC of the old one. It would never announce the
 * address, although one gratuitous frame would correct the cache.
 *
 * The frame does not show who has sent it. If the MAC is that of another speaker's node, this speaker therefore asks that one. The
 * other speaker replies only if neither it nor its kernel has the address. Answers with that MAC are then ignored for a while.
 */
import type { Mac } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Messenger } from "./handover.ts";
import { decodeHandover, encodeHandover } from "./handover_messages.ts";
import type { Owned, OwnedTable } from "./owned.ts";

/** The messages have the format of a handover's. Earlier releases ignore them. */
export const cachedAnswerKind = { inquiry: 4, denial: 5 } as const;
/** A denial holds for this long, which is enough for one series of probes. */
const deniedMs = 3_000;

/** What {@link CachedAnswers} needs from the worker. */
export interface CachedAnswersUser {
  /** Returns the node whose speaker has reported this MAC. */
  nodeWith(mac: Mac): string | undefined;
  /** Whether an interface of this node has the address, so that its kernel answers for it. */
  isLocal(address: Uint8Array): boolean;
  /** The node whose MAC has answered does not have the address. */
  denied(entry: Owned, now: SteadyMs): void;
}

export class CachedAnswers {
  /** The last host that answered for each address, if it is a node, and until when its denial holds. */
  readonly #inquiries = new WeakMap<Owned, { node: string; deniedUntil: SteadyMs }>();

  constructor(
    private readonly messenger: Messenger,
    private readonly owned: OwnedTable,
    private readonly user: CachedAnswersUser,
  ) {}

  /** Takes an answer to a probe, and returns whether it is known to come from a cache. Otherwise it asks the MAC's node. */
  isFromCache(entry: Owned, mac: Mac, now: SteadyMs): boolean {
    const node = this.user.nodeWith(mac);
    if (node === undefined) return false;
    const last = this.#inquiries.get(entry);
    if (last?.node === node && now < last.deniedUntil) return true;
    this.#inquiries.set(entry, { node, deniedUntil: -Infinity });
    this.#send(node, cachedAnswerKind.inquiry, [entry.bytes], now);
    return false;
  }

  receive(from: string, kind: number, payload: Uint8Array, now: SteadyMs): void {
    if (kind !== cachedAnswerKind.inquiry && kind !== cachedAnswerKind.denial) return;
    const addresses = decodeHandover(payload) ?? [];
    if (kind === cachedAnswerKind.inquiry) {
      const isAbsent = (bytes: Uint8Array): boolean =>
        !this.owned.findBytes(bytes) && !this.user.isLocal(bytes);
      this.#send(from, cachedAnswerKind.denial, addresses.filter(isAbsent), now);
      return;
    }
    for (const entry of addresses.flatMap((bytes) => this.owned.findBytes(bytes) ?? [])) {
      const inquiry = this.#inquiries.get(entry);
      if (inquiry?.node !== from || now < inquiry.deniedUntil) continue;
      inquiry.deniedUntil = now + deniedMs;
      this.user.denied(entry, now);
    }
  }

  #send(node: string, kind: number, addresses: readonly Uint8Array[], now: SteadyMs): void {
    for (const message of encodeHandover(addresses)) this.messenger.send(node, kind, message, now);
  }
}
