import {
  type AddressRange,
  formatAddress,
  formatPrefix,
  formatRange,
  rangeToPrefixes,
} from "#core/net/mod.ts";
import { reason } from "#core/reason/mod.ts";
import type { Report } from "./field_reader.ts";
import { reject } from "./field_reader.ts";
import { selectsPool } from "./parse_advertisement.ts";
import { rangeInPrefix } from "./pool_prefix.ts";
import { RangeClaims } from "./range_claims.ts";
import { isSentTo } from "./return_peers.ts";
import { type Disagreement, disagreement } from "./route_settings.ts";
import { matchesAnySelector } from "./selector.ts";
import type { BgpAdvertisement, BgpPeer, LabelSelector, NodeLabels, Pool } from "./types.ts";

/**
 * The objects accepted so far; checks whether another one conflicts with them. Each check names the accepted object.
 * Its cost depends on the number of objects that share a pool, a peer or an address with the new one.
 */
export class ObjectsInForce {
  readonly #nodes: readonly NodeLabels[] | undefined;
  readonly #claims = new RangeClaims();
  /** By the interface that pools take their prefix from: their host parts end up in the same prefix. */
  readonly #hostParts = new Map<string, RangeClaims>();
  readonly #pools = new Map<string, Pool>();
  /** BGPAdvertisements by the pools that they name. */
  readonly #adsByPoolName = new Map<string, BgpAdvertisement[]>();
  /** Advertisements that select pools by labels, or all pools. */
  readonly #selectingAds: BgpAdvertisement[] = [];
  readonly #peersByTarget = new Map<string, BgpPeer[]>();
  /** Peers whose BFDProfile has echoMode. */
  readonly #echoPeers: BgpPeer[] = [];

  /** `nodes` as in ConfigResources. */
  constructor(nodes: readonly NodeLabels[] | undefined) {
    this.#nodes = nodes;
  }

  addPool(pool: Pool): void {
    this.#pools.set(pool.name, pool);
    this.#claims.add(pool);
    if (!pool.prefix) return;
    const hostPart = (range: AddressRange) => (isIpv6(range) ? rangeInPrefix(range, undefined) : undefined);
    this.#hostParts.getOrInsert(pool.prefix.interface, new RangeClaims(hostPart)).add(pool);
  }

  checkPool(pool: Pool, report: Report): void {
    this.#claims.check(pool, report);
    if (pool.prefix) this.#hostParts.get(pool.prefix.interface)?.checkAgainstOthers(pool, report);
    const ads = this.#adsOf(pool);
    for (const ad of ads) {
      for (const { index, field, length, prefix } of tooShort(ad, pool)) {
        const params = { ad: ad.name, field, length, prefix, pool: pool.name };
        reject(report, `spec.addresses[${index}]`, "rule.pool-aggregate-too-wide", params);
      }
    }
    this.#checkPoolEcho(pool, ads, report);
    const areEqual = ads.every((ad) => !disagreement(ad, ads[0] ?? ad));
    const clash = !areEqual && firstClash(ads, (a, b) => this.#disagree(a, b) && !lengthsDiffer(a, b, pool));
    if (!clash) return;
    const [a, b] = clash;
    const { setting, ours, theirs } = disagreement(a, b) as Disagreement;
    if (setting !== "localPref") {
      const params = { first: a.name, second: b.name, pool: pool.name, setting, ours, theirs };
      report("metadata", "pool.steering-conflict", reason("rule.advertisement-steering-conflict", params));
      return;
    }
    reject(report, "metadata", "rule.pool-local-pref-conflict", {
      first: a.name,
      second: b.name,
      firstLocalPref: ours,
      secondLocalPref: theirs,
    });
  }

  #checkPoolEcho(pool: Pool, ads: readonly BgpAdvertisement[], report: Report): void {
    const index = pool.ranges.findIndex(isIpv6);
    if (index < 0) return;
    for (const ad of ads) {
      const peer = this.#echoPeers.find((each) => isSentTo([ad], each.name));
      if (!peer) continue;
      const why = reason("rule.pool-echo", { ad: ad.name, ...echoOf(peer) });
      report(`spec.addresses[${index}]`, "pool.echo-ipv6", why);
      return;
    }
  }

