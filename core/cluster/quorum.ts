/*
 * The rules by which the controller counts failure reports. A failure report is one speaker's statement that it cannot reach
 * another node. A quorum is a set of such reports that is enough to believe it.
 *
 * Counting reports is not enough, because an isolated speaker reports every other node. A report is therefore credible only if
 * fewer speakers report its sender than report the node. Two credible reports are a quorum. A single one is a quorum only if no
 * credible speaker disagrees, so that a cluster of two nodes can decide too.
 *
 * Three questions are asked, and their rules differ only where the evidence or the cost of an error differs:
 *
 * - Is the node dead now? {@link currentQuorum} can also use the controller's own contact with the node.
 * - Was it dead earlier? {@link pastQuorum} cannot, because the controller may not have been running.
 * - Do too many nodes look dead to act? {@link countsTowardSafetyLimit} needs no quorum. In a split of the network no side may
 *   have one, and that is when the limit must apply. Counting a node wrongly only leaves the work to Kubernetes.
 */
import type { NodeView } from "#core/ipam/mod.ts";
import type { Rows } from "#core/table/mod.ts";
import type { SpeakerReports } from "./speaker_reports.ts";

/** The failure reports of all speakers about one time. Speakers are named by their nodes. */
export interface FailureReports {
  /** The speakers that report this node as failed. */
  reportersOf(node: string): readonly string[];
  /** The speakers that would know of the failure in question. One that does not report it disagrees. */
  readonly observers: readonly string[];
}

/**
 * The nodes that count in a quorum. A node that is switched off keeps its speaker's Pod, but says nothing about a later
 * fault. It is left out once Kubernetes has lost its kubelet and its speaker does not report. Unlike the time since the
 * failure, both facts are known to a controller that has just started.
 */
export function activeNodes({
  speakers,
  nodes,
}: {
  speakers: SpeakerReports;
  nodes: Rows<NodeView>;
}): Set<string> {
  const isSwitchedOff = (node: string): boolean =>
    nodes.get(node)?.isUnreachable === true && !speakers.announcers.stateOf(node);
  const withPod = speakers.all().map(({ node }) => node);
  return new Set(withPod.filter((node) => !isSwitchedOff(node)));
}

/** Whether `count` is more than half of `total`. */
export function isMajority(count: number, total: number): boolean {
  return 2 * count > total;
}

/**
 * The speakers whose reports confirm that the node has failed now, or an empty list. While the controller still has the node's own
 * report, one speaker is not enough, unless the cluster has no other node that could confirm it.
 */
export function currentQuorum(
  node: string,
  reports: FailureReports,
  { hasOwnReport, activeCount }: { hasOwnReport: boolean; activeCount: number },
): string[] {
  return quorumOf(node, reports, hasOwnReport && activeCount > 2);
}

/**
 * The speakers whose reports confirm a fault in the node's history, or an empty list. While the fault is ongoing, one speaker is not
 * enough if there are others. An isolated controller hears only its own node's speaker, and keeps the others' last reports for a while.
 */
export function pastQuorum(
  node: string,
  reports: FailureReports,
  { isOngoing }: { isOngoing: boolean },
): string[] {
  return quorumOf(node, reports, isOngoing && reports.observers.length > 1);
}

/** Whether a node that this many speakers report as dead counts as failing for the safety limit, even without a quorum. */
export function countsTowardSafetyLimit(reporterCount: number, activeCount: number): boolean {
  // Among more than three nodes, a single speaker that reports all others as dead has the fault itself.
  return reporterCount >= (activeCount > 3 ? 2 : 1);
}

function quorumOf(node: string, { reportersOf, observers }: FailureReports, needsTwo: boolean): string[] {
  const reporters = reportersOf(node);
  const isCredible = (speaker: string): boolean => reportersOf(speaker).length < reporters.length;
  const credible = reporters.filter(isCredible);
  const isDisputed = needsTwo || observers.some((each) => !reporters.includes(each) && isCredible(each));
  return credible.length > 1 || !isDisputed ? credible : [];
}
