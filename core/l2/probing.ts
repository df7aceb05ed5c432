import type { SteadyMs } from "#core/time/mod.ts";

/* How an address is probed for before it is used (docs/decisions/007): 300 ms from the first probe to the announcement. */

/** RFC 5227's PROBE_NUM, and RFC 4862's DupAddrDetectTransmits. */
const probes = 3;
/** The number of probes after `promptRetries` conflicts. A few lost frames must not look as if the other host were gone. */
const probesContested = 10;
/** Time between two probes, and from the last one to the announcement. */
const intervalMs = 100;
/**
 * Wait after each of the first conflicts, randomly shortened by up to a half. At a cold start, speakers that do not
 * know each other yet probe for the same address: the elected one announces soon after the others gave up.
 */
const retryMinMs = 600;
/** After this many conflicts, each further one doubles the wait. */
const promptRetries = 7;
/** RFC 5227's MAX_CONFLICTS: from then on the wait is `retryMaxMs`. */
const conflictsMax = 10;
/** RFC 5227's RATE_LIMIT_INTERVAL. */
const retryMaxMs = 60_000;
/**
 * An admin who moves an address here from another cluster releases it soon, and clients then wait for the next probe. So for this
 * long after the first conflict, an address may probe before `retryMaxMs` is over. An older conflict is probably a mistake, and
 * frequent probes would take the address from its owner at every short restart.
 */
const watchedForMs = 30 * 60_000;
/**
 * Time between two such early probes of all addresses together, randomly shortened by up to a half. `probesContested` probes
 * take up to 1.5 s within the interface's budget (arp_budget.ts), so an address is announced within 4 s of its release.
 */
const turnMs = 2_500;

interface Entry {
  sent: number;
  conflicts: number;
  firstConflictAt?: SteadyMs;
  dueAt: SteadyMs;
}

export interface ProbesDue<Address> {
  /** To probe for now. */
  probe: Address[];
  /** No other host uses these addresses: they can be announced. */
  passed: Address[];
}

/**
 * Schedules probes, and finds the addresses that no other host uses (RFC 5227 §2.1.1, RFC 4862 §5.4). After a conflict
 * it probes again, with growing waits, until the other host has given up the address.
 *
 * Waits between probes are equally long, so queues in insertion order are also ordered by time. Waits after conflicts
 * differ, and are few.
 */
export class Probing<Address> {
  readonly #fresh = new Map<Address, Entry>();
  readonly #waiting = new Map<Address, Entry>();
  readonly #conflicted = new Map<Address, Entry>();
  readonly #held = new Set<Address>();
  #nextDeadline: SteadyMs = Infinity;
  /** The latest early probe that has been scheduled. */
  #lastTurnAt: SteadyMs = -Infinity;

  get size(): number {
    return this.#fresh.size + this.#waiting.size + this.#conflicted.size + this.#held.size;
  }

  has(address: Address): boolean {
    return (
      this.#fresh.has(address) ||
      this.#waiting.has(address) ||
      this.#conflicted.has(address) ||
      this.#held.has(address)
    );
  }

  /** No interface can send the probe, or the address is left to another speaker: wait for the next {@link start}. */
  hold(address: Address): void {
    this.stop(address);
    this.#held.add(address);
  }

  isHeld(address: Address): boolean {
    return this.#held.has(address);
  }

  start(address: Address, now: SteadyMs): void {
    this.#remove(address);
    this.#fresh.set(address, { sent: 0, conflicts: 0, dueAt: now });
    this.#nextDeadline = this.#earliest();
  }

