/*
 * Finds the past and ongoing faults of nodes in the speakers' absences. An absence is a speaker's failure report with times: it
 * says from when to when another speaker was unreachable. Speakers keep their absences, so these also cover a time in which no
 * controller ran.
 *
 * Overlapping reports about one node are a suspected fault. The fault is confirmed if the reports form a quorum
 * (core/cluster/quorum.ts). If nodes report each other and neither side has a quorum, the network was split. The header of
 * core/cluster/node_verdicts.ts says how this module relates to the others that decide about a dead node.
 */
import type { Absence, ClusterState, HistoryEntry, SpeakerState } from "#core/cluster/mod.ts";
import { pastQuorum } from "#core/cluster/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { type Fault, type IncidentRecord, namedAddresses, placeOf } from "./record.ts";
import { type Chain, chainsBy, covers, type Span, spanOf } from "./spans.ts";

/** The reports of all speakers about one fault arrive within this time. */
export const reportsArriveWithinMs = 4_000;
/** Speakers differ by up to this time in when they last heard each other. */
const spreadMs = 1_000;
/** For this long after a split, a late report may still show which node was isolated. */
const lateReportMs = 30_000;

/** The speaker on `reporter` could not reach the speaker on `node` during this span. */
interface FailureReport extends Pick<Absence, "node" | "isNodeDead">, Span {
  readonly reporter: string;
}

/** The overlapping failure reports about one node. */
interface SuspectedFault extends Span {
  readonly node: string;
  readonly failureReports: Chain<FailureReport>;
  readonly reporters: readonly string[];
}

export interface NodeFaults {
  readonly faults: Fault[];
  /** The parts of the faults in which the whole node was unreachable, and not only its speaker. */
  readonly unreachableSpans: (Span & { readonly node: string })[];
}

/**
 * Finds the faults in the speakers' current reports. `known` has the faults that were found earlier. A node's reports from the
 * time of its own known fault are ignored, because the speakers that contradicted them may have restarted since. So are the reports
 * that ended before `since`.
 */
export function nodeFaults(
  reports: readonly SpeakerState[],
  known: readonly Fault[],
  now: WallMs,
  since: WallMs = -Infinity,
): NodeFaults {
  const settled = known.filter(({ kind, endedAt, isOpen }) =>
    kind === "split" ? now - endedAt > lateReportMs && !isOpen : kind !== "not-delivering",
  );
  const failureReports = reports.flatMap(({ node: reporter, absences = [] }) => {
    const own = settled.filter(({ nodes }) => nodes.includes(reporter));
    return absences
      .map((absence): FailureReport => ({ ...absence, endedAt: absence.endedAt ?? Infinity, reporter }))
      .filter(
        ({ startedAt, endedAt }) => endedAt >= since && !own.some((fault) => beganWithin(fault, startedAt)),
      );
  });
  const suspected = chainsBy(failureReports, ({ node }) => node).map(
    (chain): SuspectedFault => ({
      ...spanOf(chain),
      node: chain[0].node,
      failureReports: chain,
      reporters: [...new Set(chain.map(({ reporter }) => reporter))],
    }),
  );
  const byNode = Map.groupBy(suspected, ({ node }) => node);
  // Finds the opposite suspicion: the one about the reporting node, at the same time.
  const oppositeOf = (failureReport: FailureReport): SuspectedFault | undefined => {
    const isMutual = ({ reporter, startedAt }: FailureReport): boolean =>
      reporter === failureReport.node && beganWithin(failureReport, startedAt);
    return byNode
      .get(failureReport.reporter)
      ?.find((each) => beganWithin(each, failureReport.startedAt) || each.failureReports.some(isMutual));
  };
  const confirmed = new Set<SuspectedFault | undefined>(
    suspected.filter((suspicion) => {
      const { node, failureReports, reporters, startedAt, endedAt } = suspicion;
      const reportersOf = (reporter: string): readonly string[] => {
        const failureReport = failureReports.find((each) => each.reporter === reporter) ?? {
          node,
          reporter,
          startedAt,
          endedAt,
        };
        return reporter === node ? reporters : (oppositeOf(failureReport)?.reporters ?? []);
      };
      const observers = reports.flatMap((each) =>
        each.absences && each.startedAt < endedAt ? each.node : [],
      );
      const isOngoing = endedAt === Infinity || reports.some((each) => wasMadeBefore(each, endedAt));
      return pastQuorum(node, { reportersOf, observers }, { isOngoing }).length > 0;
    }),
  );
  // A bystander is a speaker that neither reported a node nor was reported, so it still reached both sides of a split.
  const hasBystander = ({ startedAt }: SuspectedFault): boolean => {
    const during = suspected.filter((each) => covers(each, startedAt, reportsArriveWithinMs));
    // Every speaker reports a node that had failed before, which does not involve the speaker in this fault.
    const isEarlier = (each: SuspectedFault): boolean =>
      confirmed.has(each) && each.startedAt < startedAt - reportsArriveWithinMs;
    const involved = new Set(
      during.flatMap((each) => (isEarlier(each) ? each.node : [each.node, ...each.reporters])),
    );
    return reports.some((each) => each.absences && each.startedAt < startedAt && !involved.has(each.node));
  };
  const found: NodeFaults = { faults: [], unreachableSpans: [] };
  for (const suspicion of suspected.filter(({ startedAt }) => now - startedAt >= reportsArriveWithinMs)) {
    const { node, startedAt, endedAt } = suspicion;
    if (confirmed.has(suspicion)) {
      found.faults.push(faultOf(suspicion, reports));
      const unreachable = chainsBy(
        suspicion.failureReports.filter(({ isNodeDead }) => isNodeDead),
        () => node,
      );
      found.unreachableSpans.push(...unreachable.map((chain) => ({ ...spanOf(chain), node })));
    } else if (
      suspicion.failureReports.some(oppositeOf) &&
      !suspicion.failureReports.every((failureReport) => confirmed.has(oppositeOf(failureReport)))
    )
      found.faults.push({
        kind: "split",
        nodes: [node],
        startedAt,
        endedAt,
        isPartial: hasBystander(suspicion) || undefined,
      });
  }
  return found;
}