  addAdvertisement(ad: BgpAdvertisement): void {
    for (const name of ad.ipAddressPools ?? []) this.#adsByPoolName.getOrInsert(name, []).push(ad);
    if (ad.ipAddressPoolSelectors || !ad.ipAddressPools) this.#selectingAds.push(ad);
  }

  checkAdvertisement(ad: BgpAdvertisement, report: Report): void {
    const pools = this.#poolsOf(ad);
    for (const pool of pools) {
      for (const { field, length, prefix, shortest, longest } of tooShort(ad, pool)) {
        const params = { length, prefix, pool: pool.name, shortest, longest };
        reject(report, `spec.${field}`, "rule.advertisement-aggregation-too-short", params);
      }
    }
    this.#checkRouteSettings(ad, pools, report);
    const pool = this.#echoPeers.length > 0 ? pools.find(({ ranges }) => ranges.some(isIpv6)) : undefined;
    const peer = pool && this.#echoPeers.find((each) => isSentTo([ad], each.name));
    if (!pool || !peer) return;
    const why = reason("rule.advertisement-echo", { pool: pool.name, ...echoOf(peer) });
    report("spec.peers", "advertisement.echo-ipv6", why);
  }

  /** Two advertisements that would send one prefix to one peer from one node must agree on its attributes. */
  #checkRouteSettings(ad: BgpAdvertisement, pools: readonly Pool[], report: Report): void {
    // With serviceSelectors the Service decides whether both apply; that is checked when routes are made.
    if (ad.serviceSelectors.length > 0) return;
    const naming = pools.flatMap(({ name }) => this.#adsByPoolName.get(name) ?? []);
    for (const other of new Set(
      [...this.#selectingAds, ...naming].filter((each) => this.#disagree(ad, each)),
    )) {
      const pool = pools.find((each) => selectsPool(other, each) && !lengthsDiffer(ad, other, each));
      if (!pool) continue;
      const { setting, path, ours, theirs } = disagreement(ad, other) as Disagreement;
      if (setting !== "localPref") {
        const params = { first: ad.name, second: other.name, pool: pool.name, setting, ours, theirs };
        reject(report, path, "rule.advertisement-steering-conflict", params);
        return;
      }
      reject(report, path, "rule.advertisement-local-pref-conflict", {
        localPref: ours,
        otherLocalPref: theirs,
        otherAdvertisement: other.name,
        pool: pool.name,
      });
      return;
    }
  }

  #disagree(a: BgpAdvertisement, b: BgpAdvertisement): boolean {
    return (
      disagreement(a, b) !== undefined &&
      a.serviceSelectors.length === 0 &&
      b.serviceSelectors.length === 0 &&
      (a.peers.length === 0 || b.peers.length === 0 || a.peers.some((peer) => b.peers.includes(peer))) &&
      this.#shareNodes(a.nodeSelectors, b.nodeSelectors)
    );
  }

  addPeer(peer: BgpPeer, hasEcho: boolean): void {
    this.#peersByTarget.getOrInsert(targetOf(peer), []).push(peer);
    if (hasEcho) this.#echoPeers.push(peer);
  }

