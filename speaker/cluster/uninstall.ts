import { sleep } from "#clock/mod.ts";
import type { ComponentName } from "#core/cluster/mod.ts";
import { createInformer, type Informer, onAnyChange, ownPodView, resources } from "#k8s/mod.ts";
import type { Connection } from "../connection.ts";

/** The time in which an uninstall deletes the controller's Pods, or Kubernetes replaces those that somebody deleted. */
const controllersWithinMs = 1_000;
/** A busy API server needs seconds to delete all speakers, and this Pod has 5 s to stop. */
const speakersWithinMs = 3_000;
const lookAgainMs = 100;

/**
 * Tells an uninstall from a restart. After a restart, open connections need the nftables tables that the speaker leaves.
 *
 * The only proof of an uninstall is that all Pods of the controller and of the speakers are deleted. A stopping speaker cannot
 * ask for that, because an uninstall also deletes its account and its roles. A refusal proves nothing either: an expired token
 * or a wrong role causes the same. So the speaker watches those Pods from its start, because the API server checks the rights
 * for a watch only when it begins. If that watch is broken, the tables stay.
 */
export class UninstallWatch {
  readonly #ended = new AbortController();
  /** The Pods of the controller and of the speakers that are not being deleted. */
  readonly #pods: Informer<ComponentName>;
  /** Remains false if the Pods may not be listed, or are not recognised as ours. */
  #hasSeenPods = false;

  constructor(private readonly connection: Pick<Connection, "client" | "namespace" | "log" | "clock">) {
    this.#pods = createInformer(connection.client, {
      ...connection,
      signal: this.#ended.signal,
      resource: resources.pods,
      project: (pod) => ownPodView(pod).container?.part,
    });
    onAnyChange(this.#pods, () => {
      this.#hasSeenPods = true;
    });
  }

  /**
   * If an uninstall `isLikely`, the controller's Pods get as much time as the speakers'. Argo CD deletes in the foreground, and they then go
   * later than the speakers, because a ReplicaSet stands between them and their Deployment.
   */
  async isUninstalled(isLikely: Promise<boolean>): Promise<boolean> {
    const { clock } = this.connection;
    const { signal } = this.#ended;
    await sleep(clock, controllersWithinMs, signal);
    const givesUpAt = clock.steady() + speakersWithinMs;
    while (this.#pods.size > 0) {
      if (signal.aborted) return false;
      const isRestart = [...this.#pods.values()].includes("controller") && !(await isLikely);
      if (isRestart || clock.steady() >= givesUpAt) return false;
      await sleep(clock, lookAgainMs, signal);
    }
    return this.#hasSeenPods;
  }

  stop(): void {
    this.#ended.abort();
  }
}
