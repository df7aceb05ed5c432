/**
 * Orders the writes of one change. Each kind reaches the speakers by a watch of its own, so the caller pauses between two steps.
 *
 * 1. Everything but the pools is written. While pools change, an advertisement selects its former pools too.
 * 2. The pools are written and deleted. A pool that takes over a range is written first. It is rejected until the other pool gives that
 *    range up, and then replaces it at once, so no address is ever without a pool. No order achieves that for a pool that takes ranges from
 *    several others. The allocator therefore holds the Services' addresses during this step.
 * 3. The advertisements get their final form.
 * 4. The remaining advertisements and peers are deleted, and then the profiles and communities that they have used.
 *
 * The step follows from the stored objects alone, so another leader can continue it.
 */
import { type Config, type ConfigResources, type Resource, usableRanges } from "#core/config/mod.ts";
import { rangesOverlap } from "#core/net/mod.ts";
import { type Difference, type Entry, isApplied, storedObjectOf } from "./values.ts";

export interface Step {
  readonly writes: readonly Entry[];
  readonly deletions: readonly Resource[];
}

const isPool = ({ kind }: { readonly kind: string }): boolean => kind === "IPAddressPool";

export function nextStep(
  { changed, removed }: Pick<Difference, "changed" | "removed">,
  resources: ConfigResources,
  { before, after }: { readonly before: Config; readonly after: Config },
): Step {
  const [pools, removedPools] = [changed.filter(isPool), removed.filter(isPool)];
  if (pools.length + removedPools.length === 0) {
    if (changed.length > 0) return { writes: changed, deletions: [] };
    const users = removed.filter(({ kind }) => kind !== "BFDProfile" && kind !== "Community");
    return { writes: [], deletions: users.length > 0 ? users : removed };
  }
  const first = changed.flatMap((entry) => {
    if (isPool(entry)) return [];
    const object = storedObjectOf(entry, resources);
    const widened = object && entry.kind.endsWith("Advertisement") ? withFormerPools(entry, object) : entry;
    return object && isApplied(widened, object) ? [] : widened;
  });
  if (first.length > 0) return { writes: first, deletions: [] };
  return { writes: receiversFirst(pools, before, after), deletions: removedPools };
}

const poolFields = ["ipAddressPools", "ipAddressPoolSelectors"] as const;

function withFormerPools(entry: Entry, { spec: former }: Resource): Entry {
  const listsOf = (spec: unknown): unknown[][] => poolFields.map((name) => Object(spec)[name] ?? []);
  const both = [listsOf(former), listsOf(entry.spec)];
  // An advertisement that selects no pool applies to all of them.
  const isForAll = both.some((lists) => lists.flat().length === 0);
  const fields = poolFields.map((name, at) => {
    const items = new Map(
      both.flatMap((lists) => lists[at] ?? []).map((item) => [JSON.stringify(item), item]),
    );
    return [name, isForAll ? [] : [...items.values()]];
  });
  return { ...entry, spec: { ...entry.spec, ...Object.fromEntries(fields) } };
}

function receiversFirst(pools: readonly Entry[], before: Config, after: Config): Entry[] {
  const rangesIn = (config: Config, { metadata }: Entry) =>
    config.pools.filter(({ name }) => name === metadata.name).flatMap(usableRanges);
  const givesTo = (giver: Entry, receiver: Entry): boolean =>
    rangesIn(before, giver).some((range) =>
      rangesIn(after, receiver).some((each) => rangesOverlap(range, each)),
    );
  const ordered = new Set<Entry>();
  const visited = new Set<Entry>();
  const visit = (pool: Entry): void => {
    if (visited.has(pool)) return;
    visited.add(pool);
    for (const other of pools) if (givesTo(pool, other)) visit(other);
    ordered.add(pool);
  };
  for (const pool of pools) visit(pool);
  return [...ordered];
}
