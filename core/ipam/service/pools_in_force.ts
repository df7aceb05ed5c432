/**
 * The pools for the allocator: the declared ones, and absent ones whose Services keep their addresses.
 *
 * A pool is "missing" if only the annotations of Services name it, because it was deleted before the process started. As
 * long as there is no pool at all, its Services keep their addresses: an upgrade may have deleted the pools, and they have
 * yet to be restored. Once there are pools again, they keep them for `restoreMs` more.
 */

import { isUnresolved, type Pool } from "#core/config/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Allocator } from "../allocator.ts";
import type { PoolChange } from "../types.ts";
import { onRemovalAnnotation, poolAnnotation } from "./service_key.ts";
import type { ServiceView } from "./types.ts";

export class PoolsInForce {
  readonly #allocator: Allocator;
  readonly #restoreMs: number;
  #declared: readonly Pool[] = [];
  #held: ReadonlySet<string> = new Set();
  #lost: ReadonlySet<string> = new Set();
  /** The names of the declared, held and lost pools. */
  #present: ReadonlySet<string> = new Set();
  /** Until when each missing pool is waited for; Infinity while there is no pool at all. */
  readonly #missing = new Map<string, number>();

  constructor(allocator: Allocator, restoreMs: number) {
    this.#allocator = allocator;
    this.#restoreMs = restoreMs;
  }

  get declared(): readonly Pool[] {
    return this.#declared;
  }

  /** True if there is no pool, and Services keep the addresses of lost pools. */
  get isHolding(): boolean {
    const isEmpty = this.#declared.length === 0 && this.#held.difference(this.#lost).size === 0;
    return isEmpty && this.#lost.size + this.#missing.size > 0;
  }

  set(pools: readonly Pool[], held: ReadonlySet<string>, lost: ReadonlySet<string>, now: SteadyMs): void {
    this.#declared = pools;
    this.#held = held.union(lost);
    this.#lost = lost;
    this.#present = new Set([...pools.map(({ name }) => name), ...this.#held]);
    for (const [name, deadline] of this.#missing) {
      if (this.#present.has(name)) this.#missing.delete(name);
      else if (deadline === Number.POSITIVE_INFINITY) this.#missing.set(name, this.#deadline(now));
    }
    this.tick(now);
  }

  apply(): PoolChange {
    // `kubectl replace` removes a pool's stored prefix and leases, until the controller has written them again.
    const unresolved = this.#declared.filter(isUnresolved).map(({ name }) => name);
    return this.#allocator.setPools(
      this.#declared,
      new Set([...this.#held, ...this.#missing.keys(), ...unresolved]),
    );
  }

  /** Reads what the annotations of a new Service say about a deleted pool. Returns true if `apply` must run again. */
  learnFrom({ type, ingress, annotations }: ServiceView, now: SteadyMs): boolean {
    const pool = annotations[poolAnnotation];
    if (pool === undefined || type !== "LoadBalancer" || ingress.length === 0) return false;
    if (annotations[onRemovalAnnotation] === "keep") {
      this.#allocator.keepRemoved(pool);
      return false;
    }
    if (this.#present.has(pool) || this.#missing.has(pool)) return false;
    this.#missing.set(pool, this.#deadline(now));
    this.tick(now);
    return this.#missing.has(pool);
  }

  /** Gives up missing pools whose time is over. Returns true if `apply` must run again. */
  tick(now: SteadyMs): boolean {
    const before = this.#missing.size;
    for (const [name, deadline] of this.#missing) if (deadline <= now) this.#missing.delete(name);
    return this.#missing.size < before;
  }

  nextDeadline(): SteadyMs {
    return Math.min(...this.#missing.values());
  }

  #deadline(now: SteadyMs): SteadyMs {
    return this.#present.size === 0 ? Number.POSITIVE_INFINITY : now + this.#restoreMs;
  }
}
