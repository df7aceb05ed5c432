/** Spans of time, and the grouping of spans that overlap. Outages, faults and observed time are all spans. */
import type { WallMs } from "#core/time/mod.ts";

export interface Span {
  readonly startedAt: WallMs;
  /** The end is Infinity while the span is ongoing. */
  readonly endedAt: WallMs;
  /** Whether the span was still ongoing at `endedAt`, and nobody observed its real end. */
  readonly isOpen?: boolean;
}

/** A non-empty group of spans that overlap or follow each other closely, sorted by start. */
export type Chain<Item> = [Item, ...Item[]];

/** Groups the spans that overlap, or follow within the earlier one's gap. Groups and their members are sorted by start. */
export function chains<Item extends Span>(
  all: readonly Item[],
  gapMsAfter: (item: Item) => number = () => 0,
): Chain<Item>[] {
  const found: Chain<Item>[] = [];
  let reach = -Infinity;
  for (const item of all.toSorted((a, b) => a.startedAt - b.startedAt)) {
    if (item.startedAt > reach) found.push([item]);
    else found.at(-1)?.push(item);
    reach = Math.max(reach, item.endedAt + gapMsAfter(item));
  }
  return found;
}

/** Like {@link chains}, but only spans with the same key are grouped. */
export function chainsBy<Item extends Span>(
  all: readonly Item[],
  keyOf: (item: Item) => string,
  gapMsAfter?: (item: Item) => number,
): Chain<Item>[] {
  return [...Map.groupBy(all, keyOf).values()].flatMap((same) => chains(same, gapMsAfter));
}

/** The span that ends last. An observed end wins over an open one up to `lagMs` later, because observers learn of an end late. */
export function lastOf<Item extends Span>(all: readonly Item[], lagMs = 0): Item {
  const rank = ({ endedAt, isOpen }: Span): number => endedAt - (isOpen ? lagMs : 0);
  return all.reduce((a, b) => (rank(b) >= rank(a) ? b : a));
}

/** The span from the first start to the last end of a chain. */
export function spanOf(chain: Readonly<Chain<Span>>, lagMs = 0): Span {
  const { endedAt, isOpen } = lastOf(chain, lagMs);
  return { startedAt: chain[0].startedAt, endedAt, isOpen };
}

/** Whether the time lies within the span, after widening the span by `beforeMs` and `afterMs`. */
export function covers({ startedAt, endedAt }: Span, at: WallMs, beforeMs = 0, afterMs = 0): boolean {
  return startedAt - beforeMs <= at && at <= endedAt + afterMs;
}
