/*
 * Chooses the next hops by which the replies from each pool's addresses leave this node. The annotation
 * `metallb.io/return-via` names fixed gateways, or the BGP peers to which the pool is advertised.
 */
import type { BgpSessionRow, ReturnGateway } from "#core/cluster/mod.ts";
import {
  type BgpAdvertisement,
  bgpAdvertisementsOf,
  type Config,
  formatGateway,
  type Gateway,
  interfaceTo,
  isSentTo,
  matchesAnySelector,
  type NodeNetwork,
  type Pool,
  parseGateway,
  usableRanges,
} from "#core/config/mod.ts";
import type { NextHop } from "#core/kernel/mod.ts";
import { type AddressRange, type Family, formatAddress, parseAddress, rangeContains } from "#core/net/mod.ts";

type Labels = Readonly<Record<string, string>>;

/** Replies from these addresses leave by one of the next hops. */
export interface ReturnPath {
  readonly family: Family;
  readonly ranges: readonly AddressRange[];
  readonly nextHops: readonly NextHop[];
}

/** What {@link returnPaths} needs to know about this node. */
export interface ReturnFacts {
  readonly labels: Labels;
  readonly interfaces: NodeNetwork["interfaces"];
  readonly sessions: readonly Pick<BgpSessionRow, "peer" | "address" | "state" | "vrf" | "families">[];
  /** Lists the Services. It is called only for a pool whose advertisements select Services. */
  services(): Iterable<{
    readonly labels: Labels;
    readonly ingress: readonly string[];
    readonly externalIPs?: readonly string[];
  }>;
}

interface Candidate extends Gateway {
  readonly peer?: string;
}

/** Returns the paths to install, and the gateways that the speaker reports in its status. */
export function returnPaths(
  config: Config,
  facts: ReturnFacts,
): { paths: ReturnPath[]; gateways: ReturnGateway[] } {
  const paths: ReturnPath[] = [];
  const gateways = new Map<string, ReturnGateway>();
  for (const pool of config.pools.filter(({ policy }) => policy?.returnVia))
    for (const family of ["ipv4", "ipv6"] as const)
      for (const { ranges, candidates } of partsOf(config, pool, family, facts)) {
        const nextHops = candidates.flatMap((candidate): NextHop[] => {
          // IPv4 can have an IPv6 next hop (RFC 8950), but not the other way round.
          const fits = family === "ipv4" || candidate.address.family === "ipv6";
          const name = fits ? interfaceTo(candidate, facts.interfaces) : undefined;
          const reported = { address: formatGateway(candidate), interface: name, peer: candidate.peer };
          const known = gateways.getOrInsert(JSON.stringify(reported), { ...reported, pools: [] });
          if (known.pools.at(-1) !== pool.name) known.pools.push(pool.name);
          return name === undefined ? [] : [{ address: formatAddress(candidate.address), interface: name }];
        });
        if (nextHops.length > 0) paths.push({ family, ranges, nextHops });
      }
  return { paths, gateways: [...gateways.values()] };
}

interface Part {
  readonly ranges: readonly AddressRange[];
  readonly candidates: readonly Candidate[];
}

function partsOf(config: Config, pool: Pool, family: Family, facts: ReturnFacts): Part[] {
  // The usable ranges include those of a former IPv6 prefix.
  const ranges = [...pool.ranges, ...usableRanges(pool)].filter(({ first }) => first.family === family);
  const via = pool.policy?.returnVia ?? [];
  if (ranges.length === 0) return [];
  if (via !== "peer") return [{ ranges, candidates: via.filter(({ address }) => address.family === family) }];

  // These are the peers that would be sent the route, so that connections can end after its withdrawal.
  const peersOf = (advertisements: readonly BgpAdvertisement[]): Candidate[] =>
    facts.sessions
      .filter(
        ({ state, vrf, families }) =>
          state === "Established" && !vrf && families?.some((each) => each.family === family),
      )
      .filter(({ peer }) => isSentTo(advertisements, peer))
      .flatMap(({ peer, address }) => {
        const gateway = parseGateway(address);
        return gateway ? { ...gateway, peer } : [];
      });
  const here = bgpAdvertisementsOf(config, pool.name, facts.labels);
  // With egress, Pods also open connections from nodes that advertise nothing.
  const all = here.length === 0 && pool.policy?.egressSlices ? bgpAdvertisementsOf(config, pool.name) : here;
  if (all.every(({ serviceSelectors }) => serviceSelectors.length === 0))
    return [{ ranges, candidates: peersOf(all) }];

  const labelsOf = new Map<string, Labels[]>();
  for (const { labels, ingress, externalIPs = [] } of facts.services())
    for (const text of [...ingress, ...externalIPs]) labelsOf.getOrInsert(text, []).push(labels);
  const selected = [...labelsOf].flatMap(([text, sharing]) => {
    const address = parseAddress(text);
    if (!address || !ranges.some((range) => rangeContains(range, address))) return [];
    const own = all.filter((each) =>
      sharing.some((labels) => matchesAnySelector(each.serviceSelectors, labels)),
    );
    return { range: { first: address, last: address }, own };
  });
  return Array.from(
    Map.groupBy(selected, ({ own }) => own.map(({ name }) => name).join()).values(),
    (same) => ({
      ranges: same.map(({ range }) => range),
      candidates: peersOf(same[0]?.own ?? []),
    }),
  );
}
