/*
 * How nodes pass packets to one another, as nftables rules. Only the node that accepted a connection has its conntrack
 * entry. So a packet that a node does not know goes to the owner of its bucket, which takes it if it begins a
 * connection. Otherwise it visits the other members in turn, until one knows it. The last returns it to the owner.
 *
 * An address that has moved has one bucket, whose owner is the announcer (rules.ts). With `metallb.io/serve-from` a port
 * has many (bucket_rules.ts).
 */
import { type NftSet, nftSet } from "#core/kernel/mod.ts";
import type { Family } from "#core/net/mod.ts";

/**
 * The TTL says where a packet comes from. A client's has more than `passedTtl`, unless it is 40 hops away. Each hop takes
 * one. A packet that no member knows returns with `returnedTtl`, which leaves enough hops for the way to a Pod.
 */
export const passedTtl = 24;
export const returnedTtl = 8;

export const families = ["ipv4", "ipv6"] as const;

export const words = {
  ipv4: { ip: "ip", type: "ipv4_addr", ttl: "ip ttl", icmp: "icmp", tooBig: [] },
  ipv6: { ip: "ip6", type: "ipv6_addr", ttl: "ip6 hoplimit", icmp: "icmpv6", tooBig: ["packet-too-big"] },
} as const;

export function familyOf(address: string): Family {
  return address.includes(":") ? "ipv6" : "ipv4";
}

/**
 * `toOwner` and the rules of `search` are `dup to … drop`. The copy is not tracked, and the original is dropped before
 * conntrack stores it. If the lookup finds no node, neither happens.
 */
export function passOnRules(family: Family, toOwner: string, search: readonly string[]): string[] {
  const { ttl } = words[family];
  return [
    `${ttl} > ${passedTtl} ${ttl} set ${passedTtl} ${toOwner}`,
    ...search,
    `${ttl} set ${returnedTtl} ${toOwner}`,
  ];
}

export function isIcmpError(family: Family): string {
  const { icmp, tooBig } = words[family];
  return `${icmp} type { ${["destination-unreachable", "time-exceeded", "parameter-problem", ...tooBig].join(", ")} }`;
}

/**
 * UDP has no first packet, so a flow counts as old if it is seen while its address is in the set `learning_udp`. `isOld`
 * matches such a flow, for as long as conntrack would remember it. If the set is full, further flows count as new.
 */
export function udpFlows(family: Family): { set: NftSet; learn: string; isOld: string } {
  const { ip, type } = words[family];
  const flow = `${ip} saddr . udp sport . ${ip} daddr . udp dport`;
  const key = `${type} . inet_service . ${type} . inet_service`;
  return {
    set: nftSet(`type ${key}; flags dynamic, timeout; timeout 2m; size 65535;`),
    learn: `update @udp_flows { ${flow} }`,
    isOld: `${flow} @udp_flows update @udp_flows { ${flow} }`,
  };
}
