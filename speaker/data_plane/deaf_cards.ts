/*
 * Finds the cards that have received no frame at all since this node became isolated.
 *
 * Such a node declares the other speakers dead, and elects itself for their addresses. If its card still sends, an announcement would take the
 * clients away from a working node. The addresses therefore wait until the card receives again. Any frame is enough, because the other nodes and
 * the gateway may really have failed together, while clients in the subnet still need this node.
 */
import type { CardCounters } from "#core/load/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { cardCounters } from "#io/mod.ts";

const readEveryMs = 250;

export class DeafCards<Address> {
  /** The counters at the start of the isolation, of the cards that have received nothing since. Undefined while the node is not isolated. */
  #deaf: Map<string, CardCounters> | undefined;
  #readAt: SteadyMs = -Infinity;
  readonly #waiting = new Set<Address>();

  /** `resume` is called for each waiting address when a card receives again, or when the isolation ends. */
  constructor(private readonly resume: (address: Address, now: SteadyMs) => void) {}

  setIsolated(isIsolated: boolean, now: SteadyMs): void {
    this.#deaf = isIsolated ? (this.#deaf ?? cardCounters()) : undefined;
    if (!isIsolated) this.#resumeAll(now);
  }

  has(card: string): boolean {
    return this.#deaf?.has(card) ?? false;
  }

  wait(address: Address): void {
    this.#waiting.add(address);
  }

  forget(address: Address): void {
    this.#waiting.delete(address);
  }

  nextDeadline(): SteadyMs {
    return this.#deaf?.size ? this.#readAt + readEveryMs : Infinity;
  }

  tick(now: SteadyMs): void {
    if (!this.#deaf || now < this.nextDeadline()) return;
    this.#readAt = now;
    const countBefore = this.#deaf.size;
    const counters = cardCounters();
    for (const [card, { receivedBytes }] of this.#deaf)
      if (counters.get(card)?.receivedBytes !== receivedBytes) this.#deaf.delete(card);
    if (this.#deaf.size < countBefore) this.#resumeAll(now);
  }

  #resumeAll(now: SteadyMs): void {
    for (const address of this.#waiting) this.resume(address, now);
    this.#waiting.clear();
  }
}