/** After an isolation, the controller hears its own node's speaker first. The others' reports may still be older than the fault's end. */
function wasMadeBefore({ reportedAt = Infinity, clockOffsetMs = 0 }: SpeakerState, at: WallMs): boolean {
  return reportedAt + clockOffsetMs < at - spreadMs;
}

function beganWithin(fault: Span, reportedAt: WallMs): boolean {
  return covers(fault, reportedAt, spreadMs);
}

/**
 * The stored kinds are "cut-off" (the node kept running, but was isolated), "silent" (the node answered nothing) and "speaker"
 * (only its speaker was gone).
 */
function faultOf(
  { node, failureReports, startedAt, endedAt }: SuspectedFault,
  reports: readonly SpeakerState[],
): Fault {
  const own = endedAt < Infinity ? reports.find((report) => report.node === node) : undefined;
  const isSameRun = own !== undefined && own.startedAt < startedAt;
  const hasLostOthers =
    isSameRun && own.absences?.some((each) => beganWithin({ startedAt, endedAt }, each.startedAt));
  const isDead = failureReports.some(({ isNodeDead }) => isNodeDead);
  const kind = isSameRun && (isDead || hasLostOthers) ? "cut-off" : isDead ? "silent" : "speaker";
  return withMoves({ kind, nodes: [node], startedAt, endedAt }, reports);
}

/** The moves of layer 2 addresses away from a faulty node. `at` is on the controller's clock. */
export function movesDuring(fault: Fault, reports: readonly SpeakerState[]): HistoryEntry[] {
  const [node] = fault.nodes;
  // A speaker that the others still hear hands its addresses over, and reports those moves itself.
  const isHandover = fault.kind === "not-delivering";
  // The addresses leave a card before the controller reads of its fault.
  const beforeMs = fault.why ? reportsArriveWithinMs : spreadMs;
  return reports.flatMap(({ node: by, history = [], clockOffsetMs = 0 }) =>
    history
      .filter(
        ({ kind, from, to, startedAt }) =>
          kind === "moved" &&
          from === node &&
          by === (isHandover ? from : to) &&
          covers(fault, startedAt + clockOffsetMs, beforeMs),
      )
      .map((entry) => ({ ...entry, at: entry.at + clockOffsetMs })),
  );
}

/** Adds to a fault which layer 2 addresses other nodes took over from the node, and how long the slowest failover took. */
export function withMoves(fault: Fault, reports: readonly SpeakerState[]): Fault {
  const moves = movesDuring(fault, reports);
  return {
    ...fault,
    moved: moves.reduce((sum, { count }) => sum + count, 0),
    movedMs: Math.round(Math.max(0, ...moves.map(({ tookMs = 0 }) => tookMs))),
    addresses: namedAddresses(moves),
  };
}

/** Keeps the moves that an earlier observation of the same fault has counted, because the reports list only recent moves. */
export function withEarlierMoves(fault: Fault, earlier: readonly Fault[]): Fault {
  const same = earlier.find(
    (each) => Math.abs(each.startedAt - fault.startedAt) < spreadMs && placeOf(each) === placeOf(fault),
  );
  const { moved = 0, movedMs, addresses } = same ?? {};
  return moved > (fault.moved ?? 0) ? { ...fault, moved, movedMs, addresses } : fault;
}

/**
 * Whether a speaker was isolated when it reported a move of an address, so that the move happened only in its own view. That is
 * the case if it had lost a node for which the record has no fault, or none yet. Just after its return, an isolated speaker also
 * reports that it gives back addresses that it never really had. And if the new node has missed the speaker, that node reports the move,
 * unless it was cut off itself.
 */
export function wasIsolated(
  { faults }: IncidentRecord,
  { speakers }: ClusterState,
  reporter: string,
  { at, from, to = "" }: Pick<HistoryEntry, "at" | "from" | "to">,
): boolean {
  const absencesOf = (node: string): readonly Absence[] => speakers.announcers.stateOf(node)?.absences ?? [];
  const isAtMove = ({ startedAt, endedAt = Infinity }: Absence, beforeMs = 0, afterMs = 0): boolean =>
    covers({ startedAt, endedAt }, at, beforeMs, afterMs);
  // The worker thread takes a lost node's addresses over before the main thread notes that node's absence.
  const lost = absencesOf(reporter).filter((absence) =>
    isAtMove(
      absence,
      absence.node === from ? reportsArriveWithinMs : 0,
      from === reporter ? reportsArriveWithinMs : 0,
    ),
  );
  const isFaultOf = (node: string, { startedAt }: Absence): boolean =>
    faults.some(
      (fault) => fault.kind !== "split" && fault.nodes[0] === node && beganWithin(fault, startedAt),
    );
  return (
    !lost.every((absence) => isFaultOf(absence.node, absence)) ||
    absencesOf(to).some(
      (absence) => absence.node === reporter && isAtMove(absence) && !isFaultOf(to, absence),
    )
  );
}
