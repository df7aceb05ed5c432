/** Decides when a round of the chaos test is over. The client keeps sending requests until then. */
import type { PodState } from "./observe.ts";
import { staleProxyRecoveryMs } from "./rules.ts";

/** The cluster has recovered when all Pods are ready and no request has failed for this long. */
const quietMs = 6_000;
/** The kubelet waits up to five minutes before it restarts a container that was killed several times. */
const podsReadyMs = 330_000;
/** The time that `status` and the stored incidents get to catch up with a cluster that has recovered. */
export const reportsMs = 45_000;
const pauseMs = 2_000;

export interface Observer {
  now(): number;
  sleep(ms: number): Promise<void>;
  pods(): Promise<PodState[]>;
  /** When the client's last failed request began. */
  lastLostAt(): Promise<number>;
  /** Runs `metallb status`, and returns the violations of the rule for a cluster that has recovered. */
  judgeStatus(): Promise<string[]>;
}

export interface Recovery {
  readonly pods: readonly PodState[];
  /** Pods that are missing, and a `status` that still fails its rule when the time is up. */
  readonly violations: readonly string[];
  /** The runs of `status` that failed its rule during the wait, including those that a later run corrected. */
  readonly failedStatuses: readonly { at: number; text: string }[];
}

/**
 * Returns when the cluster has recovered and `status` says so, or when it is clear that a rule is broken.
 *
 * A recovery may not last. After an outage of the API server, for example, Kubernetes can set Pods NotReady a minute later. `status`
 * is right to report that, so its time to catch up begins again with the next recovery. The other limits count from the last fault.
 */
export async function untilRecovered(
  observer: Observer,
  podsBefore: readonly PodState[],
  faultsEndedAt: number,
): Promise<Recovery> {
  // A Pod that was already terminating, such as one from an earlier rollout, will not come back.
  const podCount = podsBefore.filter(({ isTerminating }) => !isTerminating).length;
  const failedStatuses: { at: number; text: string }[] = [];
  let unreadyAt = faultsEndedAt;
  let lastStatus = { at: -Infinity, violations: [] as string[] };
  for (;;) {
    await observer.sleep(pauseMs);
    const pods = await observer.pods();
    const isComplete = pods.length >= podCount && pods.every(({ isReady }) => isReady);
    if (!isComplete) unreadyAt = observer.now();
    const lostAt = await observer.lastLostAt();
    const isTooLate = isComplete
      ? lostAt > faultsEndedAt + staleProxyRecoveryMs
      : unreadyAt > faultsEndedAt + podsReadyMs;
    if (isTooLate) {
      const missing =
        pods.length < podCount ? [`The cluster has ${pods.length} Pods instead of ${podCount}.`] : [];
      return { pods, violations: [...missing, ...(await observer.judgeStatus())], failedStatuses };
    }

    const recoveredAt = Math.max(unreadyAt, lostAt) + quietMs;
    // The Pods were read after this run of `status`, so a Pod that became NotReady just before it has been noticed.
    if (lastStatus.at > recoveredAt + reportsMs)
      return { pods, violations: lastStatus.violations, failedStatuses };
    const at = observer.now();
    if (at < recoveredAt) continue;

    lastStatus = { at, violations: await observer.judgeStatus() };
    if (lastStatus.violations.length === 0) return { pods, violations: [], failedStatuses };
    failedStatuses.push(...lastStatus.violations.map((text) => ({ at, text })));
  }
}
