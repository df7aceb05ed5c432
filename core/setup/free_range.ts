import type { ClusterState } from "#core/cluster/mod.ts";
import { parseRange } from "#core/config/mod.ts";
import { compareText } from "#core/equal/mod.ts";
import {
  addressOfText,
  familyBits,
  formatAddress,
  formatPrefix,
  type IpAddress,
  maskAddress,
  type Prefix,
  parseAddress,
  parsePrefix,
  prefixContains,
  prefixToRange,
  rangeContains,
} from "#core/net/mod.ts";
import { rangesIn } from "./typed.ts";

/** The subnet in which most nodes have their address. */
export interface NodeSubnet {
  readonly prefix: string;
  /** Whose speakers are on it and answer. */
  readonly nodes: readonly string[];
  /** Addresses near its end that the cluster does not use, ascending. */
  readonly candidates: readonly string[];
}

const candidatesMax = 48;
/** As in MetalLB's examples: .240 to .250. */
const suggestedSize = 11;

/** IPv4 comes first. Undefined until a speaker has reported its interfaces. */
export function nodeSubnet(state: ClusterState): NodeSubnet | undefined {
  const links = state.speakers.announcers.states().flatMap(({ node, facts }) => {
    const connected = facts?.interfaces.flatMap((each) =>
      each.connected.flatMap((t) => parsePrefix(t) ?? []),
    );
    return (state.nodes.get(node)?.internalIPs ?? []).flatMap((text) => {
      const address = addressOfText(text);
      const isAround = (one: Prefix) => hostBits(one) >= 3 && prefixContains(one, address);
      const subnet = connected?.filter(isAround).sort((a, b) => b.length - a.length)[0];
      return subnet ? { node, address, subnet } : [];
    });
  });
  links.sort((a, b) => compareText(a.node, b.node));
  const groups = [...Map.groupBy(links, ({ subnet }) => formatPrefix(subnet)).values()];
  const ipv4 = groups.filter(([link]) => link?.address.family === "ipv4");
  const [largest = []] = (ipv4.length > 0 ? ipv4 : groups).sort((a, b) => b.length - a.length);
  const [first] = largest;
  if (!first) return undefined;
  const isKnown = knownAddresses(state);
  return {
    prefix: formatPrefix(first.subnet),
    nodes: largest.map(({ node }) => node),
    candidates: lastHosts(first.subnet, first.address)
      .filter((address) => !isKnown(address))
      .map(formatAddress),
  };
}

/**
 * An example of a pool for nodes whose prefix length is not known, because no speaker runs yet. It assumes the usual length, and takes
 * the subnet with the most nodes. IPv4 comes first.
 */
export function exampleRange(
  nodeAddresses: readonly string[],
): { subnet: string; range: string } | undefined {
  const all = nodeAddresses.flatMap((text) => parseAddress(text) ?? []);
  const ipv4 = all.filter(({ family }) => family === "ipv4");
  const subnetOf = (address: IpAddress): Prefix => maskAddress(address, address.family === "ipv4" ? 24 : 64);
  const groups = Map.groupBy(ipv4.length > 0 ? ipv4 : all, (address) => formatPrefix(subnetOf(address)));
  const [[subnet, [own]] = ["", []]] = [...groups].sort(([, a], [, b]) => b.length - a.length);
  const range = own && freeRange(lastHosts(subnetOf(own), own).map(formatAddress), all.map(formatAddress));
  return range ? { subnet, range } : undefined;
}

function hostBits({ address, length }: Prefix): number {
  return familyBits(address.family) - length;
}

/** Routers sit at both ends of a subnet, so these are left out. Of a large subnet only 256 addresses are considered. */
function lastHosts(subnet: Prefix, own: IpAddress): IpAddress[] {
  const { family } = own;
  const isLarge = hostBits(subnet) >= 8;
  const near = family === "ipv4" ? own : subnet.address;
  const { first, last } = prefixToRange(isLarge ? maskAddress(near, familyBits(family) - 8) : subnet);
  const hosts: IpAddress[] = [];
  for (let value = last.value - (isLarge ? 5n : 2n); value > first.value + 1n; value--)
    if (hosts.length < candidatesMax) hosts.unshift({ family, value });
  return hosts;
}

/** Returns a test for the addresses that nodes, routers, pools and Services use. */
function knownAddresses({ nodes, speakers, config, groups }: ClusterState): (address: IpAddress) => boolean {
  const texts = new Set([
    ...[...nodes.values()].flatMap(({ internalIPs }) => internalIPs),
    ...speakers.announcers
      .states()
      .flatMap(({ gateways = [], interfaces = [] }) => [
        ...gateways,
        ...interfaces.flatMap(({ addresses }) => addresses),
      ]),
    ...config.peers.flatMap(({ peerAddress }) => (peerAddress ? formatAddress(peerAddress) : [])),
  ]);
  return (address) =>
    texts.has(formatAddress(address)) ||
    groups.holdersOf(formatAddress(address)).size > 0 ||
    config.pools.some(({ ranges }) => ranges.some((range) => rangeContains(range, address)));
}

/** The highest eleven free addresses in a row, or else the most in a row; undefined if none is free. */
export function freeRange(candidates: readonly string[], used: readonly string[]): string | undefined {
  const run = freeRun(candidates, used);
  return run.length > 0 ? `${run[0]}-${run.at(-1)}` : undefined;
}

/** The addresses of {@link freeRange}. */
export function freeRun(candidates: readonly string[], used: readonly string[]): string[] {
  let best: IpAddress[] = [];
  let run: IpAddress[] = [];
  for (const text of candidates) {
    const address = parseAddress(text);
    if (!address || used.includes(text)) continue;
    const isNext = run.at(-1)?.value === address.value - 1n;
    run = isNext ? [...run, address].slice(-suggestedSize) : [address];
    if (run.length >= best.length) best = run;
  }
  return best.map(formatAddress);
}

/** The first `limit` addresses of the typed ranges, and whether they have more. A range that cannot be read counts as more. */
export function firstAddresses(typed: string, limit: number): { addresses: string[]; hasMore: boolean } {
  const addresses: string[] = [];
  for (const range of rangesIn(typed).map(parseRange)) {
    if ("code" in range) return { addresses, hasMore: true };
    for (let { value } = range.first; value <= range.last.value; value++) {
      if (addresses.length === limit) return { addresses, hasMore: true };
      addresses.push(formatAddress({ ...range.first, value }));
    }
  }
  return { addresses, hasMore: false };
}
