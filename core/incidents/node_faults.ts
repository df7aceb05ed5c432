/*
 * Finds the past and ongoing faults of nodes in the speakers' absences. An absence is a speaker's failure report with times: it
 * says from when to when another speaker was unreachable. Speakers keep their absences, so these also cover a time in which no
 * controller ran.
 *
 * Overlapping reports about one node are a suspected fault. The fault is confirmed if the reports form a quorum
 * (core/cluster/quorum.ts). If nodes report each other and neither side has a quorum, the network was split. The header of
 * core/cluster/node_verdicts.ts says how this module relates to the others that decide about a dead node.
 */
import type { Absence, SpeakerState } from "#core/cluster/mod.ts";
import { pastQuorum } from "#core/cluster/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { type Fault, type IncidentRecord, limits } from "./record.ts";
import { type Chain, chainsBy, covers, type Span, spanOf } from "./spans.ts";

/** The reports of all speakers about one fault arrive within this time. */
export const reportedMs = 4_000;
/** Speakers differ by up to this time in when they last heard each other. */
const spreadMs = 1_000;
/** For this long after a split, a late report may still show which node was isolated. */
const lateReportMs = 30_000;

/** The speaker on `reporter` could not reach the speaker on `node` during this span. */
interface Claim extends Pick<Absence, "node" | "isNodeDead">, Span {
  readonly witness: string;
}

/** The overlapping failure reports about one node. */
interface Episode extends Span {
  readonly node: string;
  readonly claims: Chain<Claim>;
  readonly accusers: readonly string[];
}

export interface NodeFaults {
  readonly faults: Fault[];
  /** The parts of the faults in which the whole node was unreachable, and not only its speaker. */
  readonly silences: (Span & { readonly node: string })[];
}

/**
 * Finds the faults in the speakers' current reports. `known` has the faults that were found earlier. A node's reports from the
 * time of its own known fault are ignored, because the speakers that contradicted them may have restarted since.
 */
export function nodeFaults(
  reports: readonly SpeakerState[],
  known: readonly Fault[],
  now: WallMs,
): NodeFaults {
  const settled = known.filter(({ kind, endedAt, isOpen }) =>
    kind === "split" ? now - endedAt > lateReportMs && !isOpen : kind !== "not-delivering",
  );
  const claims = reports.flatMap(({ node: witness, absences = [] }) => {
    const own = settled.filter(({ nodes }) => nodes.includes(witness));
    return absences
      .map((absence): Claim => ({ ...absence, endedAt: absence.endedAt ?? Infinity, witness }))
      .filter(
        ({ startedAt, endedAt }) =>
          now - endedAt < limits.ageMs / 2 && !own.some((fault) => began(fault, startedAt)),
      );
  });
  const episodes = chainsBy(claims, ({ node }) => node).map(
    (chain): Episode => ({
      ...spanOf(chain),
      node: chain[0].node,
      claims: chain,
      accusers: [...new Set(chain.map(({ witness }) => witness))],
    }),
  );
  const byNode = Map.groupBy(episodes, ({ node }) => node);
  // Finds the opposite suspicion: the one about the reporting node, at the same time.
  const against = (claim: Claim): Episode | undefined => {
    const isMutual = ({ witness, startedAt }: Claim): boolean =>
      witness === claim.node && began(claim, startedAt);
    return byNode
      .get(claim.witness)
      ?.find((each) => began(each, claim.startedAt) || each.claims.some(isMutual));
  };
  const convicted = new Set<Episode | undefined>(
    episodes.filter((episode) => {
      const { node, claims, accusers, startedAt, endedAt } = episode;
      const reportersOf = (witness: string): readonly string[] => {
        const claim = claims.find((each) => each.witness === witness) ?? {
          node,
          witness,
          startedAt,
          endedAt,
        };
        return witness === node ? accusers : (against(claim)?.accusers ?? []);
      };
      const observers = reports.flatMap((each) =>
        each.absences && each.startedAt < endedAt ? each.node : [],
      );
      return pastQuorum(node, { reportersOf, observers }, { isOngoing: endedAt === Infinity }).length > 0;
    }),
  );
  // A bystander is a speaker that neither reported a node nor was reported, so it still reached both sides of a split.
  const hasBystander = ({ startedAt }: Episode): boolean => {
    const during = episodes.filter((each) => covers(each, startedAt, reportedMs));
    // Every speaker reports a node that had failed before, which does not involve the speaker in this fault.
    const isEarlier = (each: Episode): boolean =>
      convicted.has(each) && each.startedAt < startedAt - reportedMs;
    const involved = new Set(
      during.flatMap((each) => (isEarlier(each) ? each.node : [each.node, ...each.accusers])),
    );
    return reports.some((each) => each.absences && each.startedAt < startedAt && !involved.has(each.node));
  };
  const found: NodeFaults = { faults: [], silences: [] };
  for (const episode of episodes.filter(({ startedAt }) => now - startedAt >= reportedMs)) {
    const { node, startedAt, endedAt } = episode;
    if (convicted.has(episode)) {
      found.faults.push(faultOf(episode, reports));
      const silent = chainsBy(
        episode.claims.filter(({ isNodeDead }) => isNodeDead),
        () => node,
      );
      found.silences.push(...silent.map((chain) => ({ ...spanOf(chain), node })));
    } else if (
      episode.claims.some(against) &&
      !episode.claims.every((claim) => convicted.has(against(claim)))
    )
      found.faults.push({
        kind: "split",
        nodes: [node],
        startedAt,
        endedAt,
        isPartial: hasBystander(episode) || undefined,
      });
  }
  return found;
}

