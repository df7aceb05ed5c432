/*
 * Decides from all speakers' reports whether each node is alive. Problems, the console's map and the readiness of Pods all use this
 * one verdict.
 *
 * THE STORY OF A DEAD NODE
 *
 * Five modules decide in turn. Each knows more than the one before it, takes longer, and does something that is harder to undo.
 * Suppose that node3 loses power:
 *
 * 1. The heartbeat ring (core/membership/ring) runs in the speakers' worker threads, and knows only that heartbeats have stopped. It
 *    declares the speaker of node3 dead, and another node takes its addresses. That is right even if only the speaker has crashed.
 * 2. Each speaker then tests the node itself (core/speaker/members), by TCP to its kernel, its kubelet and one of its Pods. If nothing
 *    answers, the speaker reports node3 as dead, and may stop sending connections to its Pods. It knows only its own view: had its own
 *    cable been pulled, it would have seen the same.
 * 3. This module runs in the controller, which polls all speakers and so can compare their views. If node1 and node2 report node3,
 *    and nobody reports them, they form a quorum (quorum.ts) and node3 is dead. The verdict describes only the present.
 * 4. core/pod_readiness sets the Pods of node3 NotReady, which affects every proxy in the cluster. It also knows whether the kubelet
 *    still renews its Lease, and does nothing while most nodes look dead.
 * 5. core/incidents/node_faults.ts records from when to when node3 was gone. It uses the times that the speakers remember, so it also
 *    covers a fault that took the controller down, and can tell afterwards whether node3 had rebooted or was only isolated.
 *
 * They cannot be one module. Steps 1 and 2 must work without the controller and the API server, which may have died with the node,
 * and a failover cannot wait for step 2. Step 3 needs the reports of all speakers, which only the controller has. Step 4 must be able
 * to refuse to act on a verdict that users should still see. Step 5 uses evidence that arrives only after the fault has ended.
 *
 * WHY THE VERDICT HAS A STATE
 *
 * Reports arrive one by one, and the controller keeps a dead node's last report until its poll times out. A quorum therefore
 * outweighs a report from before the fault ("failed"), but not one that has arrived since ("returning"). Both cases have the same
 * evidence, and only the previous state tells them apart.
 */
import { assert } from "#core/bytes/mod.ts";
import type { Rows } from "#core/table/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { currentQuorum, isMajority } from "./quorum.ts";
import type { SpeakerState } from "./shapes/speaker_state.ts";

export type VerdictState =
  | "alive"
  /** Only the controller cannot reach the node's speaker, as behind a firewall. */
  | "unreported"
  /** The evidence shows neither that the node is alive nor that it has failed. */
  | "suspect"
  /** Nobody reaches the node's speaker, but the node itself may work. */
  | "speaker-lost"
  /** The node is isolated: its speaker reports to the controller, but it and most other speakers cannot reach each other. */
  | "isolated"
  /** A quorum finds the node dead, and the controller's poll of its speaker has not timed out yet. */
  | "failed"
  /** A quorum finds the node dead, and the controller cannot reach its speaker either. */
  | "dead"
  /** The node's speaker reports again, and the other speakers have not withdrawn their failure reports yet. */
  | "returning";

/** What the current reports show about a node, without regard to its previous state. */
type Evidence =
  | "heard"
  | "only-others-hear"
  | "unclear"
  | "speaker-gone"
  | "mutual-loss"
  | "gone-with-own-report"
  | "gone";

const usual = {
  heard: "alive",
  "only-others-hear": "unreported",
  unclear: "suspect",
  "speaker-gone": "speaker-lost",
  "mutual-loss": "isolated",
  "gone-with-own-report": "failed",
  gone: "dead",
} as const;
/** In these states, the node's own report is known to be newer than the fault. */
const afterFault = { ...usual, "gone-with-own-report": "returning" } as const;

const transitions: Readonly<Record<VerdictState, Readonly<Record<Evidence, VerdictState>>>> = {
  alive: usual,
  unreported: usual,
  suspect: usual,
  "speaker-lost": usual,
  isolated: afterFault,
  failed: usual,
  dead: afterFault,
  returning: afterFault,
};

export interface NodeVerdict {
  readonly state: VerdictState;
  /** The speakers that report the node as dead, whether they are credible or not. */
  readonly reportedDeadBy: readonly string[];
  /** The speakers on whose failure reports the state rests. */
  readonly quorum: readonly string[];
  /** When the node last ceased or began to be alive. */
  readonly since: WallMs;
}

