/*
 * Connection forwarding: the nftables rules with which nodes forward packets to the node that has their connection.
 *
 * The problem. kube-proxy chooses a Pod for the first packet of a connection, and only that node's conntrack table
 * remembers the choice. When the Service's address moves to another node, the next packet arrives where nobody knows
 * it. The new node gives it to some Pod, and that Pod resets the connection.
 *
 * Why the obvious ways fail. Copying the conntrack entries is not enough, because the Pod's replies still go through
 * the old node. Forwarding everything to the old node would keep new connections there too, so the node could never be
 * drained. And remembering only the previous node loses connections at the second move.
 *
 * The method. Every packet has an owner, the node that accepts new connections. A node without a conntrack entry for a
 * packet forwards it to the owner, which keeps it if it opens a connection. Any other packet visits the remaining nodes
 * in a fixed search order until one has the entry. If none has, the last node returns it to the owner. There is no
 * tunnel header, so the TTL records how far the packet has come, and also ends any loop.
 *
 * An example. A client connects while node A announces 192.0.2.1. The address moves to B and then to C, so C is the
 * owner, and the search order is B, A. The client's next segment takes this way:
 *
 *     client ──TTL 64──► C ──TTL 22──► B ──TTL 21──► A ──► Pod
 *
 * C sets the TTL to 23, and each hop lowers it by one. A has the entry, and sends the replies straight to the client.
 * If A had no entry either, it would set the TTL to 8 and return the segment to C, which would leave it to kube-proxy.
 * A SYN stays at C, so no new connection depends on A or B. docs/internals/kernel.md lists the meaning of every TTL.
 *
 * Three features use these rules, each with its own owner and search order:
 * - After a move, the owner is the announcing node, and the earlier announcers follow (traffic_rules.ts).
 * - With `metallb.io/serve-from`, each hash bucket of clients has an owner and an order (bucket_rules.ts).
 * - With `metallb.io/egress`, the owner of a reply is the node whose port range contains its port (egress_rules.ts).
 */
import { type KernelState, type NftChain, type NftSet, type NftTable, nftSet } from "#core/kernel/mod.ts";
import type { Family } from "#core/net/mod.ts";

/** The TTL that a packet gets on its way to the owner. A client's packet has more, unless the client is 40 hops away. */
export const forwardedTtl = 24;
const atOwnerTtl = forwardedTtl - 1;
/** The TTL of a packet that no node knows and that returns to the owner. It leaves enough hops to reach a Pod. */
export const returnedTtl = 8;
/**
 * The TTL of a TCP segment that is back from the search through all nodes of the cluster (reset_rules.ts). No client's
 * packet has it, because clients begin with 64, 128 or 255.
 */
export const searchEndTtl = 160;
/**
 * The lowest TTL that identifies a segment of that search. A node without these rules, such as one that has just booted,
 * routes the segment instead of forwarding it. It then takes more hops than planned, and arrives below `searchEndTtl`.
 */
export const searchLowestTtl = 129;
/** The largest number of nodes that such a search can visit. */
export const searchNodesMax = 32;

/**
 * Rules that accept the packets of connections that this node has. A TCP segment from the middle of a foreign
 * connection leaves a conntrack entry if its Pod does not answer, so such an entry does not count. The entry of a closed
 * connection does count, because no rule can recognise it ("Reused source ports" in docs/internals/how_connections.md).
 */
export const acceptKnownConnections: readonly string[] = [
  "ct status seen-reply accept",
  "ct status confirmed meta l4proto != tcp accept",
  "ct status confirmed tcp flags & syn != 0 accept",
];

export const families = ["ipv4", "ipv6"] as const;

/** The nftables keywords that differ between IPv4 and IPv6. */
export const nftSyntax = {
  ipv4: { ip: "ip", type: "ipv4_addr", ttl: "ip ttl", icmp: "icmp", tooBig: [] },
  ipv6: { ip: "ip6", type: "ipv6_addr", ttl: "ip6 hoplimit", icmp: "icmpv6", tooBig: ["packet-too-big"] },
} as const;

