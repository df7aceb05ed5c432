/*
 * The nftables tables for `metallb.io/egress`, which gives the outgoing connections of Pods their Service's address.
 *
 * A Pod's own node applies SNAT and sends the packet straight out. The reply arrives at whichever node announces the
 * address. That node forwards it (forwarding.ts) to the node whose source port range, or slice, contains the port. If
 * that node has no conntrack entry because the slices have changed, the reply visits the other nodes.
 */
import {
  isLeaseOver,
  type KernelState,
  leaseSet,
  type NftChain,
  nftSet,
  nftTable,
  noTable,
  ruleMark,
} from "#core/kernel/mod.ts";
import { type AddressRange, type Family, mergeRanges } from "#core/net/mod.ts";
import { clientSets, unlessFromClient } from "./clients.ts";
import {
  acceptKnownConnections,
  familyOf,
  familyTables,
  forwardingRules,
  isIcmpError,
  nftSyntax,
  returnedTtl,
} from "./forwarding.ts";
import type { PortRange } from "./port_slices.ts";
import { interval } from "./return_rules.ts";

/** The input of {@link egressTables}. */
export interface EgressRules {
  readonly sources: readonly SourceRule[];
  readonly replies: readonly ReplyRule[];
  /** The addresses of the cluster's Pods, Services and nodes. Connections to them are not translated. */
  readonly inside: readonly AddressRange[];
}

/** Gives the outgoing connections of some Pods on this node a Service's address as their source. */
export interface SourceRule {
  readonly address: string;
  readonly pods: readonly string[];
  /** The source ports to use. Undefined leaves the ports unchanged. */
  readonly ports: PortRange | undefined;
  /** Protocols without ports are translated too. That is possible if all replies arrive at this node. */
  readonly isAnyProtocol: boolean;
  /** The destinations to which the rule applies. Undefined means all. */
  readonly destinations: readonly AddressRange[] | undefined;
  /** The statement that sends a packet to the gateway of `metallb.io/return-via`. */
  readonly setMark: string | undefined;
}

/** Forwards the replies that arrive for a Service's address to the node that has the connection. */
export interface ReplyRule {
  readonly address: string;
  /** The ports of the Services on the address. Packets to them are requests, and not replies. */
  readonly servicePorts: readonly number[];
  /** The source port ranges of the other nodes, each with the next hop to its node. */
  readonly slices: readonly (PortRange & { readonly gateway: string })[];
  /** The next hop to the first node in the search order, unless that is this node. */
  readonly first: string | undefined;
  /** The next hop to the node after this one in the search order. */
  readonly next: string | undefined;
}

/** The priorities are explained in docs/internals/kernel.md. */
const priorities = { replies: -123, gateway: 399, postrouting: 90 } as const;
/** The position at which an ICMP error quotes the source port, in bits from the ICMP header. */
const quotedPort = { ipv4: "@th,224,16", ipv6: "@th,384,16" } as const;
const hasPorts = "meta l4proto { tcp, udp }";

export function egressTables({ sources, replies, inside }: EgressRules): KernelState {
  return familyTables("metallb_egress", (family) => {
    const isOurs = ({ address }: { address: string }): boolean => familyOf(address) === family;
    const parts = [
      ...replyRulesOf(family, replies.filter(isOurs)),
      ...sourceRulesOf(family, sources.filter(isOurs), inside),
    ];
    const sets = Object.assign({ ...clientSets, lease: leaseSet }, ...parts.map(({ sets }) => sets));
    const chains = Object.assign({}, ...parts.map(({ chains }) => chains));
    return parts.length > 0 ? nftTable(sets, chains) : noTable;
  });
}

interface TablePart {
  readonly sets: Parameters<typeof nftTable>[0];
  readonly chains: Record<string, NftChain>;
}

