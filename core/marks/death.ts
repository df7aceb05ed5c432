import type { ClusterState } from "#core/cluster/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { ChosenPod, NodePod } from "./pods.ts";

/** Between two looks at the Pods and the Lease. */
export const lookEveryMs = 2_000;
/** By then Kubernetes has given the node up. */
const watchedMs = 60_000;
/**
 * Kubernetes may give a node up 30 s after its death, and leaves no trace of that on a Pod that has our mark. The speakers may
 * have used some of those seconds.
 */
const undoWithinMs = 20_000;

export interface Mark<Pod> {
  /** As it was before the mark. */
  readonly pod: Pod;
  /** The version that the mark made. Any later write leaves the Pod to its kubelet. */
  readonly resourceVersion: string;
}

/** One death of a node, as one controller sees it: when each Pod is marked, and when the marks come off. */
export class Death<Pod extends NodePod> {
  readonly watchedUntil: SteadyMs;
  readonly undoUntil: SteadyMs;
  readonly #marks = new Set<Mark<Pod>>();
  readonly #notReady = new Set<string>();
  readonly #renewals = new Set<unknown>();
  #looks = 0;
  readonly #lateAt: SteadyMs;

  constructor(
    readonly node: string,
    foundAt: SteadyMs,
    readonly terms: { startsAt: SteadyMs; resetDelayMs: number; mayMark: boolean },
  ) {
    this.watchedUntil = terms.startsAt + watchedMs;
    this.undoUntil = foundAt + undoWithinMs;
    this.#lateAt = foundAt + terms.resetDelayMs;
  }

  /** The kubelet lives if it has renewed its Lease or made a Pod ready since an earlier look. */
  look(pods: readonly Pod[], renewal: unknown): "kubelet-lives" | "silent" {
    this.#looks++;
    for (const { uid, isReady } of pods) if (!isReady) this.#notReady.add(uid);
    const isUndone = pods.some(({ uid, isReady }) => isReady && this.#notReady.has(uid));
    return this.#renewals.add(renewal).size > 1 || isUndone ? "kubelet-lives" : "silent";
  }

  /** `lookedAt`: when the look began, and so when the node was last known to be silent. */
  toMark(choices: readonly ChosenPod<Pod>[], isAnswering: boolean, lookedAt: SteadyMs): Pod[] {
    if (!this.terms.mayMark || isAnswering) return [];
    return choices.filter(({ waits }) => !waits || lookedAt >= this.#lateAt).map(({ pod }) => pod);
  }

  nextLookAt(lookedAt: SteadyMs, now: SteadyMs): SteadyMs {
    // The second look finds the other replica's marks, before a living kubelet undoes them.
    if (this.#looks < 2) return now;
    return Math.min(now + lookEveryMs, lookedAt < this.#lateAt ? this.#lateAt : Infinity);
  }

  marked(mark: Mark<Pod>): void {
    this.#marks.add(mark);
    this.#notReady.add(mark.pod.uid);
  }

  toUndo(state: ClusterState, now: SteadyMs): Mark<Pod>[] {
    // Its speaker must be heard: a node that boots answers before its kubelet has said that the old Pods are gone.
    const verdict = state.nodeVerdicts.get(this.node)?.state;
    return now < this.undoUntil && (verdict === "alive" || verdict === "unreported") ? [...this.#marks] : [];
  }

  forget(mark: Mark<Pod>): void {
    this.#marks.delete(mark);
  }
}
