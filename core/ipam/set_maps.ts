/* Maps whose values are sets. A key is present only while its set has items. */

export function addTo<Key, Item>(map: Map<Key, Set<Item>>, key: Key, item: Item): void {
  map.getOrInsertComputed(key, () => new Set()).add(item);
}

export function removeFrom<Key, Item>(map: Map<Key, Set<Item>>, key: Key, item: Item): void {
  const set = map.get(key);
  set?.delete(item);
  if (set?.size === 0) map.delete(key);
}