  checkPeer(peer: BgpPeer, hasEcho: boolean, report: Report): void {
    const target = targetOf(peer);
    // Two sessions from one node to the same address and port collide (RFC 4271 §6.8), and the router keeps one of
    // them.
    const other = this.#peersByTarget
      .get(target)
      ?.find((each) => this.#shareNodes(peer.nodeSelectors, each.nodeSelectors));
    if (other) {
      const path = peer.peerAddress ? "spec.peerAddress" : "spec.interface";
      reject(report, path, "rule.peer-same-target", { target, other: other.name });
    }
    if (hasEcho) this.checkEcho(peer, "spec.bfdProfile", report);
  }

  /** MetalLB's rule: no IPv6 pool is announced to a peer whose BFD profile uses echo packets. */
  checkEcho(peer: BgpPeer, path: string, report: Report): void {
    for (const pool of this.#pools.values()) {
      if (!pool.ranges.some(isIpv6)) continue;
      const ad = this.#adsOf(pool).find((each) => isSentTo([each], peer.name));
      if (!ad) continue;
      const why = reason("rule.peer-echo", { ad: ad.name, pool: pool.name, ...echoOf(peer) });
      report(path, "peer.echo-ipv6", why);
      return;
    }
  }

  #adsOf(pool: Pool): BgpAdvertisement[] {
    const ads = [...(this.#adsByPoolName.get(pool.name) ?? []), ...this.#selectingAds];
    return ads.filter((ad) => selectsPool(ad, pool));
  }

  #poolsOf(ad: BgpAdvertisement): Pool[] {
    if (ad.ipAddressPools && !ad.ipAddressPoolSelectors) {
      return ad.ipAddressPools.flatMap((name) => this.#pools.get(name) ?? []);
    }
    return [...this.#pools.values()].filter((pool) => selectsPool(ad, pool));
  }

  /**
   * If the nodes are not known, only selectors that certainly overlap count: an empty list, or a selector that both
   * have.
   */
  #shareNodes(a: readonly LabelSelector[], b: readonly LabelSelector[]): boolean {
    if (this.#nodes) {
      return this.#nodes.some(({ labels }) => matchesAnySelector(a, labels) && matchesAnySelector(b, labels));
    }
    if (a.length === 0 || b.length === 0) return true;
    const texts = new Set(a.map((selector) => JSON.stringify(selector)));
    return b.some((selector) => texts.has(JSON.stringify(selector)));
  }
}

interface TooShort {
  readonly index: number;
  readonly field: "aggregationLength" | "aggregationLengthV6";
  readonly length: number;
  /** The largest part of the range that is too small for the aggregate. */
  readonly prefix: string;
  readonly shortest: number;
  readonly longest: number;
}

/** An aggregate shorter than the pool's own prefixes would announce addresses outside the pool. */
function tooShort(ad: BgpAdvertisement, pool: Pool): TooShort[] {
  if (ad.aggregationLength === 32 && ad.aggregationLengthV6 === 128) return [];
  if (pool.dhcp && ad.aggregationLength < 32) {
    const length = ad.aggregationLength;
    return [{ index: 0, field: "aggregationLength", length, prefix: "DHCP /32", shortest: 32, longest: 32 }];
  }
  return pool.ranges.flatMap((range, index) => {
    const [field, longest] = isIpv6(range)
      ? (["aggregationLengthV6", 128] as const)
      : (["aggregationLength", 32] as const);
    if (ad[field] === longest) return [];
    const shortest = rangeToPrefixes(range).reduce((a, b) => (b.length < a.length ? b : a));
    if (ad[field] >= shortest.length) return [];
    const whole = formatRange(range);
    const part = formatPrefix(shortest);
    const prefix = whole === part ? whole : `${part}, the largest part of ${whole},`;
    return [{ index, field, length: ad[field], prefix, shortest: shortest.length, longest }];
  });
}

/** Prefixes of different lengths are different routes; in a dual-stack pool both lengths must differ. */
function lengthsDiffer(a: BgpAdvertisement, b: BgpAdvertisement, { ranges, dhcp }: Pool): boolean {
  const differs4 = a.aggregationLength !== b.aggregationLength;
  const differs6 = a.aggregationLengthV6 !== b.aggregationLengthV6;
  return (differs4 || (!dhcp && ranges.every(isIpv6))) && (differs6 || !ranges.some(isIpv6));
}

function firstClash<T>(all: readonly T[], clash: (a: T, b: T) => boolean): [T, T] | undefined {
  for (const [at, a] of all.entries()) {
    const b = all.find((other, next) => next > at && clash(a, other));
    if (b) return [a, b];
  }
  return undefined;
}

function isIpv6({ first }: AddressRange): boolean {
  return first.family === "ipv6";
}

function targetOf(peer: BgpPeer): string {
  const zone = peer.interface === undefined ? "" : `%${peer.interface}`;
  const place = peer.peerAddress ? formatAddress(peer.peerAddress) + zone : `interface ${peer.interface}`;
  return `${place} port ${peer.peerPort}${peer.vrf === undefined ? "" : ` in VRF ${peer.vrf}`}`;
}

function echoOf({ name, bfdProfile = "" }: BgpPeer): { peer: string; profile: string } {
  return { peer: name, profile: bfdProfile };
}