/** Returns the SNAT rules, or nothing if no Pod on this node uses egress. */
function sourceRulesOf(
  family: Family,
  sources: readonly SourceRule[],
  inside: readonly AddressRange[],
): TablePart[] {
  const { ip, type } = nftSyntax[family];
  const listed = (ranges: readonly AddressRange[]): string[] =>
    mergeRanges(ranges.filter(({ first }) => first.family === family)).map(interval);
  const chains: Record<string, NftChain> = {};
  /** Returns the elements of a map from each Pod to a chain with its rule, and adds those chains. */
  const byPod = (kind: string, statementOf: (source: SourceRule) => string | undefined) =>
    sources.flatMap((source) => {
      const [statement, destinations] = [
        statementOf(source),
        source.destinations && listed(source.destinations),
      ];
      if (statement === undefined || destinations?.length === 0) return [];
      const rule = [
        ...(source.isAnyProtocol ? [] : [hasPorts]),
        ...(destinations ? [`${ip} daddr { ${destinations.join(", ")} }`] : []),
        statement,
      ].join(" ");
      const name = `${kind}_${ruleMark(rule)}`;
      chains[name] = { rules: [rule] };
      return source.pods.map((pod) => [pod, { value: `goto ${name}` }] as const);
    });
  const translated = byPod(
    "source",
    ({ address, ports }) =>
      `snat to ${ports ? `${family === "ipv6" ? `[${address}]` : address}:${rangeText(ports)}` : address}`,
  );
  const marked = byPod("gateway", ({ setMark }) => setMark);
  if (translated.length === 0) return [];
  const unlessOutward = [
    `${ip} saddr != @pods accept`,
    `${isLeaseOver} accept`,
    "ct status dnat accept",
    // IPVS changes the destination without recording that in conntrack.
    `ct original ${ip} daddr @inside accept`,
    `${ip} daddr @inside accept`,
    // A host on the LAN may send with a Pod's address, and must not get the Service's address.
    "iifname @interfaces accept",
  ];
  chains.postrouting = {
    hook: { type: "nat", name: "postrouting", priority: priorities.postrouting },
    rules: [
      ...unlessOutward,
      // A Pod network need not use the Nodes' podCIDRs. It then has a tunnel, or routes through the nodes. Only the
      // next hop is visible here, so a default route through a node counts too (docs/egress.md).
      "oifname != @interfaces accept",
      `rt ${ip} nexthop @inside accept`,
      `${ip} saddr vmap @sources`,
    ],
  };
  if (marked.length > 0)
    chains.gateway = {
      hook: { type: "filter", name: "prerouting", priority: priorities.gateway },
      rules: ["ct status confirmed accept", ...unlessOutward, `${ip} saddr vmap @gateways`],
    };
  const sets = {
    pods: nftSet(
      `type ${type};`,
      translated.map(([pod]) => pod),
    ),
    sources: nftSet(`type ${type} : verdict;`, translated),
    gateways: nftSet(`type ${type} : verdict;`, marked),
    inside: nftSet(`type ${type}; flags interval;`, listed(inside)),
  };
  return [{ sets, chains }];
}

function replyRulesOf(family: Family, all: readonly ReplyRule[]): TablePart[] {
  const { ip, type, ttl } = nftSyntax[family];
  const replies = all.filter(({ slices, first, next }) => slices.length > 0 || (first ?? next));
  if (replies.length === 0) return [];
  const nameOf = ({ address }: ReplyRule): string => `to_${ruleMark(address)}`;
  const chains: Record<string, NftChain> = {
    prerouting: {
      hook: { type: "filter", name: "prerouting", priority: priorities.replies },
      rules: [...acceptKnownConnections, `${ip} daddr @addresses ${ttl} > ${returnedTtl} goto unknown`],
    },
    unknown: {
      rules: [
        `${isLeaseOver} accept`,
        ...unlessFromClient("accept"),
        "tcp flags & (syn | ack) == syn accept",
        `${hasPorts} ${ip} daddr vmap @replies`,
        `${isIcmpError(family)} ${ip} daddr vmap @errors`,
      ],
    },
    // A reply never opens a connection.
    take_new: { rules: [] },
  };
  for (const rule of replies) {
    chains[nameOf(rule)] = forwardingChain(family, rule, "th dport");
    chains[`${nameOf(rule)}_errors`] = forwardingChain(family, rule, quotedPort[family]);
  }
  const mapTo = (suffix: string) =>
    nftSet(
      `type ${type} : verdict;`,
      replies.map((rule) => [rule.address, { value: `goto ${nameOf(rule)}${suffix}` }]),
    );
  const addresses = nftSet(
    `type ${type};`,
    replies.map(({ address }) => address),
  );
  return [{ sets: { addresses, replies: mapTo(""), errors: mapTo("_errors") }, chains }];
}

function forwardingChain(
  family: Family,
  { servicePorts, slices, first, next }: ReplyRule,
  port: string,
): NftChain {
  const to = (gateway: string | undefined): string => (gateway ? `dup to ${gateway} drop` : "continue");
  const owners = slices.map((slice) => `${rangeText(slice)} : ${slice.gateway}`).join(", ");
  const owner = to(owners && `${port} map { ${owners} }`);
  return {
    feature: "passing",
    rules: [
      ...(servicePorts.length > 0 ? [`${port} { ${servicePorts.join(", ")} } accept`] : []),
      ...forwardingRules(family, { owner, first: to(first), next: [to(next)] }),
    ],
  };
}

function rangeText({ first, last }: PortRange): string {
  return first === last ? `${first}` : `${first}-${last}`;
}
