/*
 * Finds the faults that have one cause. The record has a fault for each node, because each ends at its own time. Nodes that fail in the
 * same moment have lost a common switch, hypervisor or power supply, so an admin sees them as one incident.
 */
import { type Fault, namedAddresses, nodeOf } from "./record.ts";
import { type Chain, chainsBy, covers, spanOf } from "./spans.ts";

/** Speakers notice the nodes of one failure within this time of each other. */
const togetherMs = 2_000;

/** The heartbeats, the check of the cards and the delivery check notice the start or end of one fault within this time of each other. */
const noticedWithinMs = 60_000;

/**
 * Returns the faults, oldest first, without those that are only a symptom. An isolated node also finds its card faulty, and a node with a
 * faulty card may also fail the delivery check. A cause starts with its first symptom.
 */
export function withoutSymptoms(faults: readonly Fault[]): Fault[] {
  const byNode = Map.groupBy(faults, nodeOf);
  const causeOf = (fault: Fault): Fault => {
    const cause = byNode.get(nodeOf(fault))?.find((other) => explains(other, fault));
    return cause ? causeOf(cause) : fault;
  };
  return Array.from(Map.groupBy(faults, causeOf), ([cause, all]) => {
    const { moved, movedMs, addresses } = [cause, ...all].find((each) => each.moved) ?? cause;
    return {
      ...cause,
      moved,
      movedMs,
      addresses,
      startedAt: Math.min(...all.map(({ startedAt }) => startedAt)),
    };
  }).sort((a, b) => a.startedAt - b.startedAt);
}

function explains(cause: Fault, fault: Fault): boolean {
  if (fault.kind !== "not-delivering") return false;
  const isCause = fault.why ? sortOf(cause) === "silent" : cause.why !== undefined;
  return (
    isCause &&
    [fault.startedAt, fault.endedAt].every((at) => covers(cause, at, noticedWithinMs, noticedWithinMs))
  );
}

/** Groups the faults of one sort that began together. */
export function simultaneous(faults: readonly Fault[]): Chain<Fault>[] {
  const starts = faults.map((fault) => ({ startedAt: fault.startedAt, endedAt: fault.startedAt, fault }));
  return chainsBy(
    starts,
    ({ fault }) => `${sortOf(fault)} ${fault.why?.code} ${fault.why?.params.interface}`,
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
    addresses: namedAddresses(group),
  };
}
