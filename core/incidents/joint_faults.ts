/*
 * Finds the faults that have one cause. The record has a fault for each node, because each ends at its own time. Nodes that fail in the
 * same moment have lost a common switch, hypervisor or power supply, so an admin sees them as one incident.
 */
import type { Fault } from "./record.ts";
import { type Chain, chainsBy, spanOf } from "./spans.ts";

/** Speakers notice the nodes of one failure within this time of each other. */
const togetherMs = 2_000;

/** Groups the faults of one sort that began together. */
export function simultaneous(faults: readonly Fault[]): Chain<Fault>[] {
  const starts = faults.map((fault) => ({ startedAt: fault.startedAt, endedAt: fault.startedAt, fault }));
  return chainsBy(
    starts,
    ({ fault }) => sortOf(fault),
    () => togetherMs,
  ).map(([first, ...others]) => [first.fault, ...others.map(({ fault }) => fault)]);
}

/** Whether an unreachable node was isolated or has rebooted shows only when it returns. */
function sortOf({ kind }: Fault): Fault["kind"] {
  return kind === "cut-off" || kind === "restarted" ? "silent" : kind;
}

/** The fault of a whole group. It lasts until the last node is back. */
export function jointFault(group: Chain<Fault>): Fault {
  const [first] = group;
  return {
    ...first,
    ...spanOf(group),
    kind: group.every(({ kind }) => kind === first.kind) ? first.kind : sortOf(first),
    nodes: [...new Set(group.flatMap(({ nodes }) => nodes))].sort(),
    isSeen: group.every(({ isSeen }) => isSeen),
    moved: group.reduce((sum, { moved = 0 }) => sum + moved, 0) || undefined,
    movedMs: Math.max(...group.map(({ movedMs = 0 }) => movedMs)) || undefined,
  };
}
