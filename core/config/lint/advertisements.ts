import { reason } from "#core/reason/mod.ts";
import { matchesAnySelector } from "../selector.ts";
import type { BgpAdvertisement, Config, L2Advertisement, LabelSelector } from "../types.ts";
import { type ConfigFinding, finding, type LintFacts, type ServiceFacts } from "./types.ts";

/**
 * Names and selectors of advertisements and peers that match nothing, and aggregates that attract traffic which nodes
 * drop.
 */
export function lintAdvertisements(config: Config, facts: LintFacts): ConfigFinding[] {
  const pools = new Set(config.pools.map(({ name }) => name));
  const peers = new Set(config.peers.map(({ name }) => name));
  return [
    ...config.l2Advertisements.flatMap((ad) => [
      ...lintSelection("L2Advertisement", ad, pools, facts),
      ...lintInterfaces(ad),
    ]),
    ...config.bgpAdvertisements.flatMap((ad) => [
      ...lintSelection("BGPAdvertisement", ad, pools, facts),
      ...lintPeers(ad, peers),
      ...lintAggregation(ad, facts.services ?? []),
    ]),
    ...config.peers.flatMap(({ name, nodeSelectors }) => lintNodes("BGPPeer", name, nodeSelectors, facts)),
  ];
}

function lintSelection(
  kind: string,
  ad: L2Advertisement | BgpAdvertisement,
  pools: ReadonlySet<string>,
  facts: LintFacts,
): ConfigFinding[] {
  const { name, ipAddressPools = [], ipAddressPoolSelectors = [] } = ad;
  const findings = ipAddressPools.flatMap((pool, index) =>
    pools.has(pool)
      ? []
      : [finding(kind, name, `spec.ipAddressPools[${index}]`, reason("lint.pool-missing", { pool }))],
  );
  // If it also names pools, it still announces those.
  if (ipAddressPoolSelectors.length > 0 && ad.pools.size === 0) {
    findings.push(finding(kind, name, "spec.ipAddressPoolSelectors", reason("lint.no-pool")));
  }
  return [...findings, ...lintNodes(kind, name, ad.nodeSelectors, facts)];
}

/** At most 15 bytes (IFNAMSIZ), without a slash or white space; a star was probably meant as a pattern. */
function lintInterfaces({ name, interfaces }: L2Advertisement): ConfigFinding[] {
  return interfaces.flatMap((text, index) =>
    /^[^\s/*?,]{1,15}$/.test(text)
      ? []
      : [
          finding(
            "L2Advertisement",
            name,
            `spec.interfaces[${index}]`,
            reason("lint.interface-name", { text }),
          ),
        ],
  );
}

function lintNodes(
  kind: string,
  name: string,
  selectors: readonly LabelSelector[],
  { nodes }: LintFacts,
): ConfigFinding[] {
  if (!nodes || nodes.length === 0 || nodes.some(({ labels }) => matchesAnySelector(selectors, labels))) {
    return [];
  }
  return [finding(kind, name, "spec.nodeSelectors", reason("lint.no-node", { count: nodes.length }))];
}

function lintPeers({ name, peers }: BgpAdvertisement, known: ReadonlySet<string>): ConfigFinding[] {
  return peers.flatMap((peer, index) =>
    known.has(peer)
      ? []
      : [finding("BGPAdvertisement", name, `spec.peers[${index}]`, reason("lint.peer-missing", { peer }))],
  );
}

/** An aggregate is announced by every node with an endpoint of any of its Services (metallb/metallb#2811). */
function lintAggregation(ad: BgpAdvertisement, services: readonly ServiceFacts[]): ConfigFinding[] {
  const lengths = [
    ["aggregationLength", ad.aggregationLength, 32, (address: string) => !address.includes(":")],
    ["aggregationLengthV6", ad.aggregationLengthV6, 128, (address: string) => address.includes(":")],
  ] as const;
  return lengths.flatMap(([field, length, full, isOfFamily]) => {
    if (length === full) return [];
    const local = services.filter(
      ({ pool, externalTrafficPolicy, addresses }) =>
        externalTrafficPolicy === "Local" &&
        pool !== undefined &&
        ad.pools.has(pool) &&
        addresses.some(isOfFamily),
    );
    const [first] = local;
    if (!first) return [];
    const params = { length, full, count: local.length, service: first.service };
    return [finding("BGPAdvertisement", ad.name, `spec.${field}`, reason("lint.aggregate-local", params))];
  });
}
