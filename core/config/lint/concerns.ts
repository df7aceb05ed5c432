import {
  familyNames,
  type IpAddress,
  parseAddresses,
  parsePrefix,
  prefixContains,
  rangeContains,
} from "#core/net/mod.ts";
import type { Config } from "../types.ts";
import type { ConfigFinding } from "./types.ts";

/** A Service with its addresses; while it has none, `pools` are those that it was refused by. */
interface Subject {
  readonly service: string;
  readonly pools: readonly string[];
  readonly addresses: readonly string[];
}

/** Whether the finding is about the Service, about its range of its pool, or about an advertisement of that pool. */
export function concernsService(
  { kind, name, path, why }: ConfigFinding,
  { service, pools, addresses }: Subject,
  config: Config,
): boolean {
  if (kind === "Service") return name === service;
  if (kind === "L2Advertisement" || kind === "BGPAdvertisement") {
    const ads = kind === "L2Advertisement" ? config.l2Advertisements : config.bgpAdvertisements;
    return ads.some((ad) => ad.name === name && pools.some((pool) => ad.pools.has(pool)));
  }
  if (kind !== "IPAddressPool" || !pools.includes(name)) return false;
  // IPv6 has no rp_filter.
  if (why.code.startsWith("lint.rp-filter") && addresses.length > 0)
    return addresses.some((each) => !each.includes(":"));
  if (why.code.startsWith("lint.replies-") && addresses.length > 0)
    return parseAddresses(addresses).some(({ family }) => familyNames[family] === why.params.family);
  const [, index] = /^spec\.addresses\[(\d+)\]$/.exec(path) ?? [];
  if (index === undefined) return true;
  const range = config.pools.find((pool) => pool.name === name)?.ranges[Number(index)];
  return parseAddresses(addresses).some(
    (address) => range && rangeContains(range, address) && isInFaultyPart(address, why),
  );
}

/** A finding about a range is about its part in `subnet`, or about its parts that are not `inside` a subnet. */
function isInFaultyPart(
  address: IpAddress,
  { params: { subnet, inside = "" } }: ConfigFinding["why"],
): boolean {
  const isIn = (text: string): boolean => {
    const prefix = parsePrefix(text);
    return prefix !== undefined && prefixContains(prefix, address);
  };
  return subnet === undefined ? !String(inside).split(",").some(isIn) : isIn(String(subnet));
}
