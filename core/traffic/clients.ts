/*
 * Decides which packets come from clients outside the node. The speaker's nftables rules act only on those. Packets of
 * the node's own Pods are excluded, because their replies must come back through this node. So are packets that merely
 * cross a bridge, which `br_netfilter` shows to nftables as if they were routed.
 *
 * Pod networks name their interfaces freely, and need not use the Node's `podCIDRs`. An interface therefore counts only
 * if something shows that it leads out of the node.
 */
import type { Config, NodeNetwork } from "#core/config/mod.ts";
import { type KernelState, type NftSet, type NftTable, nftSet, type TableName } from "#core/kernel/mod.ts";
import {
  type AddressRange,
  type Family,
  familyBits,
  isLinkLocalPrefix,
  type Mac,
  parseAddress,
  prefixToRange,
  rangesOverlap,
} from "#core/net/mod.ts";
import { familyOf, nftSyntax } from "./forwarding.ts";
import type { FoundRouting } from "./stray_replies.ts";

/** The node's interfaces as read from the kernel, including those on which nothing is announced. */
export interface FoundLinks {
  readonly subnets: NodeNetwork["interfaces"];
  /** The node's addresses, except link-local and loopback addresses. */
  readonly addresses: readonly { readonly name: string; readonly mac: Mac; readonly address: string }[];
  /** The interfaces with strict `rp_filter`. */
  readonly strict: readonly string[];
  /** The interfaces with `rp_filter` and no IPv4 address. On these, Linux applies the strict check in loose mode too. */
  readonly filteringWithoutAddress?: readonly string[];
  /** The interfaces with a default route. */
  readonly defaults: readonly string[];
  /** The interfaces with an on-link route to a single host. */
  readonly toHosts: readonly string[];
  /** The gateways of all default routes. */
  readonly gateways: readonly string[];
  /** How packets to other networks are routed, for each IP family for which that is known. */
  readonly routing?: readonly FoundRouting[];
}

/** The input of {@link clientsOf}. */
export interface ClientFacts {
  readonly links: FoundLinks;
  /** The interfaces as the ARP and NDP responder lists them, including those without an address. */
  readonly interfaces: readonly { readonly name: string; readonly mac: Mac; readonly isUsable: boolean }[];
  readonly config: Pick<Config, "pools" | "peers" | "l2Advertisements">;
  /** The InternalIP addresses of all nodes. */
  readonly internalIPs: readonly string[];
}

/** How the rules recognise the packets of clients. */
export interface Clients {
  /** The interfaces on which clients arrive. Each has the node's addresses, beginning with the interface's own. */
  readonly interfaces: ReadonlyMap<string, readonly string[]>;
  /** The MAC addresses to which clients send. */
  readonly macs: readonly Mac[];
}

export function clientsOf(facts: ClientFacts): Clients {
  const { links, interfaces, config } = facts;
  const outside = outsideRanges(facts);
  const subnets = links.subnets.flatMap(({ name, connected }) =>
    connected
      .filter((prefix) => !isLinkLocalPrefix(prefix) && prefix.length < familyBits(prefix.address.family))
      .map((prefix) => ({ name, range: prefixToRange(prefix) })),
  );
  // A VLAN or an unnumbered uplink has no address. A Pod's interface has none either, but has a route to its Pod.
  const used = new Set([...[...subnets, ...links.addresses].map(({ name }) => name), ...links.toHosts]);
  const names = new Set([
    ...links.defaults,
    ...subnets.flatMap(({ name, range }) => (outside.some((each) => rangesOverlap(each, range)) ? name : [])),
    ...interfaces.flatMap(({ name, isUsable }) => (isUsable && !used.has(name) ? name : [])),
    ...config.peers.flatMap((peer) => [peer.interface ?? [], peer.vrf ?? []].flat()),
    ...config.l2Advertisements.flatMap((each) => each.interfaces),
  ]);
  const internalIPs = new Set(facts.internalIPs);
  const own = links.addresses.filter(({ name, address }) => names.has(name) || internalIPs.has(address));
  const addressesFor = (name: string): string[] =>
    [...own.filter((each) => each.name === name), ...own].map(({ address }) => address);
  // A bond may receive with the MAC of any of its members.
  const macs = [...own, ...interfaces].map(({ mac }) => mac).filter((mac) => mac !== "");
  return {
    interfaces: new Map(
      [...names]
        .sort()
        .filter((name) => isPlainName(name))
        .map((name) => [name, addressesFor(name)]),
    ),
    macs: [...new Set(macs)].sort(),
  };
}

/** Interface names are written into an nft script, so they must need no escaping. Linux allows 15 bytes. */
function isPlainName(name: string): boolean {
  return /^[!-~]{1,15}$/.test(name) && !/["\\*]/.test(name);
}

/** Returns addresses that are known to be outside the node's Pod network: those of nodes, routers and pools. */
function outsideRanges({ links, config, internalIPs }: ClientFacts): AddressRange[] {
  const hosts = [
    ...[...internalIPs, ...links.gateways].flatMap((text) => parseAddress(text) ?? []),
    ...config.peers.flatMap(({ peerAddress }) => peerAddress ?? []),
    ...config.pools.flatMap(({ policy: { returnVia = [] } = {} }) =>
      returnVia === "peer" ? [] : returnVia.map(({ address }) => address),
    ),
  ];
  return [...hosts.map((first) => ({ first, last: first })), ...config.pools.flatMap(({ ranges }) => ranges)];
}

/**
 * Returns rules that leave the chain with `verdict` unless the packet comes from a client. The table must have {@link
 * clientSets}. The second rule matches only on Ethernet.
 */
export function unlessFromClient(verdict: "accept" | "return"): string[] {
  return [`iifname != @interfaces ${verdict}`, `ether daddr != @macs ${verdict}`];
}

/** The sets that {@link withClients} fills. Until it does, they keep the elements that they have in the kernel. */
export const clientSets = { interfaces: nftSet("type ifname;"), macs: nftSet("type ether_addr;") };

/** Declares the map `own_addresses`, which has an address of the node for each interface on which clients arrive. */
export function ownAddresses(family: Family): NftSet {
  return nftSet(`type ifname : ${nftSyntax[family].type};`);
}

/** Fills in the clients' interfaces and the node's addresses in every table that has the set `interfaces`. */
export function withClients(state: KernelState, clients: Clients | undefined): KernelState {
  if (!clients || !state.tables) return state;
  const filled = (table: NftTable, name: TableName): NftTable => {
    const family = name.startsWith("ip6") ? "ipv6" : "ipv4";
    const interfaces = Array.from(clients.interfaces, ([name, all]) => {
      return [`"${name}"`, { value: all.find((address) => familyOf(address) === family) }] as const;
    });
    const elements = {
      interfaces: interfaces.map(([name]) => name),
      macs: clients.macs,
      own_addresses: interfaces.filter(([, { value }]) => value),
    };
    const sets = new Map(table.sets);
    for (const [key, each] of Object.entries(elements)) {
      const set = sets.get(key);
      if (set) sets.set(key, nftSet(set.declaration, each));
    }
    return { ...table, sets };
  };
  const tables = state.tables
    .entries()
    .map(([name, table]) => [name, table.sets.has("interfaces") ? filled(table, name) : table] as const);
  return { ...state, tables: new Map(tables) };
}
