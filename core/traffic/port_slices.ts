/*
 * Divides the source ports among the nodes for `metallb.io/egress`, with which Pods on several nodes open connections
 * from one Service address. Each node has its own port range, called a slice, for all addresses of a pool.
 *
 * Two nodes therefore never use the same port towards a server, and the port of a reply identifies its node. Nodes get
 * their slices before they have Pods, so that a new Pod does not wait for the controller.
 */
import { type PortSlice, sliceCounts } from "#core/config/mod.ts";
import type { WallMs } from "#core/time/mod.ts";

export interface PortRange {
  readonly first: number;
  readonly last: number;
}

const lowestPort = 1_024;
const portCount = 65_536 - lowestPort;
const slicesMax = Math.max(...sliceCounts);
/**
 * How long a freed slice stays unused. It is longer than conntrack and servers remember a closed connection or idle
 * flow.
 */
export const sliceCoolDownMs = 180_000;

/**
 * Assigns a slice to each node, starting from the assignment `before`. A node keeps its slice. There are always more
 * slices than nodes: if necessary, all slices are halved, and the upper halves stay unused for {@link sliceCoolDownMs}. If
 * the cluster has too many nodes for that, only the `egressNodes` get a slice, which are the nodes with Pods that use
 * egress.
 */
export function assignSlices(
  before: readonly PortSlice[],
  nodes: readonly string[],
  egressNodes: () => ReadonlySet<string>,
  nowMs: WallMs,
): PortSlice[] {
  const wanted = nodes.length < slicesMax ? new Set(nodes) : egressNodes().intersection(new Set(nodes));
  const count = sliceCounts.find((each) => each > nodes.length) ?? slicesMax;
  const resting = { restsUntilMs: nowMs + sliceCoolDownMs };
  const waiting = new Set([...wanted].sort());
  let slices = before.map((slice): PortSlice => {
    if (slice.node !== undefined) return waiting.delete(slice.node) ? slice : resting;
    const { restsUntilMs = nowMs } = slice;
    return restsUntilMs > nowMs ? { restsUntilMs: Math.min(restsUntilMs, resting.restsUntilMs) } : {};
  });
  if (slices.length === 0) slices = [{}];
  while (slices.length < count)
    slices = slices.flatMap((slice) => [slice, slice.node === undefined ? slice : resting]);
  const next = waiting.values();
  return slices.map((slice) => {
    const node = (slice.node ?? slice.restsUntilMs) === undefined ? next.next().value : undefined;
    return node === undefined ? slice : { node };
  });
}

/** Returns the port range of each node. */
export function portsOfSlices(slices: readonly PortSlice[]): Map<string, PortRange> {
  const size = portCount / slices.length;
  return new Map(
    slices.flatMap(({ node }, at) => {
      const first = lowestPort + at * size;
      return node === undefined ? [] : [[node, { first, last: first + size - 1 }] as const];
    }),
  );
}

/** Returns the widest part of a range that contains none of the `taken` ports, because SNAT accepts only one range. */
export function withoutPorts({ first, last }: PortRange, taken: readonly number[]): PortRange | undefined {
  const inside = taken.filter((port) => port >= first && port <= last).sort((a, b) => a - b);
  const gaps = [first - 1, ...inside].map((below, at) => ({
    first: below + 1,
    last: (inside[at] ?? last + 1) - 1,
  }));
  const [widest] = gaps.sort((a, b) => b.last - b.first - (a.last - a.first));
  return widest && widest.first <= widest.last ? widest : undefined;
}
