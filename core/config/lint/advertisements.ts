import { type ReasonCode, type ReasonParams, reason } from "#core/reason/mod.ts";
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
  const findings: ConfigFinding[] = [];
  const about =
    (kind: string, name: string): Note =>
    (path, code, params) =>
      findings.push(finding(kind, name, path, reason(code, params)));
  for (const ad of config.l2Advertisements) {
    const note = about("L2Advertisement", ad.name);
    lintSelection(ad, pools, note);
    lintNodes(ad.nodeSelectors, facts, note);
    // At most 15 bytes (IFNAMSIZ), without a slash or white space; a star was probably meant as a pattern.
    for (const [index, text] of ad.interfaces.entries())
      if (!/^[^\s/*?,]{1,15}$/.test(text)) note(`spec.interfaces[${index}]`, "lint.interface-name", { text });
  }
  for (const ad of config.bgpAdvertisements) {
    const note = about("BGPAdvertisement", ad.name);
    lintSelection(ad, pools, note);
    lintNodes(ad.nodeSelectors, facts, note);
    for (const [index, peer] of ad.peers.entries())
      if (!peers.has(peer)) note(`spec.peers[${index}]`, "lint.peer-missing", { peer });
    if (peers.size === 0 && ad.peers.length === 0 && ad.pools.size > 0) note("spec.peers", "lint.no-peer");
    lintAggregation(ad, facts.services ?? [], note);
  }
  for (const { name, nodeSelectors } of config.peers) lintNodes(nodeSelectors, facts, about("BGPPeer", name));
  return findings;
}

type Note = (path: string, code: ReasonCode, params?: ReasonParams) => void;

function lintSelection(ad: L2Advertisement | BgpAdvertisement, pools: ReadonlySet<string>, note: Note): void {
  for (const [index, pool] of (ad.ipAddressPools ?? []).entries())
    if (!pools.has(pool)) note(`spec.ipAddressPools[${index}]`, "lint.pool-missing", { pool });
  // If it also names pools, it still announces those.
  if (ad.ipAddressPoolSelectors && ad.pools.size === 0) note("spec.ipAddressPoolSelectors", "lint.no-pool");
}

function lintNodes(selectors: readonly LabelSelector[], { nodes = [] }: LintFacts, note: Note): void {
  if (nodes.length > 0 && !nodes.some(({ labels }) => matchesAnySelector(selectors, labels)))
    note("spec.nodeSelectors", "lint.no-node", { count: nodes.length });
}

/** An aggregate is announced by every node with an endpoint of any of its Services (metallb/metallb#2811). */
function lintAggregation(ad: BgpAdvertisement, services: readonly ServiceFacts[], note: Note): void {
  const lengths = [
    ["aggregationLength", ad.aggregationLength, 32, (address: string) => !address.includes(":")],
    ["aggregationLengthV6", ad.aggregationLengthV6, 128, (address: string) => address.includes(":")],
  ] as const;
  for (const [field, length, full, isOfFamily] of lengths) {
    if (length === full) continue;
    const local = services.filter(
      ({ pool, externalTrafficPolicy, addresses }) =>
        externalTrafficPolicy === "Local" &&
        pool !== undefined &&
        ad.pools.has(pool) &&
        addresses.some(isOfFamily),
    );
    const service = local[0]?.service;
    if (service)
      note(`spec.${field}`, "lint.aggregate-local", { length, full, count: local.length, service });
  }
}
