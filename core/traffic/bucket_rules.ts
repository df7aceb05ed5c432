/*
 * The nftables tables for `metallb.io/serve-from: all-nodes`. They forward each packet to the node that owns the
 * client's hash bucket; forwarding.ts explains how.
 *
 * One lookup leads from the Service port to a chain, and a second one from the flow's hash to a node. Ports with the
 * same nodes share a chain. These tables are separate from those with the traffic counters, which are listed at each
 * scrape.
 *
 * When a bucket's owner dies, the node that receives a new TCP connection keeps it, until the speaker has divided the buckets again.
 * That rule exists in advance (dead_node_set.ts). It leaves UDP alone, because a flow of a working owner would change its Pod.
 *
 * The delivery check tests whether a node delivers a Service's traffic to a Pod.
 */
import { sha256 } from "#core/bytes/mod.ts";
import { checkHopLimit } from "#core/delivery/mod.ts";
import {
  formatClassId,
  isLeaseOver,
  type KernelState,
  leaseSet,
  type NftChain,
  type NftElement,
  type NftSet,
  type NftTable,
  nftSet,
  nftTable,
  noTable,
  ruleMark,
} from "#core/kernel/mod.ts";
import type { Family } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { type BucketNode, bucketCount, bucketOwners, searchOrder } from "./buckets.ts";
import { clientSets, unlessFromClient } from "./clients.ts";
import {
  clearPriority,
  deadNodeChains,
  deadNodeSets,
  isAnyNodeDead,
  isNodeDead,
  nodeNumber,
} from "./dead_node_set.ts";
import {
  acceptKnownConnections,
  familyOf,
  familyTables,
  forwardedTtl,
  forwardingRules,
  isIcmpError,
  nftSyntax,
  returnedTtl,
  takeNewChain,
  udpFlows,
} from "./forwarding.ts";

/** The input of {@link bucketTables}: this node's name, and the Service ports that all nodes serve. */
export interface BucketRules {
  readonly node: string;
  readonly ports: readonly PortRule[];
}

/** The ports of one Service on one address. */
export interface PortRule {
  readonly address: string;
  /** The ports in the format of {@link portKey}. */
  readonly ports: readonly string[];
  readonly table: BucketTable;
  /** UDP flows that are seen until this time count as existing ones, which another node may be serving. */
  readonly learnsUdpUntilMs: SteadyMs;
}

/** The nodes among which the clients of a port are divided. */
export interface BucketTable {
  /** A hash of the other fields, so that equal tables share their chains. */
  readonly name: string;
  /** Each node with the next hop that leads to it. The local node has no next hop. */
  readonly bucketNodes: readonly (BucketNode & { readonly gateway: string | undefined })[];
  /** The Service has `sessionAffinity: ClientIP`, so the client's port is not hashed. */
  readonly isSticky: boolean;
}

/** The most different bucket tables on one node. docs/limits.md says what happens beyond that. */
export const bucketTablesMax = 32;

export function bucketTable(bucketNodes: BucketTable["bucketNodes"], isSticky: boolean): BucketTable {
  const digest = sha256(new TextEncoder().encode(JSON.stringify([bucketNodes, isSticky])));
  return { name: `t${digest.subarray(0, 8).toHex()}`, bucketNodes, isSticky };
}

/** Formats a protocol and port as an nftables concatenation, such as `tcp . 80`. */
export function portKey({ protocol, port }: { readonly protocol: string; readonly port: number }): string {
  return `${protocol.toLowerCase()} . ${port}`;
}

/** The chain's priority is explained in docs/internals/kernel.md. */
const priority = -121;
const directPortsMax = 10;
const maps = ["owner", "first", "next"] as const;

/** The positions at which an ICMP error quotes the client's address and port, in bits from the ICMP header. */
const quoted = {
  ipv4: ["@th,192,32", "@th,240,16"],
  ipv6: ["@th,256,128", "@th,400,16"],
} as const;

/** Builds the tables for IPv4 and IPv6. The maps of `previous` are reused, because each has hundreds of elements. */
export function bucketTables(rules: BucketRules, previous?: KernelState): KernelState {
  return familyTables("metallb_buckets", (family) => {
    const before = previous?.tables?.get(`${nftSyntax[family].ip} metallb_buckets`);
    const ports = rules.ports.filter(({ address }) => familyOf(address) === family);
    return ports.length > 0 ? tableOf(family, { ...rules, ports }, before) : noTable;
  });
}

