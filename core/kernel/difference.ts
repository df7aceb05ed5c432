/*
 * From what the kernel has to what it should have. Only this file knows the order.
 *
 * A transaction is not atomic for a packet that is on its way through a table: it may see the old rules with the new
 * elements. In a chain that is just being added or deleted it would find nothing. So whatever is new comes first, then
 * what points to it changes, and the old goes last. Routes and rules come before all tables and go after them, because
 * the tables' marks lead to them.
 */
import { sha256 } from "#core/bytes/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { Family } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { elementsOf } from "./shards.ts";
import {
  isAbsent,
  type KernelRoute,
  type KernelState,
  type NftChain,
  type NftElement,
  type NftSet,
  type NftTable,
  noRouting,
  noTable,
  type Routing,
  type RoutingRule,
  type TableName,
} from "./state.ts";

export type TableChange =
  | { readonly do: "add-table" | "delete-table" }
  | {
      readonly do: "add-chain" | "set-rules" | "delete-chain";
      readonly name: string;
      readonly chain: NftChain;
    }
  | { readonly do: "add-set" | "flush-set" | "delete-set"; readonly name: string; readonly set: NftSet }
  | {
      readonly do: "add-elements" | "delete-elements";
      readonly name: string;
      readonly elements: readonly (readonly [key: string, element: NftElement])[];
    };

export type RoutingChange =
  | { readonly do: "add" | "replace" | "delete"; readonly route: KernelRoute }
  | { readonly do: "add" | "delete"; readonly rule: RoutingRule };

export interface TableTransaction {
  readonly table: TableName;
  readonly changes: readonly TableChange[];
  /** The sets of the desired table. */
  readonly sets: NftTable["sets"];
}

/** One call of `nft` or `ip`. */
export type Transaction =
  | TableTransaction
  | { readonly family: Family; readonly changes: readonly RoutingChange[] };

/** A listing says only roughly when an element ends. */
const listingSlackMs = 2_000;

/**
 * The transactions that lead from the found state to the desired one. With `listedAt`, the times of elements are not compared,
 * and elements that have expired by then need not be found.
 */
export function difference(found: KernelState, wanted: KernelState, listedAt?: SteadyMs): Transaction[] {
  const routing = (["main", "policy"] as const).flatMap((area) =>
    wanted[area] ? routingChanges(found[area] ?? noRouting, wanted[area]) : [],
  );
  const byFamily = (changes: RoutingChange[]): Transaction[] =>
    Array.from(
      Map.groupBy(changes, (change) => ("route" in change ? change.route : change.rule).family),
      ([family, changes]) => ({ family, changes }),
    );
  const tables = [...(wanted.tables ?? [])].flatMap(([table, after]) =>
    tableSteps(found.tables?.get(table) ?? noTable, after, listedAt).map((changes) => ({
      table,
      changes,
      sets: after.sets,
    })),
  );
  return [
    ...byFamily(routing.filter((change) => change.do !== "delete")),
    ...tables.filter(({ changes }) => changes.length > 0),
    ...byFamily(routing.filter((change) => change.do === "delete")),
  ];
}

/** A rule's comment. The kernel prints a rule in other words than it was given. */
export function ruleMark(rule: string): string {
  return sha256(new TextEncoder().encode(rule)).subarray(0, 6).toHex();
}

function tableSteps(found: NftTable, wanted: NftTable, listedAt?: SteadyMs): TableChange[][] {
  if (found === wanted) return [];
  // Deleting a table that does not exist is an error.
  const removal: TableChange[] = [{ do: "add-table" }, { do: "delete-table" }];
  if (isAbsent(wanted)) return isAbsent(found) ? [] : [removal];
  // No packet is in a table that does not exist, so one step will do.
  if (isAbsent(found) || found.isUnusable) {
    const content = additions(wanted.sets, wanted.chains);
    return [
      [...(found.isUnusable ? removal : []), { do: "add-table" }, ...content],
      shardChanges(noTable, wanted),
    ];
  }
  const fresh = without(wanted.chains, found.chains);
  // Packets enter a chain with a hook at once.
  const hooked = new Map(fresh.entries().filter(([, { hook }]) => hook));
  const changes = [
    ...[...wanted.chains].flatMap(([name, chain]) => chainChanges(name, found.chains.get(name), chain)),
    ...additions(new Map(), hooked),
    ...[...wanted.sets].flatMap(([name, set]) =>
      set.shards ? [] : setChanges(name, found.sets.get(name), set, listedAt),
    ),
  ];
  const oldChains = [...without(found.chains, wanted.chains)];
  const deletions: TableChange[] = [
    ...oldChains.map(([name]) => ({ do: "set-rules" as const, name, chain: { rules: [] } })),
    ...[...without(found.sets, wanted.sets)].map(([name, set]) => ({ do: "delete-set" as const, name, set })),
    ...oldChains.map(([name, chain]) => ({ do: "delete-chain" as const, name, chain })),
  ];
  const added = additions(without(wanted.sets, found.sets), without(fresh, hooked));
  return [added, changes, shardChanges(found, wanted), deletions];
}