function began(fault: Span, claimedAt: WallMs): boolean {
  return covers(fault, claimedAt, spreadMs);
}

/**
 * The stored kinds are "cut-off" (the node kept running, but was isolated), "silent" (the node answered nothing) and "speaker"
 * (only its speaker was gone).
 */
function faultOf({ node, claims, startedAt, endedAt }: Episode, reports: readonly SpeakerState[]): Fault {
  const own = endedAt < Infinity ? reports.find((report) => report.node === node) : undefined;
  const isSameRun = own !== undefined && own.startedAt < startedAt;
  const hasLostOthers =
    isSameRun && own.absences?.some((each) => began({ startedAt, endedAt }, each.startedAt));
  const isDead = claims.some(({ isNodeDead }) => isNodeDead);
  const kind = isSameRun && (isDead || hasLostOthers) ? "cut-off" : isDead ? "silent" : "speaker";
  return withMoves({ kind, nodes: [node], startedAt, endedAt }, reports);
}

/** Adds to a fault how many layer 2 addresses other nodes took over from the node, and how long the slowest failover took. */
export function withMoves(fault: Fault, reports: readonly SpeakerState[]): Fault {
  const [node] = fault.nodes;
  const moves = reports.flatMap(({ node: by, history = [], clockOffsetMs = 0 }) =>
    history.filter(
      ({ kind, from, to, startedAt }) =>
        kind === "moved" && from === node && to === by && covers(fault, startedAt + clockOffsetMs, spreadMs),
    ),
  );
  const moved = moves.reduce((sum, { count }) => sum + count, 0);
  return { ...fault, moved, movedMs: Math.round(Math.max(0, ...moves.map(({ tookMs = 0 }) => tookMs))) };
}

/**
 * Whether a speaker was isolated when it reported a move of an address, so that the move happened only in its own view. That is
 * the case if it had lost a node for which the record has no fault, or none yet. `from` is the node that the address left. Just
 * after its return, an isolated speaker also reports that it gives back addresses that it never really had.
 */
export function wasCutOff(
  { faults }: IncidentRecord,
  report: SpeakerState | undefined,
  reportedAt: WallMs,
  from?: string,
): boolean {
  const at = reportedAt + (report?.clockOffsetMs ?? 0);
  return (report?.absences ?? []).some(
    ({ node, startedAt, endedAt = Infinity }) =>
      covers({ startedAt, endedAt }, at, 0, from === report?.node ? reportedMs : 0) &&
      !faults.some((fault) => fault.kind !== "split" && fault.nodes[0] === node && began(fault, startedAt)),
  );
}
