/*
 * The nftables tables of `metallb.io/serve-from: all-nodes`. One lookup leads from a port to the chain of its members,
 * and one from the flow's hash to a node. Ports with the same members share a chain. The tables are apart from those
 * with the counters, which are listed at each scrape.
 */
import { sha256 } from "#core/bytes/mod.ts";
import { checkHopLimit } from "#core/delivery/mod.ts";
import type { Family } from "#core/net/mod.ts";
import { type BucketMember, bucketCount, bucketOwners, searchOrder } from "./buckets.ts";
import {
  chainLines,
  elements,
  families,
  familyOf,
  isIcmpError,
  type NftScript,
  passedTtl,
  passOnRules,
  removal,
  returnedTtl,
  scriptOf,
  timed,
  udpFlows,
  words,
} from "./pass_on.ts";

/** Times are steady ms. */
export interface BucketRules {
  readonly node: string;
  /** Packets on other interfaces are from this node's Pods, and stay. */
  readonly interfaces: readonly string[];
  readonly ports: readonly PortRule[];
  /** The kernel ends the rules then, so that they do not outlive the speakers. */
  readonly untilMs: number;
}

/** The ports of one Service on one address. */
export interface PortRule {
  readonly address: string;
  /** As `portKey` writes them. */
  readonly ports: readonly string[];
  readonly table: BucketTable;
  readonly learnsUdpUntilMs: number;
}

export interface BucketTable {
  /** The same for equal tables. */
  readonly name: string;
  /** This node has no gateway. */
  readonly members: readonly (BucketMember & { readonly gateway: string | undefined })[];
  /** `sessionAffinity: ClientIP`: the client's port is not hashed. */
  readonly isSticky: boolean;
}

const namePattern = /^t[0-9a-f]{16}$/;

export function bucketTable(members: BucketTable["members"], isSticky: boolean): BucketTable {
  const digest = sha256(new TextEncoder().encode(JSON.stringify([members, isSticky])));
  return { name: `t${digest.subarray(0, 8).toHex()}`, members, isSticky };
}

export function portKey({ protocol, port }: { readonly protocol: string; readonly port: number }): string {
  return `${protocol.toLowerCase()} . ${port}`;
}

/** Just before the counters, so that a packet counts on the node that serves it. */
const priority = -121;
const maps = ["owner", "first", "next"] as const;

/** Where an ICMP error quotes the client's address and port, in bits from its own header. */
const quoted = {
  ipv4: ["@th,192,32", "@th,240,16"],
  ipv6: ["@th,256,128", "@th,400,16"],
} as const;

/** The names of the chains that the kernel has, by table. A table that is left out is made anew. */
export type FoundChains = Map<string, readonly string[]>;

export const bucketNftTables: readonly string[] = families.map(tableOf);

/**
 * `installed` is what the last scripts installed, or else what the previous speaker has left.
 *
 * A transaction is not atomic for a packet that is on its way through the table: it sees the old rules with the new
 * elements. In a chain that is just being added or deleted it finds no node, stays here, and gets a reset. So one
 * transaction adds chains, the next points the ports to them, and the last deletes the old ones.
 */
export function bucketScripts(
  installed: BucketRules | FoundChains,
  wanted: BucketRules,
  nowMs: number,
): NftScript[] {
  const known = installed instanceof Map ? undefined : installed;
  const cleanups: NftScript[] = [];
  const changes = families.flatMap((family) => {
    const table = tableOf(family);
    const found = installed instanceof Map ? installed.get(table) : undefined;
    const portsOf = (rules?: BucketRules) =>
      rules?.ports.filter(({ address }) => familyOf(address) === family) ?? [];
    const [before, after] = [portsOf(known), portsOf(wanted)];
    if (after.length === 0) return scriptOf(table, known && before.length === 0 ? [] : removal(table));
    const [had, has] = [tablesIn(before), tablesIn(after)];
    const isFirst = before.length === 0;
    const additions = [
      ...(isFirst ? declarations(family, table) : []),
      ...has
        .values()
        .flatMap((each) => (had.has(each.name) ? [] : tableLines(family, table, each, wanted.node))),
    ];
    const change = [
      ...interfaceLines(table, isFirst ? undefined : known?.interfaces, wanted.interfaces),
      ...portLines(table, { ...wanted, ports: after }, nowMs),
    ];
    if (isFirst && !found) return scriptOf(table, [...removal(table), ...additions, ...change]);
    const existing = found?.filter((name) => namePattern.test(name)) ?? [...had.keys()];
    const deletions = existing.flatMap((name) => (has.has(name) ? [] : deletion(table, name)));
    cleanups.push(...scriptOf(table, deletions));
    return [...scriptOf(table, additions), ...scriptOf(table, change)];
  });
  return [...changes, ...cleanups];
}

function tableOf(family: Family): string {
  return `${words[family].ip} metallb_buckets`;
}

function tablesIn(ports: readonly PortRule[]): Map<string, BucketTable> {
  return new Map(ports.map(({ table }) => [table.name, table]));
}

