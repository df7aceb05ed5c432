import { handoverLimitMs, type SteadyMs } from "#core/time/mod.ts";
import { decodeHandover, encodeHandover, handoverKind } from "./handover_messages.ts";
import type { Owned, OwnedTable } from "./owned.ts";
import { Yielding } from "./yielding.ts";

/** Sends an authenticated message to another speaker; it may be lost. */
export interface Messenger {
  send(node: string, kind: number, payload: Uint8Array, now: SteadyMs): void;
}

const timing = { offerIntervalMs: 100, offersMax: 2_048, limitMs: handoverLimitMs };
/** A node that left answers no longer than this, so its addresses are claimed from it until then. */
const leftMs = handoverLimitMs;

export interface HandoverUser {
  /** True if the address is answered and its first gratuitous frame was sent. */
  isHeld(entry: Owned): boolean;
  /** Another node hands the address to this one, and answers for it until it is claimed. */
  offered(entry: Owned, from: string, now: SteadyMs): void;
  /** Stop answering for the address: another node answers, or should. */
  release(entry: Owned, to: string, why: "claimed" | "limit"): void;
}

/** Hands addresses to other speakers and takes over theirs, so that one of them always answers. */
export class Handover {
  readonly #yielding = new Yielding<Owned>(timing);
  /** The nodes that offer addresses which this node has not announced yet. */
  readonly #offered = new Map<Owned, string>();
  readonly #claims = new Map<string, Owned[]>();
  readonly #leftUntil = new Map<string, SteadyMs>();
  #backups: readonly string[] = [];
  #isLeaving = false;

  constructor(
    private readonly messenger: Messenger,
    private readonly owned: OwnedTable,
    private readonly user: HandoverUser,
  ) {}

  /** The nodes that take this node's addresses when it leaves. */
  setBackups(nodes: readonly string[]): void {
    this.#backups = nodes;
  }

  yieldTo(entry: Owned, node: string, now: SteadyMs): void {
    this.#yielding.start(entry, node, now);
  }

  /** Cancels a handover of the address; true if there was one. */
  keep(entry: Owned): boolean {
    return this.#yielding.stop(entry);
  }

  /** True during a handover: two nodes answer for a moment, which is no conflict. */
  isShared(entry: Owned): boolean {
    return this.#isLeaving || this.#yielding.target(entry) !== undefined;
  }

  forget(entry: Owned): void {
    this.#yielding.stop(entry);
    this.#offered.delete(entry);
  }

  /** From now on any node can claim any address. */
  leave(now: SteadyMs): void {
    this.#isLeaving = true;
    // Every backup gets an offer for every address; the first one represents all.
    const [backup] = this.#backups;
    if (backup === undefined) return;
    for (const entry of this.owned.values())
      if (entry.isAnswered) this.#yielding.start(entry, this.#yielding.target(entry) ?? backup, now);
  }

  /** The node sent its goodbye, and answers until its addresses are claimed. */
  left(node: string, now: SteadyMs): void {
    this.#leftUntil.set(node, now + leftMs);
  }

  /** The node failed: addresses that were to be handed to it stay here, and are returned. */
  gone(node: string): Owned[] {
    return this.#isLeaving ? [] : this.#yielding.abandon(node);
  }

  /** The first gratuitous frame of an address was sent: claims it from the node that still answers. */
  announced(entry: Owned, now: SteadyMs): void {
    const from = this.#offered.get(entry);
    this.#offered.delete(entry);
    if (from !== undefined) this.#claim(from, entry);
    for (const [node, until] of this.#leftUntil) {
      if (until < now) this.#leftUntil.delete(node);
      else if (node !== from) this.#claim(node, entry);
    }
  }

  receive(from: string, kind: number, payload: Uint8Array, now: SteadyMs): void {
    if (kind !== handoverKind.offer && kind !== handoverKind.claim) return;
    for (const bytes of decodeHandover(payload) ?? []) {
      const entry = this.owned.findBytes(bytes);
      if (!entry) continue;
      if (kind === handoverKind.claim) this.#claimed(entry, from);
      // If two nodes handed an address to each other, both would stop answering.
      else if (this.isShared(entry)) continue;
      else {
        if (this.user.isHeld(entry)) this.#claim(from, entry);
        else this.#offered.set(entry, from);
        this.user.offered(entry, from, now);
      }
    }
  }

  nextDeadline(): SteadyMs {
    return this.#claims.size > 0 ? -Infinity : this.#yielding.nextDeadline();
  }

  tick(now: SteadyMs): void {
    for (const [node, entries] of this.#claims) this.#send(node, handoverKind.claim, entries, now);
    this.#claims.clear();
    const { offers, overdue } = this.#yielding.takeDue(now);
    for (const { address, to } of overdue) this.user.release(address, to, "limit");
    for (const [node, entries] of offers) {
      const nodes = this.#isLeaving ? new Set([node, ...this.#backups]) : [node];
      for (const each of nodes) this.#send(each, handoverKind.offer, entries, now);
    }
  }

  #claim(from: string, entry: Owned): void {
    this.#claims.getOrInsert(from, []).push(entry);
  }

  /** Only the target of the handover can claim the address; if this node leaves, any node can. */
  #claimed(entry: Owned, by: string): void {
    if (!entry.isAnswered || !(this.#isLeaving || this.#yielding.target(entry) === by)) return;
    this.#yielding.stop(entry);
    this.user.release(entry, by, "claimed");
  }

  #send(node: string, kind: number, entries: readonly Owned[], now: SteadyMs): void {
    for (const message of encodeHandover(entries.map(({ bytes }) => bytes)))
      this.messenger.send(node, kind, message, now);
  }
}
