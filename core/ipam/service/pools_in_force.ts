import { isUnresolved, type Pool } from "#core/config/mod.ts";
import type { Allocator } from "../allocator.ts";
import type { PoolChange } from "../types.ts";
import { MissingPools } from "./missing_pools.ts";
import { onRemovalAnnotation, poolAnnotation } from "./service_key.ts";
import type { ServiceView } from "./types.ts";

/** The pools for the allocator: declared ones, and missing ones whose Services keep their addresses. */
export class PoolsInForce {
  readonly #allocator: Allocator;
  readonly #missing: MissingPools;
  #declared: readonly Pool[] = [];
  #held: ReadonlySet<string> = new Set();
  #lost: ReadonlySet<string> = new Set();

  constructor(allocator: Allocator, restoreMs: number) {
    this.#allocator = allocator;
    this.#missing = new MissingPools(restoreMs);
  }

  get declared(): readonly Pool[] {
    return this.#declared;
  }

  /** True if there is no pool, and Services keep the addresses of lost pools. */
  get isHolding(): boolean {
    const isEmpty = this.#declared.length === 0 && this.#held.difference(this.#lost).size === 0;
    return isEmpty && this.#lost.size + this.#missing.names.size > 0;
  }

  set(pools: readonly Pool[], held: ReadonlySet<string>, lost: ReadonlySet<string>, now: number): void {
    this.#declared = pools;
    this.#held = held.union(lost);
    this.#lost = lost;
    this.#missing.update(new Set([...pools.map(({ name }) => name), ...this.#held]), now);
  }

  apply(): PoolChange {
    // `kubectl replace` removes a pool's stored prefix and leases, until the controller has written them again.
    const unresolved = new Set(this.#declared.filter(isUnresolved).map(({ name }) => name));
    return this.#allocator.setPools(this.#declared, this.#held.union(this.#missing.names).union(unresolved));
  }

  /** Reads the annotations of a new Service about a deleted pool. Returns true if `apply` must run again. */
  meet({ type, ingress, annotations }: ServiceView, now: number): boolean {
    const pool = annotations[poolAnnotation];
    if (pool === undefined || type !== "LoadBalancer" || ingress.length === 0) return false;
    if (annotations[onRemovalAnnotation] !== "keep") return this.#missing.sees(pool, now);
    this.#allocator.keepRemoved(pool);
    return false;
  }

  expire(now: number): boolean {
    return this.#missing.expire(now);
  }

  nextDeadline(): number | undefined {
    return this.#missing.nextDeadline();
  }
}