function declarations(family: Family, table: string): string[] {
  const { ip, type, ttl } = words[family];
  const udp = udpFlows(family, table);
  return [
    `add table ${table}`,
    `add set ${table} interfaces { type ifname; }`,
    `add map ${table} ports { type ${type} . inet_proto . inet_service : verdict; flags timeout; }`,
    `add map ${table} errors { type ${type} : verdict; flags timeout; }`,
    `add set ${table} learning_udp { type ${type}; flags timeout; }`,
    udp.declaration,
    ...chainLines(table, {
      prerouting: {
        hook: `filter hook prerouting priority ${priority}`,
        rules: ["ct status confirmed accept", `iifname @interfaces ${ttl} > ${returnedTtl} goto unknown`],
      },
      unknown: {
        rules: [
          // The delivery check is about this node.
          `${ttl} ${checkHopLimit} accept`,
          // A lookup during a change may find nothing. The second one finds the new chain.
          ...[1, 2].map(() => `${ip} daddr . meta l4proto . th dport vmap @ports`),
          `${isIcmpError(family)} ${ip} daddr vmap @errors`,
        ],
      },
      take_new: {
        rules: [
          "tcp flags & (syn | ack) == syn accept",
          `${ip} daddr @learning_udp ${udp.learn}`,
          `${udp.isOld} return`,
          "meta l4proto != tcp accept",
        ],
      },
    }),
  ];
}

function tableLines(
  family: Family,
  table: string,
  { name, members, isSticky }: BucketTable,
  own: string,
): string[] {
  const { ip, ttl } = words[family];
  const gateways = new Map(members.map(({ node, gateway }) => [node, gateway]));
  const nodes = { owner: bucketOwners(members), ...searchOrder(members, own) };
  const toOwnerTtl = passedTtl - 1;
  const rulesFor = (client: readonly string[], isError: boolean): string[] => {
    const hash = `jhash ${client.slice(0, isSticky ? 1 : 2).join(" . ")} mod ${bucketCount} seed 0x1`;
    const to = (map: (typeof maps)[number]): string => `dup to ${hash} map @${name}_${map} drop`;
    // A sender may take this node for the owner a moment before this one learns which UDP flows are old.
    const atOwner = [
      `meta l4proto udp ${ttl} ${toOwnerTtl} ${to("owner")}`,
      `${ttl} >= ${toOwnerTtl} jump take_new`,
    ];
    return passOnRules(family, to("owner"), [
      ...(isError ? [] : atOwner),
      `${ttl} >= ${toOwnerTtl} ${ttl} set ${toOwnerTtl} ${to("first")}`,
      `${ttl} > ${returnedTtl + 1} ${to("next")}`,
    ]);
  };
  return [
    ...maps.flatMap((map) => {
      const entries = nodes[map].flatMap((node, bucket) => {
        const gateway = node && gateways.get(node);
        return gateway ? `${bucket} : ${gateway}` : [];
      });
      // Any integer of 32 bits will do as the key. With `typeof jhash`, nft 1.0.6 crashes when it lists the map.
      return [
        `add map ${table} ${name}_${map} { typeof meta length : ${ip} daddr; }`,
        ...elements("add", table, `${name}_${map}`, entries),
      ];
    }),
    ...chainLines(table, {
      [name]: { rules: rulesFor([`${ip} saddr`, "th sport"], false).concat("accept") },
      [`${name}_errors`]: { rules: rulesFor(quoted[family], true) },
    }),
  ];
}

function deletion(table: string, name: string): string[] {
  return [
    ...[name, `${name}_errors`].flatMap((chain) => [
      `flush chain ${table} ${chain}`,
      `delete chain ${table} ${chain}`,
    ]),
    ...maps.map((map) => `delete map ${table} ${name}_${map}`),
  ];
}

function interfaceLines(
  table: string,
  before: readonly string[] | undefined,
  after: readonly string[],
): string[] {
  if (before?.join() === after.join()) return [];
  const names = after.map((name) => `"${name}"`);
  return [`flush set ${table} interfaces`, ...elements("add", table, "interfaces", names)];
}

/** All are replaced, because deleting an element that has expired is an error. */
function portLines(table: string, { ports, untilMs }: BucketRules, nowMs: number): string[] {
  // Two Services with one port on one address are not ours to choose between; the same key twice would be an error.
  const chains = new Map(
    ports.flatMap((rule) => rule.ports.map((port) => [`${rule.address} . ${port}`, rule.table.name])),
  );
  const byAddress = [...Map.groupBy(ports, ({ address }) => address)];
  const contents = {
    "map ports": [...chains].flatMap(([key, name]) => timed(key, untilMs, nowMs, `jump ${name}`)),
    "map errors": byAddress.flatMap(([address, [first]]) =>
      timed(address, untilMs, nowMs, `goto ${first?.table.name}_errors`),
    ),
    "set learning_udp": byAddress.flatMap(([address, all]) =>
      timed(address, Math.max(...all.map(({ learnsUdpUntilMs }) => learnsUdpUntilMs)), nowMs),
    ),
  };
  return Object.entries(contents).flatMap(([object, all]) => {
    const [kind, name = ""] = object.split(" ");
    return [`flush ${kind} ${table} ${name}`, ...elements("add", table, name, all)];
  });
}
