/*
 * The rules that objects can break only together. The object that comes last is rejected, and it can be of any kind that
 * the rule involves. A rule therefore has a method for each such kind, which words the conflict for that object.
 *
 *   disjointRanges         No address is in two pools.
 *   aggregatesWithinPools  An aggregate covers no address outside its pool.
 *   sameRouteSettings      Advertisements that send one prefix from one node to one peer agree on its attributes.
 *   noEchoForIpv6          No IPv6 pool is announced to a peer whose BFD profile uses echo packets, as in MetalLB.
 *   oneSessionPerTarget    A node has one session to an address and port. Two would collide (RFC 4271 §6.8).
 */
import { formatPrefix, formatRange, rangeToPrefixes } from "#core/net/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { type Report, reject } from "./field_reader.ts";
import { isIpv6, type ObjectsInForce, targetOf } from "./objects_in_force.ts";
import { selectsPool } from "./parse_advertisement.ts";
import { isSentTo } from "./return_peers.ts";
import { type Disagreement, disagreement } from "./route_settings.ts";
import type { BgpAdvertisement, BgpPeer, Pool } from "./types.ts";

export function checkPool(inForce: ObjectsInForce, pool: Pool, report: Report): void {
  for (const rule of [disjointRanges, aggregatesWithinPools, noEchoForIpv6, sameRouteSettings])
    rule.pool(inForce, pool, report);
}

export function checkAdvertisement(inForce: ObjectsInForce, ad: BgpAdvertisement, report: Report): void {
  const pools = inForce.poolsOf(ad);
  for (const rule of [aggregatesWithinPools, sameRouteSettings, noEchoForIpv6])
    rule.advertisement(inForce, ad, pools, report);
}

export function checkPeer(inForce: ObjectsInForce, peer: BgpPeer, hasEcho: boolean, report: Report): void {
  oneSessionPerTarget.peer(inForce, peer, report);
  if (hasEcho) noEchoForIpv6.peer(inForce, peer, "spec.bfdProfile", report);
}

const disjointRanges = {
  pool(inForce: ObjectsInForce, pool: Pool, report: Report): void {
    inForce.claims.check(pool, report);
    if (pool.prefix) inForce.hostParts.get(pool.prefix.interface)?.checkAgainstOthers(pool, report);
  },
};

const aggregatesWithinPools = {
  pool(inForce: ObjectsInForce, pool: Pool, report: Report): void {
    for (const ad of inForce.adsOf(pool))
      for (const { index, field, length, prefix } of tooShort(ad, pool)) {
        const params = { ad: ad.name, field, length, prefix, pool: pool.name };
        reject(report, `spec.addresses[${index}]`, "rule.pool-aggregate-too-wide", params);
      }
  },
  advertisement(_: ObjectsInForce, ad: BgpAdvertisement, pools: readonly Pool[], report: Report): void {
    for (const pool of pools)
      for (const { field, length, prefix, shortest, longest } of tooShort(ad, pool)) {
        const params = { length, prefix, pool: pool.name, shortest, longest };
        reject(report, `spec.${field}`, "rule.advertisement-aggregation-too-short", params);
      }
  },
};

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

const sameRouteSettings = {
  pool(inForce: ObjectsInForce, pool: Pool, report: Report): void {
    const ads = inForce.adsOf(pool);
    // Usually all agree, which saves the comparison of each pair.
    if (ads.every((ad) => !disagreement(ad, ads[0] ?? ad))) return;
    const clash = ads
      .values()
      .map((ad, at) => routeClash(ad, ads.slice(at + 1), [pool], inForce))
      .find(Boolean);
    if (!clash) return;
    const { path: _, ...params } = clash;
    const { first, second, ours: firstLocalPref, theirs: secondLocalPref } = clash;
    const localPrefs = { first, second, firstLocalPref, secondLocalPref };
    if (clash.setting === "localPref")
      reject(report, "metadata", "rule.pool-local-pref-conflict", localPrefs);
    else report("metadata", "pool.steering-conflict", reason("rule.advertisement-steering-conflict", params));
  },
  advertisement(inForce: ObjectsInForce, ad: BgpAdvertisement, pools: readonly Pool[], report: Report): void {
    const clash = routeClash(ad, inForce.adsNear(pools), pools, inForce);
    if (!clash) return;
    const { path, ...params } = clash;
    const { ours: localPref, theirs: otherLocalPref, second: otherAdvertisement, pool } = clash;
    const localPrefs = { localPref, otherLocalPref, otherAdvertisement, pool };
    if (clash.setting === "localPref")
      reject(report, path, "rule.advertisement-local-pref-conflict", localPrefs);
    else reject(report, path, "rule.advertisement-steering-conflict", params);
  },
};

