import type { SteadyMs } from "#core/time/mod.ts";
import type { Endpoint, PushNodeState } from "./messages.ts";

/** A member. Only the owner of the {@link NodeTable} changes it. */
export interface Node extends PushNodeState {
  incarnation: number;
  since: SteadyMs;
  /** Round trip of the last direct answer to a probe. */
  rttMs?: number;
}

/** The protocol version from which a member supports each feature. */
export const understands = { tcpPing: 3, nack: 4, checksum: 5 } as const;

export function isGone(node: Node): boolean {
  return node.state === "dead" || node.state === "left";
}

export function canDo(node: Node, feature: keyof typeof understands): boolean {
  return (node.vsn[1] ?? 0) >= understands[feature];
}

export function endpointOf(node: Node): Endpoint {
  return { address: node.addr, port: node.port };
}

/** All members in random order, which is the order of probing: each is probed once in a round. */
export class NodeTable {
  readonly #byName = new Map<string, Node>();
  #order: Node[] = [];
  #at = 0;

  constructor(private readonly random: () => number) {}

  get size(): number {
    return this.#order.length;
  }

  get(name: string): Node | undefined {
    return this.#byName.get(name);
  }

  [Symbol.iterator](): Iterator<Node> {
    return this.#order[Symbol.iterator]();
  }

  /** Inserted at a random position, so that a new member waits for its first probe as long as any other. */
  add(node: Node): void {
    const place = this.#below(this.#order.length);
    this.#byName.set(node.name, node);
    this.#order.push(node);
    this.#swap(place, this.#order.length - 1);
  }

  /**
   * The next member to probe. After a round, members dead for longer than `forgetMs` are removed and the rest is
   * shuffled.
   */
  next(isCandidate: (node: Node) => boolean, now: SteadyMs, forgetMs: number): Node | undefined {
    for (let looked = 0; looked <= this.#order.length; looked++) {
      if (this.#at >= this.#order.length) {
        this.#forget(now, forgetMs);
        this.#shuffle();
        this.#at = 0;
      }
      const node = this.#order[this.#at++];
      if (node && isCandidate(node)) return node;
    }
    return undefined;
  }

  /**
   * Up to `count` different random members. Like memberlist, it tries three times the number of members, which finds
   * nearly all in a small ring.
   */
  pick(count: number, isCandidate: (node: Node) => boolean): Node[] {
    const picked = new Set<Node>();
    for (let tries = 0; tries < 3 * this.#order.length && picked.size < count; tries++) {
      const node = this.#order[this.#below(this.#order.length)];
      if (node && isCandidate(node)) picked.add(node);
    }
    return [...picked];
  }

  #forget(now: SteadyMs, forgetMs: number): void {
    const isOver = (node: Node) => isGone(node) && now - node.since > forgetMs;
    for (const node of this.#order) if (isOver(node)) this.#byName.delete(node.name);
    this.#order = this.#order.filter((node) => !isOver(node));
  }

  /** Fisher-Yates shuffle. */
  #shuffle(): void {
    for (let at = this.#order.length - 1; at > 0; at--) this.#swap(at, this.#below(at + 1));
  }

  #swap(a: number, b: number): void {
    const order = this.#order;
    [order[a], order[b]] = [order[b] as Node, order[a] as Node];
  }

  #below(limit: number): number {
    return limit === 0 ? 0 : Math.floor(this.random() * limit);
  }
}
