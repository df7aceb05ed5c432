import { matchesAnySelector } from "./selector.ts";
import type { BgpAdvertisement, Config } from "./types.ts";

type Labels = Readonly<Record<string, string>>;

/** The BGPAdvertisements of a pool; with labels, only those that select such a node. */
export function bgpAdvertisementsOf(config: Config, pool: string, node?: Labels): BgpAdvertisement[] {
  return config.bgpAdvertisements.filter(
    ({ pools, nodeSelectors }) => pools.has(pool) && (!node || matchesAnySelector(nodeSelectors, node)),
  );
}

export function isSentTo(advertisements: readonly BgpAdvertisement[], peer: string): boolean {
  return advertisements.some(({ peers }) => peers.length === 0 || peers.includes(peer));
}

/** The names of the BGPPeers that are sent routes of the pool. */
export function peersOfPool(config: Config, pool: string): string[] {
  const advertisements = bgpAdvertisementsOf(config, pool);
  return config.peers.map(({ name }) => name).filter((name) => isSentTo(advertisements, name));
}
