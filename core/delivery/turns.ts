/** The first item of each owner, then the second of each, and so on. An owner with many cannot crowd out another. */
export function inTurns<Item>(items: Iterable<Item>, ownerOf: (item: Item) => string): Item[] {
  return [...Map.groupBy(items, ownerOf).values()]
    .flatMap((own) => own.map((item, place) => ({ item, place })))
    .sort((a, b) => a.place - b.place)
    .map(({ item }) => item);
}
