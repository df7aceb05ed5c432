import type { NodeFacts } from "#core/cluster/mod.ts";
import type { Config } from "#core/config/mod.ts";
import type { DhcpReport } from "#core/ipam/mod.ts";
import { electDhcpNode } from "#core/l2/election/mod.ts";
import { type DhcpParts, PoolClients } from "./pool_clients.ts";

/** Starts and ends the clients of each pool, as pools and nodes come and go. */
export class DhcpPools {
  readonly #parts: DhcpParts;
  readonly #pools = new Map<string, PoolClients>();

  constructor(parts: DhcpParts) {
    this.#parts = parts;
  }

  follow({ pools, l2Advertisements }: Config, nodes: readonly NodeFacts[]): void {
    const ended = new Map(this.#pools);
    for (const pool of pools) {
      if (!pool.dhcp || electDhcpNode(pool, l2Advertisements, nodes) !== this.#parts.node) continue;
      const clients = this.#pools.get(pool.name) ?? new PoolClients(this.#parts);
      this.#pools.set(pool.name, clients);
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

  /** Releases nothing: another speaker goes on with the leases. */
  stop(): void {
    for (const clients of this.#pools.values()) clients.stop();
  }
}