export function familyOf(address: string): Family {
  return address.includes(":") ? "ipv6" : "ipv4";
}

/** Returns one nftables table with that name for each IP family. */
export function familyTables(name: string, tableOf: (family: Family) => NftTable): KernelState {
  return { tables: new Map(families.map((family) => [`${nftSyntax[family].ip} ${name}`, tableOf(family)])) };
}

/**
 * Matches a TCP segment that is visiting all nodes, or has done so (reset_rules.ts). No table may treat it as a client's
 * packet, because its search would then begin again, and the segment could circle forever.
 */
export function isInClusterSearch(family: Family): string {
  return `${nftSyntax[family].ttl} ${searchLowestTtl}-${searchEndTtl + searchNodesMax - 1}`;
}

/**
 * The nftables statements that forward a packet, each of the form `dup to … drop`. The copy is not tracked, and the
 * original is dropped before conntrack stores it. If a statement finds no node, the next rule applies.
 */
export interface ForwardingStatements {
  /** Forwards to the owner. */
  readonly owner: string;
  /** Forwards to the first node in the search order. */
  readonly first: string;
  /** Each forwards to the node after this one in the search order. */
  readonly next: readonly string[];
}

/** Returns the rules for a packet without a conntrack entry. The table must have {@link takeNewChain} as `take_new`. */
export function forwardingRules(family: Family, { owner, first, next }: ForwardingStatements): string[] {
  const { ttl } = nftSyntax[family];
  return [
    `${isInClusterSearch(family)} accept`,
    `${ttl} > ${forwardedTtl} ${ttl} set ${forwardedTtl} ${owner}`,
    // Another node may regard this one as the owner a moment before this one learns which UDP flows are old.
    `meta l4proto udp ${ttl} ${atOwnerTtl} ${owner}`,
    `${ttl} >= ${atOwnerTtl} jump take_new`,
    `${ttl} >= ${atOwnerTtl} ${ttl} set ${atOwnerTtl} ${first}`,
    ...next.map((lookup) => `${ttl} > ${returnedTtl + 1} ${lookup}`),
    `${ttl} set ${returnedTtl} ${owner}`,
  ];
}

/**
 * Returns chains that hide forwarded packets from IPVS. Such a packet leaves through the hook `output`, where IPVS
 * would choose a Pod for it at the priority -98. The first four bits of its destination are therefore inverted before
 * that step, and restored after it. The protocol cannot be used for this, because newer kernels refuse to change it. A
 * raw write changes no checksum.
 */
export function ipvsBypassChains(family: Family): Record<string, NftChain> {
  const firstByte = family === "ipv4" ? "@nh,128,8" : "@nh,192,8";
  const toggle = (priority: number): NftChain => ({
    feature: "passing",
    hook: { type: "filter", name: "output", priority },
    rules: [
      `ct state untracked ${nftSyntax[family].ttl} < ${forwardedTtl} ${firstByte} set ${firstByte} ^ 0xf0`,
    ],
  });
  return { before_ipvs: toggle(-101), after_ipvs: toggle(-97) };
}

export function isIcmpError(family: Family): string {
  const { icmp, tooBig } = nftSyntax[family];
  return `${icmp} type { ${["destination-unreachable", "time-exceeded", "parameter-problem", ...tooBig].join(", ")} }`;
}

/**
 * Returns a chain that gives the verdict `take` to a packet that opens a connection, and returns for any other. UDP has
 * no SYN, so a flow counts as an old one if it is seen while its address is in the set `learning_udp`.
 */
export function takeNewChain(family: Family, take: string): NftChain {
  const { ip } = nftSyntax[family];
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

/**
 * Declares the set of old UDP flows, which keeps them as long as conntrack would. If it is full, further flows count as
 * new.
 */
export function udpFlows(family: Family): NftSet {
  const end = `${nftSyntax[family].type} . inet_service`;
  return nftSet(`type ${end} . ${end}; flags dynamic, timeout; timeout 2m; size 65535;`);
}
