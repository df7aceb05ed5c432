/* What a speaker keeps in the kernel, as data. The same types hold what is wanted and what was found. */
import type { Family, Prefix } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";

/** What is left out belongs to somebody else. What is empty must not exist. */
export interface KernelState {
  readonly tables?: ReadonlyMap<TableName, NftTable>;
  /** Our routes in the table `main`. */
  readonly main?: Routing;
  /** Our rules, and our routes in all other tables. */
  readonly policy?: Routing;
}

/** A table's name with its family, as `nft` writes it, such as `ip6 metallb`. */
export type TableName = `${"ip" | "ip6" | "inet"} ${string}`;

export interface NftTable {
  /** Sets and maps. */
  readonly sets: ReadonlyMap<string, NftSet>;
  readonly chains: ReadonlyMap<string, NftChain>;
  /** This is set on a table that was found in the kernel if nothing in it can be kept. */
  readonly isUnusable?: boolean;
}

export interface NftSet {
  readonly kind: "set" | "map";
  /** What stands between the braces, such as `type ipv4_addr; counter;`. A set that needs another one needs another name. */
  readonly declaration: string;
  /**
   * The elements by key, as `nft` writes it. Undefined means in a desired set that packets fill it, and in a found set that they
   * are unknown.
   */
  readonly elements?: ReadonlyMap<string, NftElement>;
  /** A desired set that can be large has its elements here instead (shards.ts). They change in a transaction of their own. */
  readonly shards?: readonly ReadonlyMap<string, NftElement>[];
}

export interface NftElement {
  readonly value?: string;
  /** The kernel removes it then. */
  readonly untilMs?: SteadyMs;
  /** The counter of an element that was found in the kernel. */
  readonly counter?: { readonly packets: number; readonly bytes: number };
}

export interface NftChain {
  readonly hook?: { readonly type: string; readonly name: string; readonly priority: number };
  /** The rules in the syntax of `nft`. A rule that was found in the kernel is known only by its {@link ruleMark}. */
  readonly rules: readonly string[];
  /** A kernel may lack what these rules need. The table then goes without all chains of that feature. */
  readonly feature?: string;
}

export interface Routing {
  readonly routes: readonly KernelRoute[];
  readonly rules: readonly RoutingRule[];
}

export interface KernelRoute {
  readonly family: Family;
  readonly prefix: string;
  readonly table: number;
  /** As {@link sortedHops} returns them. */
  readonly nextHops: readonly NextHop[];
}

export interface NextHop {
  /** The gateway's address, without a zone. */
  readonly address: string;
  readonly interface: string;
}

export interface RoutingRule {
  readonly family: Family;
  readonly priority: number;
  /** `fwmark 0x1/0xf` or `tos 0x1c`. */
  readonly selector: string;
  readonly table: number;
  /** The table's default route does not count. */
  readonly skipsDefault?: boolean;
}

/** A route of another program in the table `main`. */
export interface ForeignRoute {
  readonly prefix: Prefix;
  /** Set if it has no gateway: the network is the node's own. */
  readonly device: string | undefined;
  /** The node's address there. */
  readonly source: string | undefined;
}

export const mainTable = 254;
/**
 * The metric of our routes in the table `main`. It is above those of DHCP clients and router advertisements, so that another
 * program's route wins at once.
 */
export const mainMetric = 4_096;

export const noTable: NftTable = { sets: new Map(), chains: new Map() };
export const noRouting: Routing = { routes: [], rules: [] };

/** Creates an nftables set. It is a map if its type has a colon. */
export function nftSet(
  declaration: string,
  elements?: Iterable<string | readonly [string, NftElement]>,
): NftSet {
  const entries =
    elements && Array.from(elements, (each) => (typeof each === "string" ? ([each, plain] as const) : each));
  return {
    kind: declaration.includes(" : ") ? "map" : "set",
    declaration,
    elements: entries && new Map(entries),
  };
}

const plain: NftElement = {};

export function nftTable(sets: Record<string, NftSet>, chains: Record<string, NftChain>): NftTable {
  return { sets: new Map(Object.entries(sets)), chains: new Map(Object.entries(chains)) };
}

export function isAbsent({ sets, chains, isUnusable }: NftTable): boolean {
  return sets.size + chains.size === 0 && !isUnusable;
}

export function isEmpty({ tables = new Map(), main = noRouting, policy = noRouting }: KernelState): boolean {
  return tables.values().every(isAbsent) && main.routes.length + policy.routes.length === 0;
}

/** A state with the same tables and routing areas, but with nothing in them. */
export function emptied({ tables = new Map(), main, policy }: KernelState): KernelState {
  return {
    tables: new Map(tables.keys().map((name) => [name, noTable])),
    main: main && noRouting,
    policy: policy && noRouting,
  };
}

export function withoutFeatures(table: NftTable, lacking: readonly string[]): NftTable {
  if (lacking.length === 0) return table;
  const chains = new Map(table.chains);
  // Other chains may still jump to them.
  for (const [name, { feature = "" }] of chains)
    if (lacking.includes(feature)) chains.set(name, { rules: [] });
  return { ...table, chains };
}

/** The sets that count are unknown in it, so they are filled anew. Thus counters start at 0 with each speaker. */
export function withoutCounts(table: NftTable): NftTable {
  const sets = new Map(table.sets);
  for (const [name, set] of sets)
    if (set.elements?.values().some(({ counter }) => counter))
      sets.set(name, { ...set, elements: undefined });
  return { ...table, sets };
}

export function sortedHops(nextHops: readonly NextHop[]): NextHop[] {
  const byText = new Map(nextHops.map((hop) => [`${hop.address} ${hop.interface}`, hop]));
  return [...byText].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, hop]) => hop);
}