  stop(address: Address): void {
    if (this.#remove(address)) this.#nextDeadline = this.#earliest();
  }

  /**
   * Another host uses the address, or probes for it too. Returns the number of conflicts in a row. `random` in [0, 1)
   * keeps two probing hosts from colliding again.
   */
  conflict(address: Address, now: SteadyMs, random: number): number {
    const entry = this.#fresh.get(address) ?? this.#waiting.get(address);
    if (!entry) return this.#conflicted.get(address)?.conflicts ?? 0;
    this.#remove(address);
    const conflicts = entry.conflicts + 1;
    const { firstConflictAt = now } = entry;
    const jitter = 1 - random / 2;
    let dueAt = now + this.#waitMs(conflicts) * jitter;
    const turnAt = Math.max(now, this.#lastTurnAt) + turnMs * jitter;
    if (conflicts > conflictsMax && now < firstConflictAt + watchedForMs && turnAt < dueAt) {
      dueAt = turnAt;
      this.#lastTurnAt = turnAt;
    }
    this.#conflicted.set(address, { sent: 0, conflicts, firstConflictAt, dueAt });
    this.#nextDeadline = this.#earliest();
    return conflicts;
  }

  /** Whether the probe that is due now only repeats one for an address that no host has been seen to use. */
  isSpare(address: Address): boolean {
    const entry = this.#waiting.get(address);
    return entry !== undefined && entry.conflicts === 0 && entry.sent > 1;
  }

  /** Whether the probe that is due now is the first after a conflict. The other host will probably answer it. */
  isRetry(address: Address): boolean {
    const entry = this.#waiting.get(address);
    return entry !== undefined && entry.conflicts > 0 && entry.sent === 1;
  }

  /** The probe that is due now cannot be sent. It is due again after the usual interval. */
  postpone(address: Address): void {
    const entry = this.#waiting.get(address);
    if (entry) entry.sent--;
  }

  /** The last probe may not have reached the network. If another host answered before, its silence proves nothing. */
  unheard(address: Address, now: SteadyMs, random: number): void {
    if (this.#waiting.get(address)?.conflicts) this.conflict(address, now, random);
  }

  /**
   * A speaker has started or stopped. It may be the host that answered, such as one of MetalLB that did not hear this one. Then
   * nobody would answer until the next probe, for up to a minute.
   */
  retry(now: SteadyMs): void {
    for (const entry of this.#conflicted.values()) entry.dueAt = Math.min(entry.dueAt, now + retryMinMs);
    this.#lastTurnAt = now;
    this.#nextDeadline = this.#earliest();
  }

  /** Infinity when no probe is due. */
  nextDeadline(): SteadyMs {
    return this.#nextDeadline;
  }

  /** Takes at most `max` due addresses. */
  takeDue(now: SteadyMs, max: number): ProbesDue<Address> {
    const due: ProbesDue<Address> = { probe: [], passed: [] };
    for (const [address, entry] of this.#conflicted) {
      if (entry.dueAt > now) continue;
      this.#conflicted.delete(address);
      this.#fresh.set(address, entry);
    }
    let count = 0;
    for (const queue of [this.#fresh, this.#waiting]) {
      for (const [address, entry] of queue) {
        if (entry.dueAt > now || count++ >= max) break;
        queue.delete(address);
        if (entry.sent === this.#probesFor(entry)) due.passed.push(address);
        else {
          due.probe.push(address);
          this.#waiting.set(address, {
            ...entry,
            sent: entry.sent + 1,
            dueAt: now + intervalMs,
          });
        }
      }
    }
    this.#nextDeadline = this.#earliest();
    return due;
  }

  #probesFor({ conflicts }: Entry): number {
    return conflicts > promptRetries ? probesContested : probes;
  }

  #waitMs(conflicts: number): number {
    if (conflicts > conflictsMax) return retryMaxMs;
    return Math.min(retryMinMs * 2 ** Math.max(0, conflicts - promptRetries), retryMaxMs);
  }

  #remove(address: Address): boolean {
    return (
      this.#fresh.delete(address) ||
      this.#waiting.delete(address) ||
      this.#conflicted.delete(address) ||
      this.#held.delete(address)
    );
  }

  #earliest(): number {
    const [fresh] = this.#fresh.values();
    const [waiting] = this.#waiting.values();
    let earliest = Math.min(fresh?.dueAt ?? Infinity, waiting?.dueAt ?? Infinity);
    for (const { dueAt } of this.#conflicted.values()) earliest = Math.min(earliest, dueAt);
    return earliest;
  }
}
