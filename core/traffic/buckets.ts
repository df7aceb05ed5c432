/*
 * A flow's hash chooses a bucket, and each bucket has a node that serves it. Every node has a draw for each bucket, which
 * depends only on its name (rendezvous hashing). So all speakers get the same table, and a change moves only the buckets
 * that must move.
 */
import { assert, murmurFinalizer, sha256 } from "#core/bytes/mod.ts";

/** With three nodes a share is typically 1.3 points off. */
export const bucketCount = 512;

/** A node that may have connections. With the weight 0 it gets no new ones. */
export interface BucketNode {
  readonly node: string;
  readonly weight: number;
}

/** The node that gets the new connections of each bucket; undefined if no node has a weight. */
export function bucketHomes(bucketNodes: readonly BucketNode[]): (string | undefined)[] {
  const homes = new Array<string | undefined>(bucketCount).fill(undefined);
  const best = new Float64Array(bucketCount).fill(Infinity);
  for (const { node, weight } of bucketNodes.filter(({ weight }) => weight > 0))
    drawsOf(node).forEach((draw, bucket) => {
      if (draw / weight >= (best[bucket] as number)) return;
      [homes[bucket], best[bucket]] = [node, draw / weight];
    });
  assert(
    homes.includes(undefined) !== bucketNodes.some(({ weight }) => weight > 0),
    "every bucket has a home if a node has a weight",
  );
  return homes;
}

/** The part of the buckets that the node has, from 0 to 1. */
export function shareOf(homes: readonly (string | undefined)[], node: string): number {
  return homes.filter((home) => home === node).length / bucketCount;
}

/**
 * For each bucket, where this node looks for a connection that it does not know: the nodes are asked in the order of
 * their draws, so a former home comes early. `first` is undefined if that is this node, and `next` if it is the last.
 * The order does not depend on weights, so speakers that disagree about the nodes cannot make a loop.
 */
export function searchOrder(
  bucketNodes: readonly BucketNode[],
  own: string,
): Record<"first" | "next", (string | undefined)[]> {
  assert(new Set(bucketNodes.map(({ node }) => node)).size === bucketNodes.length, "a node is listed once");
  const others = bucketNodes
    .filter(({ node }) => node !== own)
    .map(({ node }) => [node, drawsOf(node)] as const);
  const lowestAbove = (bucket: number, floor: number, ceiling: number): string | undefined => {
    let [found, lowest]: [string | undefined, number] = [undefined, ceiling];
    for (const [node, { [bucket]: draw = Infinity }] of others)
      if (draw > floor && draw < lowest) [found, lowest] = [node, draw];
    return found;
  };
  return {
    first: Array.from(drawsOf(own), (draw, bucket) => lowestAbove(bucket, 0, draw)),
    next: Array.from(drawsOf(own), (draw, bucket) => lowestAbove(bucket, draw, Infinity)),
  };
}

const knownMax = 2_048;
const known = new Map<string, Float64Array>();

/** Exponentially distributed, with one draw from each 512th of the distribution: that halves the error of the shares. */
function drawsOf(node: string): Float64Array {
  const found = known.get(node);
  if (found) return found;
  const seed = new DataView(sha256(new TextEncoder().encode(node)).buffer).getUint32(0);
  const draws = new Float64Array(bucketCount);
  Array.from(draws.keys(), (bucket) => ({
    bucket,
    hash: murmurFinalizer(seed + Math.imul(bucket, 0x9e3779b1)),
  }))
    .sort((a, b) => a.hash - b.hash)
    .forEach(({ bucket, hash }, rank) => {
      draws[bucket] = -Math.log((rank + (murmurFinalizer(hash) + 0.5) / 2 ** 32) / bucketCount);
    });
  assert(
    draws.every((draw) => draw > 0 && draw < Infinity),
    "a draw lies between the ends of the order of search",
  );
  if (known.size >= knownMax) known.clear();
  known.set(node, draws);
  return draws;
}
