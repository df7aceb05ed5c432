/*
 * The timeline of one dead node: when the controller sets the node's Pods NotReady, when it stops because the kubelet turns out
 * to be alive, and when it restores the Pods' readiness because the node is back or safe mode is on.
 */
import { type ClusterState, isSafeMode } from "#core/cluster/mod.ts";
import { readinessRestoredWithinMs, type SteadyMs } from "#core/time/mod.ts";
import type { ChosenPod, NodePod } from "./pod_selection.ts";

/** How often the controller reads the Pods and the node Lease of a dead node. */
export const checkEveryMs = 2_000;
/** After this time, Kubernetes has set the Pods NotReady by itself. */
const watchedMs = 60_000;

/** A write by which this controller has set a Pod NotReady. */
export interface NotReadyWrite<Pod> {
  /** The Pod as it was before the write. */
  readonly pod: Pod;
  /** The version that the write produced. After any later write, the Pod's readiness is left to its kubelet. */
  readonly resourceVersion: string;
}

/**
 * One death of a node, as one controller sees it. The controller starts at `terms.startsAt`, and changes no Pod unless
 * `terms.maySetNotReady` is true.
 */
export class NodeDeath<Pod extends NodePod> {
  readonly watchedUntil: SteadyMs;
  readonly #undoUntil: SteadyMs;
  readonly #writes = new Set<NotReadyWrite<Pod>>();
  readonly #notReady = new Set<string>();
  readonly #renewals = new Set<unknown>();
  #checkCount = 0;
  readonly #resetDelayEndsAt: SteadyMs;

  constructor(
    readonly node: string,
    foundAt: SteadyMs,
    readonly terms: { startsAt: SteadyMs; resetDelayMs: number; maySetNotReady: boolean },
  ) {
    this.watchedUntil = terms.startsAt + watchedMs;
    this.#undoUntil = foundAt + readinessRestoredWithinMs;
    this.#resetDelayEndsAt = foundAt + terms.resetDelayMs;
  }

  /**
   * Takes the node's Pods and the renewal time of its Lease, as just read. The kubelet is alive if it has renewed the Lease or
   * made a Pod ready since an earlier check.
   */
  checkKubelet(pods: readonly Pod[], renewal: unknown): "kubelet-lives" | "unreachable" {
    this.#checkCount++;
    for (const { uid, isReady } of pods) if (!isReady) this.#notReady.add(uid);
    const isUndone = pods.some(({ uid, isReady }) => isReady && this.#notReady.has(uid));
    return this.#renewals.add(renewal).size > 1 || isUndone ? "kubelet-lives" : "unreachable";
  }

  /** The Pods to set NotReady now. `checkedAt` is when the check began, and so when the node was last known to be unreachable. */
  podsDue(choices: readonly ChosenPod<Pod>[], isAnswering: boolean, checkedAt: SteadyMs): Pod[] {
    if (!this.terms.maySetNotReady || isAnswering) return [];
    return choices
      .filter(({ waitsForResetDelay }) => !waitsForResetDelay || checkedAt >= this.#resetDelayEndsAt)
      .map(({ pod }) => pod);
  }

  nextCheckAt(checkedAt: SteadyMs, now: SteadyMs): SteadyMs {
    // The second check follows at once, to see the Pods that another replica has set NotReady before a live kubelet reverts that.
    if (this.#checkCount < 2) return now;
    return Math.min(
      now + checkEveryMs,
      checkedAt < this.#resetDelayEndsAt ? this.#resetDelayEndsAt : Infinity,
    );
  }

  recordWrite(write: NotReadyWrite<Pod>): void {
    this.#writes.add(write);
    this.#notReady.add(write.pod.uid);
  }

  /** The writes to revert now, because the node is back or because safe mode is on. */
  writesToUndo(state: ClusterState, now: SteadyMs): NotReadyWrite<Pod>[] {
    if (isSafeMode(state)) {
      // Kubernetes sets the Pods NotReady only once, when it declares their node unreachable. That must not be undone.
      const node = state.nodes.get(this.node);
      return node && !node.isUnreachable ? [...this.#writes] : [];
    }
    // The node's speaker must be heard: a booting node answers before its kubelet has reported that the old Pods are gone.
    const verdict = state.nodeVerdicts.get(this.node)?.state;
    return now < this.#undoUntil && (verdict === "alive" || verdict === "unreported")
      ? [...this.#writes]
      : [];
  }

  forget(write: NotReadyWrite<Pod>): void {
    this.#writes.delete(write);
  }
}
