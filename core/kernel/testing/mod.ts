import type { SteadyMs } from "#core/time/mod.ts";
import { ruleMark, type TableChange } from "../difference.ts";
import {
  type NftChain,
  type NftElement,
  type NftSet,
  type NftTable,
  noTable,
  type TableName,
} from "../state.ts";

type Draft = { sets: Map<string, NftSet>; chains: Map<string, NftChain> } | undefined;

/** The tables that transactions leave. It refuses what the kernel would refuse, and reads no rule beyond the names in it. */
export class TablesModel {
  readonly #tables = new Map<TableName, NftTable>();

  apply(name: TableName, changes: readonly TableChange[], now: SteadyMs): void {
    const before = this.#tables.get(name);
    let draft: Draft = before && { sets: new Map(before.sets), chains: new Map(before.chains) };
    for (const change of changes) draft = changed(draft, change, now);
    if (draft) checkNames(draft, now);
    if (draft) this.#tables.set(name, draft);
    else this.#tables.delete(name);
  }

  /** As `nft` lists it. */
  list(name: TableName, now: SteadyMs): NftTable {
    const { sets, chains } = this.#tables.get(name) ?? noTable;
    const listed = (set: NftSet): NftSet => ({
      ...set,
      elements: new Map(set.elements?.entries().filter(([, each]) => isAlive(each, now))),
    });
    return {
      sets: new Map(sets.entries().map(([key, set]) => [key, listed(set)])),
      chains: new Map(
        chains.entries().map(([key, { hook, rules }]) => [key, { hook, rules: rules.map(ruleMark) }]),
      ),
    };
  }

  lookUp(name: TableName, set: string, key: string, now: SteadyMs): NftElement | undefined {
    const element = this.#tables.get(name)?.sets.get(set)?.elements?.get(key);
    return isAlive(element, now) ? element : undefined;
  }

  /** Does what a rule does to a set that packets fill, in each table that has the set. Without a time, the element is deleted. */
  updateByPacket(name: string, key: string, untilMs: SteadyMs | undefined): void {
    for (const [tableName, table] of this.#tables) {
      const set = table.sets.get(name);
      if (!set) continue;
      const elements = new Map(set.elements).set(key, { untilMs: untilMs ?? -Infinity });
      this.#tables.set(tableName, { ...table, sets: new Map(table.sets).set(name, { ...set, elements }) });
    }
  }

  rulesOf(name: TableName, chain: string): readonly string[] {
    return this.#tables.get(name)?.chains.get(chain)?.rules ?? [];
  }

  clear(): void {
    this.#tables.clear();
  }
}

function isAlive(element: NftElement | undefined, now: SteadyMs): boolean {
  return element !== undefined && (element.untilMs ?? Infinity) > now;
}

function changed(table: Draft, change: TableChange, now: SteadyMs): Draft {
  if (change.do === "add-table") return table ?? { sets: new Map(), chains: new Map() };
  if (!table) throw new Error(`${change.do}: no such table`);
  if (!("name" in change)) return undefined;
  const { sets, chains } = table;
  const { name } = change;
  const [set, chain] = [sets.get(name), chains.get(name)];
  if (change.do === "add-set")
    sets.set(name, set ?? { ...change.set, elements: new Map(), shards: undefined });
  else if (change.do === "add-chain") chains.set(name, chain ?? { hook: change.chain.hook, rules: [] });
  else if (change.do === "set-rules" && chain) chains.set(name, { ...chain, rules: change.chain.rules });
  else if (change.do === "delete-chain" && chain) chains.delete(name);
  else if (change.do === "delete-set" && set) sets.delete(name);
  else if (change.do === "flush-set" && set) sets.set(name, { ...set, elements: new Map() });
  else if ("elements" in change && set) {
    const elements = new Map(set.elements);
    for (const [key, element] of change.elements) {
      const exists = isAlive(elements.get(key), now);
      if (exists === (change.do === "add-elements"))
        throw new Error(`${change.do}: ${name} has ${exists ? "" : "no "}${key}`);
      if (exists) elements.delete(key);
      else elements.set(key, element);
    }
    sets.set(name, { ...set, elements });
  } else throw new Error(`${change.do}: no ${name}`);
  return table;
}

function checkNames({ sets, chains }: NftTable, now: SteadyMs): void {
  const verdicts = [...sets.values()].flatMap(({ declaration, elements }) =>
    declaration.includes("verdict")
      ? Array.from(elements?.values() ?? [], (each) => (isAlive(each, now) && each.value) || "")
      : [],
  );
  for (const text of [...verdicts, ...[...chains.values()].flatMap(({ rules }) => rules)])
    for (const [, set, chain] of text.matchAll(/@(\w+)\b(?!,)|(?:jump|goto) (\w+)/g))
      if (set ? !sets.has(set) : !chains.has(chain ?? ""))
        throw new Error(`"${text}" names what does not exist`);
}