/** Whether a quorum finds the node dead, and no newer report of its own speaker contradicts that. */
export function isDead(verdict: NodeVerdict | undefined): boolean {
  return verdict?.state === "dead" || verdict?.state === "failed";
}

/**
 * Computes the next verdict about each node. `withPod` has the nodes with a speaker's Pod, and `activeCount` is the number of them
 * that are not switched off. The speakers of the `refusing` nodes send no report, but their answers show that they run.
 */
export function judgeNodes(
  before: Rows<NodeVerdict>,
  reports: readonly SpeakerState[],
  withPod: ReadonlySet<string>,
  activeCount: number,
  now: WallMs,
  refusing: ReadonlySet<string> = new Set(),
): Map<string, NodeVerdict> {
  const index = indexReports(reports, refusing, activeCount);
  return new Map(
    Array.from(withPod.union(index.deadBy), (node) => {
      const { state: previous = "alive", since = now } = before.get(node) ?? {};
      const reportedDeadBy = index.deadBy.get(node) ?? [];
      const isUndisputed =
        previous === "alive" &&
        index.reporting.has(node) &&
        !index.lostBy.has(node) &&
        reportedDeadBy.length === 0;
      const [evidence, quorum = []] = isUndisputed ? (["heard"] as const) : evidenceAbout(node, index);
      const state = transitions[previous][evidence];
      const isAliveAsBefore = (state === "alive") === (previous === "alive");
      const verdict = { state, reportedDeadBy, quorum, since: isAliveAsBefore ? since : now };
      assert(!isDead(verdict) || quorum.length > 0, "a node is dead only with a quorum");
      return [node, verdict];
    }),
  );
}

interface ReportIndex {
  readonly reports: readonly SpeakerState[];
  /** The nodes whose speakers answer the controller, with a current report or with a refusal. */
  readonly reporting: Set<string>;
  /** For each node, the speakers that cannot reach its speaker. */
  readonly lostBy: Map<string, string[]>;
  /** For each node, the speakers that get no answer from the node at all. */
  readonly deadBy: Map<string, string[]>;
  readonly activeCount: number;
}

function indexReports(
  reports: readonly SpeakerState[],
  refusing: ReadonlySet<string>,
  activeCount: number,
): ReportIndex {
  const index: ReportIndex = {
    reports,
    reporting: new Set(refusing),
    lostBy: new Map(),
    deadBy: new Map(),
    activeCount,
  };
  for (const { node: by, members } of reports) {
    index.reporting.add(by);
    for (const { node, state, isNodeDead } of members) {
      if (state === "dead") index.lostBy.getOrInsert(node, []).push(by);
      if (isNodeDead) index.deadBy.getOrInsert(node, []).push(by);
    }
  }
  return index;
}

function evidenceAbout(
  node: string,
  { reports, reporting, lostBy, deadBy, activeCount }: ReportIndex,
): [Evidence, quorum?: string[]] {
  const hasOwnReport = reporting.has(node);
  const mutual = (lostBy.get(node) ?? []).filter((other) => lostBy.get(other)?.includes(node));
  if (mutual.length > 0 && isMajority(mutual.length, reports.length - 1)) return ["mutual-loss", mutual];
  const opinions = reports.flatMap(({ node: by, members }) => {
    const state = by !== node && members.find((each) => each.node === node)?.state;
    return state ? { by, state } : [];
  });
  const observers = opinions.map(({ by }) => by);
  const quorumIn = (reporters: ReadonlyMap<string, string[]>): string[] =>
    currentQuorum(
      node,
      { reportersOf: (each) => reporters.get(each) ?? [], observers },
      { hasOwnReport, activeCount },
    );
  const aboutNode = quorumIn(deadBy);
  if (aboutNode.length > 0) return [hasOwnReport ? "gone-with-own-report" : "gone", aboutNode];
  const aboutSpeaker = hasOwnReport ? [] : quorumIn(lostBy);
  if (aboutSpeaker.length > 0) return ["speaker-gone", aboutSpeaker];
  if (deadBy.has(node) || !opinions.some(({ state }) => state === "alive"))
    return [hasOwnReport && activeCount === 1 ? "heard" : "unclear"];
  return [hasOwnReport ? "heard" : "only-others-hear"];
}
