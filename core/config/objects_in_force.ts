import { type AddressRange, formatAddress } from "#core/net/mod.ts";
import { selectsPool } from "./parse_advertisement.ts";
import { rangeInPrefix } from "./pool_prefix.ts";
import { RangeClaims } from "./range_claims.ts";
import { matchesAnySelector } from "./selector.ts";
import type { BgpAdvertisement, BgpPeer, LabelSelector, NodeLabels, Pool } from "./types.ts";

/** The objects accepted so far, indexed so that conflicts.ts visits only those that share a pool, a peer or an address. */
export class ObjectsInForce {
  readonly pools = new Map<string, Pool>();
  readonly claims = new RangeClaims();
  /** By the interface that pools take their prefix from: their host parts end up in the same prefix. */
  readonly hostParts = new Map<string, RangeClaims>();
  readonly peersByTarget = new Map<string, BgpPeer[]>();
  /** Peers whose BFDProfile has echoMode. */
  readonly echoPeers: BgpPeer[] = [];
  /** BGPAdvertisements by the pools that they name. */
  readonly #adsByPoolName = new Map<string, BgpAdvertisement[]>();
  /** Advertisements that select pools by labels, or all pools. */
  readonly #selectingAds: BgpAdvertisement[] = [];

  constructor(private readonly nodes: readonly NodeLabels[] | undefined) {}

  addPool(pool: Pool): void {
    this.pools.set(pool.name, pool);
    this.claims.add(pool);
    if (!pool.prefix) return;
    const hostPart = (range: AddressRange) => (isIpv6(range) ? rangeInPrefix(range, undefined) : undefined);
    this.hostParts.getOrInsert(pool.prefix.interface, new RangeClaims(hostPart)).add(pool);
  }

  addAdvertisement(ad: BgpAdvertisement): void {
    for (const name of ad.ipAddressPools ?? []) this.#adsByPoolName.getOrInsert(name, []).push(ad);
    if (ad.ipAddressPoolSelectors || !ad.ipAddressPools) this.#selectingAds.push(ad);
  }

  addPeer(peer: BgpPeer, hasEcho: boolean): void {
    this.peersByTarget.getOrInsert(targetOf(peer), []).push(peer);
    if (hasEcho) this.echoPeers.push(peer);
  }

  adsOf(pool: Pool): BgpAdvertisement[] {
    const ads = [...(this.#adsByPoolName.get(pool.name) ?? []), ...this.#selectingAds];
    return ads.filter((ad) => selectsPool(ad, pool));
  }

  /** Returns the advertisements that may select one of these pools. */
  adsNear(pools: readonly Pool[]): Set<BgpAdvertisement> {
    const naming = pools.flatMap(({ name }) => this.#adsByPoolName.get(name) ?? []);
    return new Set([...this.#selectingAds, ...naming]);
  }

  poolsOf(ad: BgpAdvertisement): Pool[] {
    if (ad.ipAddressPools && !ad.ipAddressPoolSelectors) {
      return ad.ipAddressPools.flatMap((name) => this.pools.get(name) ?? []);
    }
    return [...this.pools.values()].filter((pool) => selectsPool(ad, pool));
  }

  /** If the nodes are unknown, only selectors that certainly overlap count: an empty list, or one that both have. */
  shareNodes(a: readonly LabelSelector[], b: readonly LabelSelector[]): boolean {
    if (this.nodes) {
      return this.nodes.some(({ labels }) => matchesAnySelector(a, labels) && matchesAnySelector(b, labels));
    }
    if (a.length === 0 || b.length === 0) return true;
    const texts = new Set(a.map((selector) => JSON.stringify(selector)));
    return b.some((selector) => texts.has(JSON.stringify(selector)));
  }
}

export function isIpv6({ first }: AddressRange): boolean {
  return first.family === "ipv6";
}

export function targetOf(peer: BgpPeer): string {
  const zone = peer.interface === undefined ? "" : `%${peer.interface}`;
  const place = peer.peerAddress ? formatAddress(peer.peerAddress) + zone : `interface ${peer.interface}`;
  return `${place} port ${peer.peerPort}${peer.vrf === undefined ? "" : ` in VRF ${peer.vrf}`}`;
}
