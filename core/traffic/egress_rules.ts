/*
 * The nftables tables of `metallb.io/egress`. A Pod's own node translates its source, and sends straight out. The reply
 * comes to whichever node announces the address. That node passes it on as it does buckets (pass_on.ts): its home is
 * the node whose slice has the port. The search finds connections from before a change of the slices.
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
  familyOf,
  familyTables,
  isIcmpError,
  passOnRules,
  returnedTtl,
  unlessUnknown,
  words,
} from "./pass_on.ts";
import { interval } from "./return_rules.ts";
import type { PortRange } from "./slices.ts";

export interface EgressRules {
  readonly sources: readonly SourceRule[];
  readonly replies: readonly ReplyRule[];
  /** The cluster's Pods, Services and nodes. */
  readonly inside: readonly AddressRange[];
}

/** For Pods on this node. */
export interface SourceRule {
  readonly address: string;
  readonly pods: readonly string[];
  /** Undefined: they stay as they are. */
  readonly ports: PortRange | undefined;
  /** Replies come to this node alone, so they need no port to find it. */
  readonly isAnyProtocol: boolean;
  /** Undefined: all. */
  readonly destinations: readonly AddressRange[] | undefined;
  /** The statement that sends a packet to the gateway of `metallb.io/return-via`. */
  readonly setMark: string | undefined;
}

export interface ReplyRule {
  readonly address: string;
  /** Of the Services on it. */
  readonly servicePorts: readonly number[];
  /** Of the other nodes. */
  readonly slices: readonly (PortRange & { readonly gateway: string })[];
  /** The gateways to the first node in the order of search, if that comes before this node, and to the one after this. */
  readonly first: string | undefined;
  readonly next: string | undefined;
}

/** docs/kernel.md says why. */
const priorities = { replies: -123, gateway: 399, postrouting: 90 } as const;
/** Where an ICMP error quotes the source port, in bits from its own header. */
const quotedPort = { ipv4: "@th,224,16", ipv6: "@th,384,16" } as const;
const hasPorts = "meta l4proto { tcp, udp }";

export function egressTables({ sources, replies, inside }: EgressRules): KernelState {
  return familyTables("metallb_egress", (family) => {
    const isOurs = ({ address }: { address: string }): boolean => familyOf(address) === family;
    const parts = [
      ...ofReplies(family, replies.filter(isOurs)),
      ...ofSources(family, sources.filter(isOurs), inside),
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

/** A node without such a Pod has none of this. */
function ofSources(
  family: Family,
  sources: readonly SourceRule[],
  inside: readonly AddressRange[],
): TablePart[] {
  const { ip, type } = words[family];
  const listed = (ranges: readonly AddressRange[]): string[] =>
    mergeRanges(ranges.filter(({ first }) => first.family === family)).map(interval);
  const chains: Record<string, NftChain> = {};
  /** A map from each Pod to a chain with its rule. */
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
    // IPVS has changed the destination without a word to conntrack.
    `ct original ${ip} daddr @inside accept`,
    `${ip} daddr @inside accept`,
    // Whoever on the LAN sends with a Pod's address is no Pod.
    "iifname @interfaces accept",
  ];
  chains.postrouting = {
    hook: { type: "nat", name: "postrouting", priority: priorities.postrouting },
    rules: [
      ...unlessOutward,
      // A Pod network need not use the Nodes' podCIDRs. It then has a tunnel, or routes by way of the nodes.
      // Only the next hop can be seen here, so a default route by way of a node counts too (docs/egress.md).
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

function ofReplies(family: Family, all: readonly ReplyRule[]): TablePart[] {
  const { ip, type, ttl } = words[family];
  const replies = all.filter(({ slices, first, next }) => slices.length > 0 || (first ?? next));
  if (replies.length === 0) return [];
  const nameOf = ({ address }: ReplyRule): string => `to_${ruleMark(address)}`;
  const chains: Record<string, NftChain> = {
    prerouting: {
      hook: { type: "filter", name: "prerouting", priority: priorities.replies },
      rules: [...unlessUnknown, `${ip} daddr @addresses ${ttl} > ${returnedTtl} goto unknown`],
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
    // A reply begins nothing.
    take_new: { rules: [] },
  };
  for (const rule of replies) {
    chains[nameOf(rule)] = passingChain(family, rule, "th dport");
    chains[`${nameOf(rule)}_errors`] = passingChain(family, rule, quotedPort[family]);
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

function passingChain(
  family: Family,
  { servicePorts, slices, first, next }: ReplyRule,
  port: string,
): NftChain {
  const to = (gateway: string | undefined): string => (gateway ? `dup to ${gateway} drop` : "continue");
  const homes = slices.map((slice) => `${rangeText(slice)} : ${slice.gateway}`).join(", ");
  const home = to(homes && `${port} map { ${homes} }`);
  return {
    feature: "passing",
    rules: [
      ...(servicePorts.length > 0 ? [`${port} { ${servicePorts.join(", ")} } accept`] : []),
      ...passOnRules(family, { home, first: to(first), next: [to(next)] }),
    ],
  };
}

function rangeText({ first, last }: PortRange): string {
  return first === last ? `${first}` : `${first}-${last}`;
}
