/**
 * Reorders the items: the first of each group, then the second of each, and so on. When the list is then cut to a limit, a
 * namespace with many items cannot crowd out another.
 */
export function roundRobin<Item>(items: Iterable<Item>, groupOf: (item: Item) => string): Item[] {
  const turns: Item[][] = [];
  const groups = Map.groupBy(items, groupOf);
  for (const own of groups.values()) {
    if (groups.size === 1) return own;
    for (const [place, item] of own.entries()) {
      turns[place] ??= [];
      turns[place].push(item);
    }
  }
  return turns.flat();
}

/** Returns the namespace of a key of the form `namespace/name`. */
export function namespaceOf(service: string): string {
  return service.slice(0, service.indexOf("/"));
}
