/*
 * Decides which paths are probed next. A path in doubt is probed without a pause. The others are probed in batches of a fixed size, so
 * the cluster's cost grows only linearly with the number of nodes.
 */
import type { SteadyMs } from "#core/time/mod.ts";

/** The number of paths in each regular batch of probes. */
export const probesPerBatch = 16;
/** The interval between batches while some path is in use. */
export const batchEveryMs = 1_000;
/**
 * The interval between batches while no path is in use. They test only blocked paths, or all with
 * `--takeover-delay=auto`.
 */
export const idleBatchEveryMs = 10_000;
/** The socket's buffer holds this many probes. */
const probesAtOnceMax = 256;

/** A path is named by its gateway. */
export class ProbeSchedule {
  readonly inDoubt = new Set<string>();
  /** A batch must be sent after this time. It is cleared when the results of such a batch have arrived. */
  repeatAt: SteadyMs | undefined;
  #batchAt: SteadyMs = -Infinity;
  #nextInBatch = 0;

  nextDeadline(hasPathsInUse: boolean, hasIdleBatches: boolean): SteadyMs {
    if (this.inDoubt.size > 0) return -Infinity;
    const nextBatchAt = this.#batchAt + batchEveryMs;
    if (hasPathsInUse) return nextBatchAt;
    if (this.repeatAt !== undefined && this.#batchAt < this.repeatAt)
      return Math.max(this.repeatAt, nextBatchAt);
    return hasIdleBatches ? this.#batchAt + idleBatchEveryMs : Infinity;
  }

  /** Returns the gateways to probe now. The batches go round the `regular` ones. */
  take(all: readonly string[], regular: readonly string[], now: SteadyMs): string[] {
    const batch = now >= this.#batchAt + batchEveryMs ? this.#nextBatch(regular, now) : [];
    const doubted = all.filter((gateway) => this.inDoubt.has(gateway));
    return [...new Set([...batch, ...doubted])].slice(0, probesAtOnceMax);
  }

  resultsArrived(): void {
    if (this.#batchAt >= (this.repeatAt ?? Infinity)) this.repeatAt = undefined;
  }

  #nextBatch(regular: readonly string[], now: SteadyMs): string[] {
    const first = this.#nextInBatch % Math.max(1, regular.length);
    this.#nextInBatch = first + probesPerBatch;
    this.#batchAt = now;
    return [...regular.slice(first), ...regular.slice(0, first)].slice(0, probesPerBatch);
  }
}
