/*
 * Remembers which nodes have announced each address, because they may still have its connections. The list has the
 * latest node first, and each node once. A node forwards a packet for which it has no conntrack entry to the next node
 * in the list; forwarding.ts explains why and how.
 *
 *     moves            list       a packet of a connection that A accepted
 *     A → B            B A        B → A
 *     A → B → C        C B A      C → B → A
 *     A → B → C → B    B C A      B → C → A
 *     A → B → A        A B        A
 *
 * A client may still send to an earlier announcer, which then forwards the packet to the first node in the list. From
 * there the packet moves down the list, and the last node returns it to the first with a low TTL that makes it stay there.
 *
 * Each node is in the list once, so a packet cannot loop while all speakers use the same order. Their orders differ for a
 * moment after a move or a speaker's failure, and perhaps permanently after a partition. A packet may then loop until its
 * TTL runs out.
 */
import { assert } from "#core/bytes/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";

export interface EarlierAnnouncer {
  readonly node: string;
  /** When the node gave the address up. */
  readonly sinceMs: SteadyMs;
  /** When packets are no longer forwarded to the node. */
  readonly untilMs: SteadyMs;
}

export class RecentAnnouncers {
  readonly #current = new Map<string, string>();
  readonly #earlier = new Map<string, readonly EarlierAnnouncer[]>();
  /** Each node that may be an earlier announcer, and a time before which none of its entries ends. */
  readonly #firstEnds = new Map<string, SteadyMs>();
  #changed = new Set<string>();

  /** `node` is the local node, and `keptMs` is how long a node stays in the list after a move. */
  constructor(
    private readonly node: string,
    private readonly keptMs: number,
  ) {}

  current(address: string): string | undefined {
    return this.#current.get(address);
  }

  /** Returns the addresses that have an earlier announcer. */
  moved(): Iterable<string> {
    return this.#earlier.keys();
  }

  /** Returns the addresses whose list has changed since the last call. */
  takeChanged(): ReadonlySet<string> {
    const changed = this.#changed;
    this.#changed = new Set();
    return changed;
  }

  /** Records that the node announces the address from now on. */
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
    this.#changed.add(address);
    this.#noteEnds(earlier);
  }

  /** Drops the earlier announcers whose time is over, and those that are gone. It reads the lists only if there is such a node. */
  prune(nowMs: SteadyMs, isGone: (node: string) => boolean): void {
    const gone = new Set(this.#firstEnds.keys().filter(isGone));
    if (gone.size === 0 && this.#firstEnds.values().every((untilMs) => untilMs > nowMs)) return;
    const isKept = ({ node, untilMs }: EarlierAnnouncer): boolean => untilMs > nowMs && !gone.has(node);
    this.#firstEnds.clear();
    for (const [address, earlier] of this.#earlier)
      if (earlier.every(isKept)) this.#noteEnds(earlier);
      else this.setEarlier(address, earlier.filter(isKept));
  }

  forget(address: string): void {
    this.#current.delete(address);
    this.setEarlier(address, []);
  }

  /** Returns the local node's entry, if it is an earlier announcer of the address. */
  own(address: string): EarlierAnnouncer | undefined {
    return this.#earlier.get(address)?.find(({ node }) => node === this.node);
  }

  /**
   * Returns the nodes that follow the local node in the list, which are those to which it may forward a packet. The
   * result is empty if the local node is not in the list.
   *
   * The list has the latest announcer first, but the earlier announcers without a speaker are moved to its end, because
   * they may be unable to forward a packet further. The result can therefore include such a node although it announced
   * the address after the local node.
   */
  before(address: string, hasSpeaker: (node: string) => boolean = () => true): readonly EarlierAnnouncer[] {
    const earlier = (this.#earlier.get(address) ?? []).toSorted(
      (a, b) => Number(hasSpeaker(b.node)) - Number(hasSpeaker(a.node)),
    );
    if (this.#current.get(address) === this.node) return earlier;
    const at = earlier.findIndex(({ node }) => node === this.node);
    return at < 0 ? [] : earlier.slice(at + 1);
  }

  #noteEnds(earlier: readonly EarlierAnnouncer[]): void {
    for (const { node, untilMs } of earlier)
      this.#firstEnds.set(node, Math.min(untilMs, this.#firstEnds.get(node) ?? Infinity));
  }
}
