/*
 * Only the node that accepted a connection has its conntrack entry, so only that node can serve it. Every speaker
 * therefore keeps, for each address, the nodes that announced it: the latest first, and each node once. A node passes a
 * packet that it does not know to the next one in this list.
 *
 *     moves            list       a packet of a connection that A accepted
 *     A → B            B A        B → A
 *     A → B → C        C B A      C → B → A
 *     A → B → C → B    B C A      B → C → A
 *     A → B → A        A B        A
 *
 * A client may still send to an earlier announcer, which then passes the packet to the first in the list. From there it
 * moves down, and the last node returns it to the first for good. So it cannot loop while the speakers agree. They differ
 * for a moment after a move, and perhaps for good after a partition. Then the packet's TTL ends a loop.
 */
import { assert } from "#core/bytes/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";

export interface EarlierAnnouncer {
  readonly node: string;
  /** When it gave the address up, and when its connections are no longer kept. */
  readonly sinceMs: SteadyMs;
  readonly untilMs: SteadyMs;
}

export class RecentAnnouncers {
  readonly #current = new Map<string, string>();
  readonly #earlier = new Map<string, readonly EarlierAnnouncer[]>();

  /** `keptMs`: for how long after a move a node stays in the list. */
  constructor(
    private readonly node: string,
    private readonly keptMs: number,
  ) {}

  current(address: string): string | undefined {
    return this.#current.get(address);
  }

  /** The addresses with an earlier announcer. */
  moved(): Iterable<string> {
    return this.#earlier.keys();
  }

  /** The node announces the address from now on. */
  announced(address: string, node: string, nowMs: SteadyMs): void {
    const previous = this.#current.get(address);
    if (previous === node) return;
    this.#current.set(address, node);
    const others = (this.#earlier.get(address) ?? []).filter((each) => each.node !== node);
    const last = previous && { node: previous, sinceMs: nowMs, untilMs: nowMs + this.keptMs };
    this.setEarlier(address, last ? [last, ...others] : others);
  }

  setEarlier(address: string, earlier: readonly EarlierAnnouncer[]): void {
    const nodes = [this.#current.get(address), ...earlier.map(({ node }) => node)];
    assert(new Set(nodes).size === nodes.length, "each node is in the list once, so a packet cannot loop");
    if (earlier.length > 0) this.#earlier.set(address, earlier);
    else this.#earlier.delete(address);
  }

  /** Drops the earlier announcers whose time is over, and those that are gone. */
  prune(nowMs: SteadyMs, isGone: (node: string) => boolean): void {
    const isKept = ({ node, untilMs }: EarlierAnnouncer): boolean => untilMs > nowMs && !isGone(node);
    for (const [address, earlier] of this.#earlier)
      if (!earlier.every(isKept)) this.setEarlier(address, earlier.filter(isKept));
  }

  forget(address: string): void {
    this.#current.delete(address);
    this.#earlier.delete(address);
  }

  /** This node's entry, if it gave the address up. */
  own(address: string): EarlierAnnouncer | undefined {
    return this.#earlier.get(address)?.find(({ node }) => node === this.node);
  }

  /**
   * The nodes that announced it before this one, the latest first. Empty if this node is not in the list. Nodes that may
   * pass nothing on come last.
   */
  before(address: string, passesOn: (node: string) => boolean = () => true): readonly EarlierAnnouncer[] {
    const earlier = (this.#earlier.get(address) ?? []).toSorted(
      (a, b) => Number(passesOn(b.node)) - Number(passesOn(a.node)),
    );
    if (this.#current.get(address) === this.node) return earlier;
    const at = earlier.findIndex(({ node }) => node === this.node);
    return at < 0 ? [] : earlier.slice(at + 1);
  }
}
