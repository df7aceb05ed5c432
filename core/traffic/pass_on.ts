/*
 * How nodes pass packets to one another, as nftables rules. Only the node that accepted a connection has its conntrack
 * entry. So a packet that a node does not know goes to the home node of its bucket, which takes it if it begins
 * a connection. Otherwise it visits the other nodes in turn, until one knows it. The last returns it home.
 *
 * With `metallb.io/serve-from` a port has many buckets (bucket_rules.ts). An address that has moved is one bucket: its
 * home is the announcer, and its order of search is the list of earlier announcers (rules.ts).
 *
 * The TTL says where on this way a packet is. Each hop takes one; docs/kernel.md has the picture.
 */
import { type KernelState, type NftChain, type NftSet, type NftTable, nftSet } from "#core/kernel/mod.ts";
import type { Family } from "#core/net/mod.ts";

/** A client's packet has more, unless the client is 40 hops away. */
export const passedTtl = 24;
const atHomeTtl = passedTtl - 1;
/** Of a packet that no node knows. It leaves enough hops for the way to a Pod. */
export const returnedTtl = 8;
/** Of a packet that is back from its round through all nodes (reset_rules.ts). Clients begin with 64, 128 or 255. */
export const roundEndTtl = 160;
export const roundNodesMax = 32;

/** A stray TCP segment leaves an entry if its Pod does not answer. That entry is no connection of this node. */
export const unlessUnknown: readonly string[] = [
  "ct status seen-reply accept",
  "ct status confirmed meta l4proto != tcp accept",
  "ct status confirmed tcp flags & syn != 0 accept",
];

export const families = ["ipv4", "ipv6"] as const;

export const words = {
  ipv4: { ip: "ip", type: "ipv4_addr", ttl: "ip ttl", icmp: "icmp", tooBig: [] },
  ipv6: { ip: "ip6", type: "ipv6_addr", ttl: "ip6 hoplimit", icmp: "icmpv6", tooBig: ["packet-too-big"] },
} as const;

export function familyOf(address: string): Family {
  return address.includes(":") ? "ipv6" : "ipv4";
}

/** A table of that name for each family. */
export function familyTables(name: string, tableOf: (family: Family) => NftTable): KernelState {
  return { tables: new Map(families.map((family) => [`${words[family].ip} ${name}`, tableOf(family)])) };
}

/** No other table may take such a packet for a client's: it would begin its round again. */
export function isOnRound(family: Family): string {
  return `${words[family].ttl} ${roundEndTtl}-${roundEndTtl + roundNodesMax - 1}`;
}

/**
 * Where a packet's bucket leads, each as `dup to … drop`. The copy is not tracked, and the original is dropped before
 * conntrack stores it. If the lookup finds no node, neither happens, and the next rule applies.
 */
export interface BucketLookups {
  readonly home: string;
  /** The first node in the order of search, and the one after this node. */
  readonly first: string;
  readonly next: readonly string[];
}

/** For a packet that this node does not know. The table needs {@link takeNewChain} as `take_new`. */
export function passOnRules(family: Family, { home, first, next }: BucketLookups): string[] {
  const { ttl } = words[family];
  return [
    `${isOnRound(family)} accept`,
    `${ttl} > ${passedTtl} ${ttl} set ${passedTtl} ${home}`,
    // A sender may take this node for the home a moment before this one learns which UDP flows are old.
    `meta l4proto udp ${ttl} ${atHomeTtl} ${home}`,
    `${ttl} >= ${atHomeTtl} jump take_new`,
    `${ttl} >= ${atHomeTtl} ${ttl} set ${atHomeTtl} ${first}`,
    ...next.map((lookup) => `${ttl} > ${returnedTtl + 1} ${lookup}`),
    `${ttl} set ${returnedTtl} ${home}`,
  ];
}

/**
 * A passed packet leaves through the hook `output`, where IPVS would choose a Pod for it at the priority -98. For that
 * step the first four bits of its destination are inverted; newer kernels refuse a write of the protocol.
 * A raw write changes no checksum, and the second undoes the first.
 */
export function pastIpvsChains(family: Family): Record<string, NftChain> {
  const firstByte = family === "ipv4" ? "@nh,128,8" : "@nh,192,8";
  const toggle = (priority: number): NftChain => ({
    feature: "passing",
    hook: { type: "filter", name: "output", priority },
    rules: [`ct state untracked ${words[family].ttl} < ${passedTtl} ${firstByte} set ${firstByte} ^ 0xf0`],
  });
  return { before_ipvs: toggle(-101), after_ipvs: toggle(-97) };
}

export function isIcmpError(family: Family): string {
  const { icmp, tooBig } = words[family];
  return `${icmp} type { ${["destination-unreachable", "time-exceeded", "parameter-problem", ...tooBig].join(", ")} }`;
}

/**
 * A packet that begins a connection gets the verdict `take`, and any other returns. UDP has no first packet, so a flow
 * counts as old if it is seen while its address is in the set `learning_udp`.
 */
export function takeNewChain(family: Family, take: string): NftChain {
  const { ip } = words[family];
  const flow = `${ip} saddr . udp sport . ${ip} daddr . udp dport`;
  return {
    rules: [
      `tcp flags & (syn | ack) == syn ${take}`,
      `${isIcmpError(family)} return`,
      `${ip} daddr @learning_udp update @udp_flows { ${flow} }`,
      `${flow} @udp_flows update @udp_flows { ${flow} } return`,
      `meta l4proto != tcp ${take}`,
    ],
  };
}

/** The old UDP flows, for as long as conntrack would remember them. If the set is full, further flows count as new. */
export function udpFlows(family: Family): NftSet {
  const end = `${words[family].type} . inet_service`;
  return nftSet(`type ${end} . ${end}; flags dynamic, timeout; timeout 2m; size 65535;`);
}
