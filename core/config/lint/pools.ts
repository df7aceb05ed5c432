import {
  type AddressRange,
  formatRange,
  parseAddress,
  parsePrefix,
  prefixToRange,
  rangeContains,
} from "#core/net/mod.ts";
import { type ReasonCode, type ReasonParams, reason } from "#core/reason/mod.ts";
import { isDnsLabel } from "#core/schema/mod.ts";
import { commonRange, type RangeClaim, RangeClaims } from "../range_claims.ts";
import type { Config, Pool } from "../types.ts";
import { lintPoolCidrs } from "./cidr_start.ts";
import type { ConfigFinding, LintFacts } from "./types.ts";

/** Pools with addresses that nodes, Pods or Services already use, and pools that are not announced. */
export function lintPools(config: Config, facts: LintFacts): ConfigFinding[] {
  const claims = new RangeClaims();
  for (const pool of config.pools) claims.add(pool);
  const pools = new Map(config.pools.map((pool) => [pool.name, pool]));
  const found = new Map<string, { claim: RangeClaim; code: ReasonCode; params: { count: number } }>();
  /** The first object of a kind in a range is named, and all are counted. */
  const note = (range: AddressRange | undefined, code: ReasonCode, params: ReasonParams) => {
    const claim = range && claims.overlapping(range);
    if (!claim) return;
    const { first, last } = commonRange(claim.range, range);
    const excluded = pools.get(claim.pool)?.policy?.excluded ?? [];
    if (excluded.some((each) => rangeContains(each, first) && rangeContains(each, last))) return;
    const key = `${claim.pool} ${claim.index} ${code}`;
    found.getOrInsert(key, { claim, code, params: { count: 0, ...params } }).params.count++;
  };

  for (const { name: node, internalIPs, podCIDRs = [] } of facts.nodes ?? []) {
    for (const address of internalIPs) {
      note(single(address), "lint.node-address", { address, node });
    }
    for (const cidr of podCIDRs) {
      const prefix = parsePrefix(cidr);
      note(prefix && prefixToRange(prefix), "lint.pod-cidr", { cidr, node });
    }
  }
  for (const address of facts.gateways ?? []) {
    note(single(address), "lint.gateway", { address });
  }
  for (const { service, clusterIPs } of facts.services ?? []) {
    for (const address of clusterIPs) {
      note(single(address), "lint.cluster-ip", { address, service });
    }
  }

  const findings = [...found.values()].map(({ claim, code, params }) =>
    finding(claim.pool, `spec.addresses[${claim.index}]`, code, {
      range: formatRange(claim.range),
      ...params,
    }),
  );
  const advertisements = [...config.l2Advertisements, ...config.bgpAdvertisements];
  const silent = config.pools.filter(({ name }) => !advertisements.some(({ pools }) => pools.has(name)));
  return [
    ...findings,
    ...config.pools.flatMap(lintPoolCidrs),
    ...lintNamespaces(config.pools, facts),
    ...silent.map(({ name }) => finding(name, "metadata.name", "lint.pool-unadvertised", {})),
  ];
}

/** Entries of `serviceAllocation.namespaces` that match no Service. */
function lintNamespaces(pools: readonly Pool[], { namespaces }: LintFacts): ConfigFinding[] {
  return pools.flatMap(({ name, serviceAllocation }) =>
    (serviceAllocation?.namespaces ?? []).flatMap((text, index) => {
      const path = `spec.serviceAllocation.namespaces[${index}]`;
      if (!isDnsLabel(text)) return [finding(name, path, "lint.namespace-name", { text })];
      const isMissing = namespaces?.has(text) === false;
      return isMissing ? [finding(name, path, "lint.namespace-missing", { namespace: text })] : [];
    }),
  );
}

function finding(name: string, path: string, code: ReasonCode, params: ReasonParams): ConfigFinding {
  return { severity: "warning", kind: "IPAddressPool", name, path, why: reason(code, params) };
}

/** "None", the clusterIP of a headless Service, is no address. */
function single(text: string): AddressRange | undefined {
  const address = parseAddress(text);
  return address && { first: address, last: address };
}