/** These changes are a transaction of their own, so that `nft` never has to load them. */
function shardChanges(found: NftTable, wanted: NftTable): TableChange[] {
  return [...wanted.sets].flatMap(([name, set]) =>
    set.shards ? setChanges(name, found.sets.get(name) ?? { ...set, shards: [] }, set) : [],
  );
}

/** Rules and elements may name any of the sets and chains. */
function additions(sets: NftTable["sets"], chains: NftTable["chains"]): TableChange[] {
  return [
    ...[...sets].map(([name, set]) => ({ do: "add-set" as const, name, set })),
    ...[...chains].map(([name, chain]) => ({ do: "add-chain" as const, name, chain })),
    ...[...chains].map(([name, chain]) => ({ do: "set-rules" as const, name, chain })),
    ...[...sets].flatMap(([name, { elements = [] }]) => ofElements("add-elements", name, [...elements])),
  ];
}

function chainChanges(name: string, found: NftChain | undefined, chain: NftChain): TableChange[] {
  if (!found || found === chain) return [];
  if (!isEqual(found.hook, chain.hook))
    return (["set-rules", "delete-chain", "add-chain", "set-rules"] as const).map((verb, step) => ({
      do: verb,
      name,
      chain: step < 2 ? { rules: [] } : chain,
    }));
  const isSame = (rule: string, at: number): boolean =>
    found.rules[at] === rule || found.rules[at] === ruleMark(rule);
  return found.rules.length === chain.rules.length && chain.rules.every(isSame)
    ? []
    : [{ do: "set-rules", name, chain }];
}

function setChanges(
  name: string,
  found: NftSet | undefined,
  set: NftSet,
  listedAt?: SteadyMs,
): TableChange[] {
  if (!found || found === set) return [];
  const [had, has] = [elementsOf(found, set), elementsOf(set, found)];
  if (!has || had === has || (has.size === 0 && had?.size === 0)) return [];
  // A listing leaves out the elements that packets add.
  if (!had && listedAt !== undefined) return [];
  const lacking = (these: typeof has, others: typeof had): [string, NftElement][] => {
    const all: [string, NftElement][] = [];
    these.forEach((element, key) => {
      const other = others?.get(key);
      if (other !== element && differs(element, other, listedAt)) all.push([key, element]);
    });
    return all;
  };
  const old = had && lacking(had, has);
  // Deleting an element that has expired is an error, and a new interval may overlap an old one.
  const isWhole = set.declaration.includes("interval");
  if (!old || old.some(([, { untilMs }]) => isWhole || untilMs !== undefined))
    return [{ do: "flush-set", name, set }, ...ofElements("add-elements", name, [...has])];
  return [
    ...ofElements("delete-elements", name, old),
    ...ofElements("add-elements", name, lacking(has, had)),
  ];
}

function differs(
  { value, untilMs }: NftElement,
  other: NftElement | undefined,
  listedAt?: SteadyMs,
): boolean {
  const isSame = other !== undefined && other.value === value;
  if (listedAt === undefined) return !isSame || other.untilMs !== untilMs;
  return !isSame && (untilMs ?? Infinity) > listedAt + listingSlackMs;
}

function ofElements(
  verb: "add-elements" | "delete-elements",
  name: string,
  elements: [string, NftElement][],
): TableChange[] {
  return elements.length > 0 ? [{ do: verb, name, elements }] : [];
}

function routingChanges(found: Routing, wanted: Routing): RoutingChange[] {
  const routesOf = ({ routes }: Routing) =>
    new Map(routes.map((each) => [`${each.table} ${each.prefix}`, each]));
  const rulesOf = ({ rules }: Routing) =>
    new Map(rules.map((each) => [[each.family, each.priority, each.selector, each.table].join(), each]));
  const [had, has] = [routesOf(found), routesOf(wanted)];
  return [
    ...[...has].flatMap(([key, route]): RoutingChange[] =>
      // `add` fails if another program has a route there.
      isEqual(had.get(key), route) ? [] : [{ do: had.has(key) ? "replace" : "add", route }],
    ),
    ...[...without(rulesOf(wanted), rulesOf(found)).values()].map((rule) => ({ do: "add" as const, rule })),
    ...[...without(rulesOf(found), rulesOf(wanted)).values()].map((rule) => ({
      do: "delete" as const,
      rule,
    })),
    ...[...without(had, has).values()].map((route) => ({ do: "delete" as const, route })),
  ];
}

function without<Value>(
  these: ReadonlyMap<string, Value>,
  others: ReadonlyMap<string, unknown>,
): Map<string, Value> {
  const rest = new Map<string, Value>();
  for (const key of these.keys()) if (!others.has(key)) rest.set(key, these.get(key) as Value);
  return rest;
}
