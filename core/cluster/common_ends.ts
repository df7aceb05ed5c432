/**
 * Returns both lists without the items that they share at their start and at their end. Lists of addresses keep their order, so
 * after a small change only a short part remains to be compared by key.
 */
export function withoutCommonEnds<Item>(
  before: readonly Item[],
  after: readonly Item[],
  isSame: (before: Item, after: Item) => boolean,
): { before: Item[]; after: Item[] } {
  const shorter = Math.min(before.length, after.length);
  let start = 0;
  while (start < shorter && isSame(before[start] as Item, after[start] as Item)) start++;
  let end = 0;
  while (start + end < shorter && isSame(before.at(-1 - end) as Item, after.at(-1 - end) as Item)) end++;
  return {
    before: before.slice(start, before.length - end),
    after: after.slice(start, after.length - end),
  };
}
