/*
 * Divides the elements of a large nftables set into shards, so that the work for a change does not grow with the set.
 *
 * A desired state never changes in place, because the driver compares it with the previous one. Copying and comparing 30,000 elements
 * for each changed Pod would keep a speaker busy. The next state therefore shares all shards with the previous one, except those that
 * have changed, and the comparison skips a shard that is the same object.
 */
import type { NftElement, NftSet } from "./state.ts";

export type Elements = ReadonlyMap<string, NftElement>;

const shardCount = 256;
const emptyShard: Elements = new Map();

/** Creates an empty set or map whose elements are in shards. */
export function shardedSet(declaration: string): NftSet {
  const kind = declaration.includes(" : ") ? "map" : "set";
  return { kind, declaration, shards: new Array<Elements>(shardCount).fill(emptyShard) };
}

/**
 * Replaces the elements whose keys begin with certain fields. `byField` has all the new elements for each of those fields. The
 * result is the same object if nothing has changed.
 */
export function withElements(set: NftSet, byField: ReadonlyMap<string, Elements>): NftSet {
  const shards = [...(set.shards ?? [])];
  let isChanged = false;
  for (const [index, entries] of Map.groupBy(byField, ([field]) => shardOf(field))) {
    const before = shards[index] ?? emptyShard;
    const after = new Map<string, NftElement>();
    for (const [key, element] of before) if (!byField.has(firstFieldOf(key))) after.set(key, element);
    for (const [, elements] of entries) for (const [key, element] of elements) after.set(key, element);
    if (haveSameElements(before, after)) continue;
    shards[index] = after;
    isChanged = true;
  }
  return isChanged ? { ...set, shards } : set;
}

/** Returns the elements of a set, except for those in the shards that it shares with `other`. */
export function elementsOf({ elements, shards }: NftSet, other?: NftSet): Elements | undefined {
  if (!shards) return elements;
  const all = new Map<string, NftElement>();
  for (const [index, shard] of shards.entries())
    if (shard !== other?.shards?.[index]) for (const [key, element] of shard) all.set(key, element);
  return all;
}

function firstFieldOf(key: string): string {
  const end = key.indexOf(" ");
  return end < 0 ? key : key.slice(0, end);
}

function shardOf(field: string): number {
  let hash = 0;
  for (let at = 0; at < field.length; at++) hash = (hash * 31 + field.charCodeAt(at)) % shardCount;
  return hash;
}

function haveSameElements(these: Elements, others: Elements): boolean {
  if (these.size !== others.size) return false;
  for (const [key, { value }] of these)
    if (!others.has(key) || others.get(key)?.value !== value) return false;
  return true;
}
