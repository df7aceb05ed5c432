/** The first item of each tenant, then the second of each, and so on. A tenant with many cannot crowd out another. */
export function inTurns<Item>(items: Iterable<Item>, tenantOf: (item: Item) => string): Item[] {
  return [...Map.groupBy(items, tenantOf).values()]
    .flatMap((own) => own.map((item, place) => ({ item, place })))
    .sort((a, b) => a.place - b.place)
    .map(({ item }) => item);
}

export function namespaceOf(service: string): string {
  return service.slice(0, service.indexOf("/"));
}
