/** Runs the DHCP clients of pools with `metallb.io/dhcp`, on the node that is elected for the pool. */
import type { Pool } from "#core/config/mod.ts";
import type { DhcpReport } from "#core/ipam/mod.ts";
import { type DhcpOptions, PoolClients } from "./pool_clients.ts";

/** Starts and ends the clients of each pool, as pools and nodes come and go. */
export class DhcpPools {
  readonly #pools = new Map<string, PoolClients>();

  constructor(private readonly options: DhcpOptions) {}

  /** Runs the clients of the pools in `own`. The leases of a pool that is no longer among `pools` are released. */
  set(own: readonly Pool[], pools: readonly Pool[]): void {
    const ended = new Map(this.#pools);
    for (const pool of own) {
      if (!pool.dhcp) continue;
      const clients = this.#pools.getOrInsertComputed(pool.name, () => new PoolClients(this.options));
      ended.delete(pool.name);
      clients.set(pool.dhcp.interface, pool.dhcp.clients);
    }
    for (const [name, clients] of ended) {
      const isTakenOver = pools.some((pool) => pool.name === name && pool.dhcp);
      if (!isTakenOver) clients.releaseAll();
      clients.stop();
      this.#pools.delete(name);
    }
  }

  reports(): DhcpReport[] {
    return [...this.#pools.values()].flatMap((clients) => clients.reports);
  }

  /** Stops the clients without releasing their DHCP leases, because another speaker continues to renew them. */
  stop(): void {
    for (const clients of this.#pools.values()) clients.stop();
  }
}