/** Finds the first of `others` that would send a route of `ad`, from one of these pools, with another setting. */
function routeClash(
  ad: BgpAdvertisement,
  others: Iterable<BgpAdvertisement>,
  pools: readonly Pool[],
  inForce: ObjectsInForce,
): (Disagreement & Record<"first" | "second" | "pool", string>) | undefined {
  for (const other of others) {
    // With serviceSelectors the Service decides whether both apply; that is checked when routes are made.
    if (ad.serviceSelectors.length > 0 || other.serviceSelectors.length > 0) continue;
    const difference = disagreement(ad, other);
    if (!difference) continue;
    const sharePeers = ad.peers.length === 0 || ad.peers.some((peer) => isSentTo([other], peer));
    if (!sharePeers || !inForce.shareNodes(ad.nodeSelectors, other.nodeSelectors)) continue;
    const pool = pools.find((each) => selectsPool(other, each) && !lengthsDiffer(ad, other, each));
    if (pool) return { first: ad.name, second: other.name, pool: pool.name, ...difference };
  }
  return undefined;
}

/** Prefixes of different lengths are different routes; in a dual-stack pool both lengths must differ. */
function lengthsDiffer(a: BgpAdvertisement, b: BgpAdvertisement, { ranges, dhcp }: Pool): boolean {
  const differs4 = a.aggregationLength !== b.aggregationLength;
  const differs6 = a.aggregationLengthV6 !== b.aggregationLengthV6;
  return (differs4 || (!dhcp && ranges.every(isIpv6))) && (differs6 || !ranges.some(isIpv6));
}

export const noEchoForIpv6 = {
  pool(inForce: ObjectsInForce, pool: Pool, report: Report): void {
    const found = echoClash([pool], () => inForce.adsOf(pool), inForce.echoPeers);
    if (!found) return;
    const { pool: _, ...params } = found;
    const path = `spec.addresses[${pool.ranges.findIndex(isIpv6)}]`;
    report(path, "pool.echo-ipv6", reason("rule.pool-echo", params));
  },
  advertisement(inForce: ObjectsInForce, ad: BgpAdvertisement, pools: readonly Pool[], report: Report): void {
    const found = echoClash(pools, () => [ad], inForce.echoPeers);
    if (!found) return;
    const { ad: _, ...params } = found;
    report("spec.peers", "advertisement.echo-ipv6", reason("rule.advertisement-echo", params));
  },
  /** `path` is the field that turns the echo on, in the peer or in its profile. */
  peer(inForce: ObjectsInForce, peer: BgpPeer, path: string, report: Report): void {
    const found = echoClash(inForce.pools.values(), (pool) => inForce.adsOf(pool), [peer]);
    if (found) report(path, "peer.echo-ipv6", reason("rule.peer-echo", found));
  },
};

/** Finds the first IPv6 pool that one of its advertisements sends to one of these peers. */
function echoClash(
  pools: Iterable<Pool>,
  adsOf: (pool: Pool) => readonly BgpAdvertisement[],
  echoPeers: readonly BgpPeer[],
): Record<"ad" | "pool" | "peer" | "profile", string> | undefined {
  for (const pool of pools)
    for (const ad of pool.ranges.some(isIpv6) ? adsOf(pool) : []) {
      const peer = echoPeers.find(({ name }) => isSentTo([ad], name));
      if (peer) return { ad: ad.name, pool: pool.name, peer: peer.name, profile: peer.bfdProfile ?? "" };
    }
  return undefined;
}

const oneSessionPerTarget = {
  peer(inForce: ObjectsInForce, peer: BgpPeer, report: Report): void {
    const target = targetOf(peer);
    const others = inForce.peersByTarget.get(target) ?? [];
    const other = others.find((each) => inForce.shareNodes(peer.nodeSelectors, each.nodeSelectors));
    const path = peer.peerAddress ? "spec.peerAddress" : "spec.interface";
    if (other) reject(report, path, "rule.peer-same-target", { target, other: other.name });
  },
};
