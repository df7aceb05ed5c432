/*
 * Divides the clients of a Service among nodes. The hash of a flow selects one of 512 buckets, and each bucket has an
 * owner: the node that accepts its new connections.
 *
 * Every node has a pseudo-random number for each bucket, its draw, which depends only on the node's name. The lowest
 * draw, divided by the node's weight, wins (rendezvous hashing). All speakers therefore compute the same owners, and a
 * change moves only the buckets that must move.
 */
import { assert, murmurFinalizer, sha256 } from "#core/bytes/mod.ts";

/** With this many buckets and three nodes, a node's share is typically 1.3 percentage points from the ideal. */
export const bucketCount = 512;

/** A node that may have connections. A node with the weight 0 gets no new ones. */
export interface BucketNode {
  readonly node: string;
  readonly weight: number;
}

/** Returns the owner of each bucket. The owners are undefined if no node has a weight. */
export function bucketOwners(bucketNodes: readonly BucketNode[]): (string | undefined)[] {
  const lowest = new LowestDraws();
  for (const { node, weight } of bucketNodes.filter(({ weight }) => weight > 0))
    drawsOf(node).forEach((draw, bucket) => {
      lowest.offer(bucket, node, draw / weight);
    });
  const owners = lowest.nodes;
  assert(
    owners.includes(undefined) !== bucketNodes.some(({ weight }) => weight > 0),
    "every bucket has a home if a node has a weight",
  );
  return owners;
}

/** Returns the fraction of the buckets that the node owns, from 0 to 1. */
export function shareOf(owners: readonly (string | undefined)[], node: string): number {
  return owners.filter((owner) => owner === node).length / bucketCount;
}

/**
 * Returns, for each bucket, where the node `own` forwards a packet for which it has no conntrack entry. The packet
 * visits the nodes in the order of their draws, so a former owner comes early.
 *
 * `first` is the first node in that order, or undefined if that is `own`. `next` is the node after `own`, or undefined
 * if there is none. The order does not depend on weights, so speakers that disagree about them cannot create a loop.
 */
export function searchOrder(
  bucketNodes: readonly BucketNode[],
  own: string,
): Record<"first" | "next", (string | undefined)[]> {
  assert(new Set(bucketNodes.map(({ node }) => node)).size === bucketNodes.length, "a node is listed once");
  const ownDraws = drawsOf(own);
  const [first, next] = [new LowestDraws(), new LowestDraws()];
  for (const { node } of bucketNodes.filter(({ node }) => node !== own))
    drawsOf(node).forEach((draw, bucket) => {
      const ownDraw = ownDraws[bucket] as number;
      if (draw < ownDraw) first.offer(bucket, node, draw);
      if (draw > ownDraw) next.offer(bucket, node, draw);
    });
  return { first: first.nodes, next: next.nodes };
}

/** Finds the node with the lowest draw for each bucket. */
class LowestDraws {
  readonly nodes = new Array<string | undefined>(bucketCount).fill(undefined);
  readonly #draws = new Float64Array(bucketCount).fill(Infinity);

  offer(bucket: number, node: string, draw: number): void {
    if (draw >= (this.#draws[bucket] as number)) return;
    this.nodes[bucket] = node;
    this.#draws[bucket] = draw;
  }
}

const cachedDrawsMax = 2_048;
const cachedDraws = new Map<string, Float64Array>();

/**
 * Returns a node's draw for each bucket. The draws are exponentially distributed, with one from each 512th of the
 * distribution, which halves the error of the nodes' shares.
 */
function drawsOf(node: string): Float64Array {
  const found = cachedDraws.get(node);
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
  if (cachedDraws.size >= cachedDrawsMax) cachedDraws.clear();
  cachedDraws.set(node, draws);
  return draws;
}
