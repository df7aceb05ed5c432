import type { SteadyMs } from "#core/time/mod.ts";

/** MetalLB tries once a minute. Here the first tries come sooner; the pauses grow to a minute. */
const firstWaitMs = 5000;
const longestWaitMs = 60_000;
/** The limit of joins at a time. One member lists all others, so more would only add load. */
const atATimeMax = 3;
/** A new speaker joins by itself. With more speakers than this, the others give it time, and do not all call it at once. */
const promptMax = 8;

interface Seed {
  failures: number;
  nextAt: SteadyMs;
  isBeingTried: boolean;
}

/**
 * The seeds are the addresses of the other speakers, through which this one joins memberlist, the gossip protocol. This
 * class schedules the attempts to join each of them, with a randomized backoff.
 */
export class Seeds {
  #seeds = new Map<string, Seed>();

  constructor(private readonly random: () => number) {}

  /** Replaces the addresses. A new one is tried at once at the start, and in a small cluster. */
  set(addresses: Iterable<string>, now: SteadyMs): void {
    const waitMs = this.#seeds.size > promptMax ? firstWaitMs * (1 + this.random()) : 0;
    const fresh = (): Seed => ({ failures: 0, nextAt: now + waitMs, isBeingTried: false });
    this.#seeds = new Map([...addresses].map((address) => [address, this.#seeds.get(address) ?? fresh()]));
  }

  has(address: string): boolean {
    return this.#seeds.has(address);
  }

  /** Returns Infinity if there is nothing to try. */
  nextDeadline(isMember: (address: string) => boolean): SteadyMs {
    let deadline = Infinity;
    for (const [address, { isBeingTried, nextAt }] of this.#seeds)
      if (!isBeingTried && !isMember(address)) deadline = Math.min(deadline, nextAt);
    return this.#tried() >= atATimeMax ? Infinity : deadline;
  }

  /** Returns the addresses to try now. Call {@link tried} for each. */
  due(now: SteadyMs, isMember: (address: string) => boolean): string[] {
    const due = [...this.#seeds].filter(
      ([address, { isBeingTried, nextAt }]) => !isBeingTried && nextAt <= now && !isMember(address),
    );
    const chosen: string[] = [];
    while (due.length > 0 && this.#tried() < atATimeMax) {
      const [[address, seed] = ["", undefined]] = due.splice(Math.floor(this.random() * due.length), 1);
      if (!seed) break;
      seed.isBeingTried = true;
      chosen.push(address);
    }
    return chosen;
  }

  /** Ends an attempt. The next one comes after 5 to 10 s, then after 10 to 20 s, and so on up to 60 to 120 s. */
  tried(address: string, hasJoined: boolean, now: SteadyMs): void {
    const seed = this.#seeds.get(address);
    if (!seed) return;
    seed.isBeingTried = false;
    const waitMs = Math.min(longestWaitMs, firstWaitMs * 2 ** seed.failures);
    seed.failures = hasJoined ? 0 : seed.failures + 1;
    seed.nextAt = now + waitMs * (1 + this.random());
  }

  #tried(): number {
    return [...this.#seeds.values()].filter(({ isBeingTried }) => isBeingTried).length;
  }
}