function tableOf(family: Family, { node, ports }: BucketRules, previous = noTable): NftTable {
  const { type } = nftSyntax[family];
  const byAddress = [...Map.groupBy(ports, ({ address }) => address)];
  const sets: Record<string, NftSet> = {
    ...clientSets,
    ...deadNodeSets,
    // These two maps keep the flag `timeout`, because the kernel cannot change the flags of a map that the previous speaker has left.
    ports: nftSet(
      `type ${type} . inet_proto . inet_service : verdict; flags timeout;`,
      ports.flatMap((rule) => {
        const verdict = { value: `jump ${ownChainOf(rule) ?? rule.table.name}` };
        return rule.ports.map((port) => [`${rule.address} . ${port}`, verdict] as const);
      }),
    ),
    errors: nftSet(
      `type ${type} : verdict; flags timeout;`,
      byAddress.map(([address, [first]]) => [address, { value: `goto ${first?.table.name}_errors` }]),
    ),
    learning_udp: nftSet(
      `type ${type}; flags timeout;`,
      byAddress.map(([address, all]) => [
        address,
        { untilMs: Math.max(...all.map((rule) => rule.learnsUdpUntilMs)) },
      ]),
    ),
    lease: leaseSet,
    udp_flows: udpFlows(family),
  };
  const chains = commonChains(family);
  for (const table of new Map(ports.map(({ table }) => [table.name, table])).values()) {
    const { name } = table;
    for (const map of maps) {
      const set = `${name}_${map}`;
      sets[set] = previous.sets.get(set) ?? mapOf(family, table, map, node);
    }
    const ifOwnerIsDead = canReplaceOwners(table, node)
      ? [`${isNewFromClient(family)} ${isAnyNodeDead} jump ${name}_dead`]
      : [];
    if (ifOwnerIsDead.length > 0) {
      sets[`${name}_nodes`] = previous.sets.get(`${name}_nodes`) ?? ownerNumbers(table);
      chains[`${name}_dead`] = deadOwnerChain(family, table);
    }
    chains[name] = { rules: [...ifOwnerIsDead, ...rulesOf(family, table, false), "accept"] };
    chains[`${name}_errors`] = { rules: rulesOf(family, table, true) };
  }
  for (const rule of ports) {
    const name = ownChainOf(rule);
    if (name) chains[name] = { rules: [`goto ${rule.table.name}`] };
  }
  return nftTable(sets, chains);
}

/** Many ports reach their table through a chain of their own, so that a failover changes one rule and not every port. */
function ownChainOf({ address, ports }: PortRule): string | undefined {
  return ports.length > directPortsMax ? `ports_${ruleMark(`${address} . ${ports[0]}`)}` : undefined;
}

function commonChains(family: Family): Record<string, NftChain> {
  const { ip, ttl } = nftSyntax[family];
  return {
    ...deadNodeChains,
    prerouting: {
      hook: { type: "filter", name: "prerouting", priority },
      rules: [
        ...acceptKnownConnections,
        ...unlessFromClient("accept"),
        `${ttl} > ${returnedTtl} goto unknown`,
      ],
    },
    unknown: {
      rules: [
        `${isLeaseOver} accept`,
        // A packet of the delivery check tests this very node, so it is not forwarded.
        `${ttl} ${checkHopLimit} accept`,
        // A lookup may find nothing while the map is being changed. The second lookup then finds the new chain.
        ...[1, 2].map(() => `${ip} daddr . meta l4proto . th dport vmap @ports`),
        `${isIcmpError(family)} ${ip} daddr vmap @errors`,
      ],
    },
    take_new: takeNewChain(family, "accept"),
  };
}

function mapOf(
  family: Family,
  { bucketNodes }: BucketTable,
  map: (typeof maps)[number],
  own: string,
): NftSet {
  const gateways = new Map(bucketNodes.map(({ node, gateway: value }) => [node, { value }]));
  const nodes = map === "owner" ? bucketOwners(bucketNodes) : searchOrder(bucketNodes, own)[map];
  const elements = nodes.flatMap((node, bucket): [string, NftElement][] => {
    const gateway = gateways.get(node ?? own);
    return gateway?.value ? [[`${bucket}`, gateway]] : [];
  });
  // Any integer of 32 bits will do as the key. With `typeof jhash`, nft 1.0.6 crashes when it lists the map.
  return nftSet(`typeof meta length : ${nftSyntax[family].ip} daddr;`, elements);
}

/** A node without a weight may have no Pod, or be draining. With session affinity, a client would change its Pod twice. */
function canReplaceOwners({ bucketNodes, isSticky }: BucketTable, own: string): boolean {
  return !isSticky && bucketNodes.some(({ node, weight }) => node === own && weight > 0);
}

function isNewFromClient(family: Family): string {
  return `tcp flags & (syn | ack) == syn ${nftSyntax[family].ttl} > ${forwardedTtl}`;
}

function ownerNumbers({ bucketNodes }: BucketTable): NftSet {
  const numbers = new Map(bucketNodes.map(({ node }) => [node, { value: formatClassId(nodeNumber(node)) }]));
  return nftSet(
    "typeof meta length : meta priority;",
    bucketOwners(bucketNodes).map((node = "", bucket) => [`${bucket}`, numbers.get(node) ?? {}]),
  );
}

function deadOwnerChain(family: Family, table: BucketTable): NftChain {
  const loadOwner = `meta priority set ${hashOf(family, table, false)} map @${table.name}_nodes`;
  return { rules: [`${loadOwner} ${isNodeDead} ${clearPriority} accept`, clearPriority] };
}

function hashOf(family: Family, { isSticky }: BucketTable, isError: boolean): string {
  const client = isError ? quoted[family] : [`${nftSyntax[family].ip} saddr`, "th sport"];
  return `jhash ${client.slice(0, isSticky ? 1 : 2).join(" . ")} mod ${bucketCount} seed 0x1`;
}

function rulesOf(family: Family, table: BucketTable, isError: boolean): string[] {
  const hash = hashOf(family, table, isError);
  const to = (map: (typeof maps)[number]): string => `dup to ${hash} map @${table.name}_${map} drop`;
  return forwardingRules(family, { owner: to("owner"), first: to("first"), next: [to("next")] });
}
