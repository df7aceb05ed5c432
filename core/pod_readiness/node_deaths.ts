import type { ClusterState } from "#core/cluster/mod.ts";
import { defaultResetDelayMs, type SteadyMs } from "#core/time/mod.ts";
import { NodeDeath } from "./node_death.ts";
import type { NodePod } from "./pod_selection.ts";
import { deadNodesWithinLimit } from "./safety_limit.ts";

/** No Pod is changed for this long after a fault of the network, because the speakers find each other again one by one. */
const networkPauseMs = 5_000;
/** How long a controller waits if `DeadNodesWithinLimit.mustYield` is set. */
const yieldMs = 1_000;
/** A node whose kubelet was alive while the speakers found it dead is left to Kubernetes for this long. */
const distrustMs = 600_000;

/**
 * Tracks the dead nodes whose Pods the controller sets NotReady, and creates a {@link NodeDeath} for each new one. It also keeps
 * the safeguards that outlast one death: the pause after a fault of the network, and the nodes that were wrongly found dead.
 */
export class NodeDeaths<Pod extends NodePod> {
  nodes: ReadonlySet<string> = new Set();
  /** The dead nodes whose Pods stay ready because of the safety limit. */
  heldBack: readonly string[] = [];
  readonly #distrustedUntil = new Map<string, SteadyMs>();
  #isNetworkFault = false;
  #pausedUntil: SteadyMs = -Infinity;

  /** Reads the current verdicts about the nodes. Returns the new deaths, and the nodes that no longer count as dead. */
  follow(state: ClusterState, now: SteadyMs): { begun: NodeDeath<Pod>[]; ended: ReadonlySet<string> } {
    const { dead, heldBack, isNetworkFault, mustYield } = deadNodesWithinLimit(state);
    if (this.#isNetworkFault) this.#pausedUntil = now + networkPauseMs;
    this.#isNetworkFault = isNetworkFault;
    const startsAt = Math.max(now + (mustYield ? yieldMs : 0), this.#pausedUntil);
    const begun = Array.from(dead.difference(this.nodes), (node) => {
      const maySetNotReady = startsAt >= (this.#distrustedUntil.get(node) ?? -Infinity);
      return new NodeDeath<Pod>(node, now, { startsAt, maySetNotReady, resetDelayMs: resetDelayOf(state) });
    });
    const ended = this.nodes.difference(dead);
    this.nodes = dead;
    this.heldBack = heldBack;
    return { begun, ended };
  }

  /** Leaves the node's next deaths to Kubernetes, because its kubelet turned out to be alive. */
  distrust(node: string, now: SteadyMs): void {
    for (const [other, until] of this.#distrustedUntil) if (until <= now) this.#distrustedUntil.delete(other);
    this.#distrustedUntil.set(node, now + distrustMs);
  }
}

function resetDelayOf({ speakers }: ClusterState): number {
  const reports = speakers.announcers.states();
  return Math.max(...reports.map(({ netAdmin }) => netAdmin?.resetDelayMs ?? defaultResetDelayMs));
}
