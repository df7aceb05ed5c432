import type { ClusterState } from "#core/cluster/mod.ts";
import { isDead } from "#core/cluster/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { Death } from "./death.ts";
import type { NodePod } from "./pods.ts";

/** After a fault of the network, the speakers find each other one by one. */
const networkPauseMs = 5_000;
/** See `NodesToMark.mustYield`. */
const yieldMs = 1_000;
/** A node that lived while the speakers found it dead is left to Kubernetes for this long. */
const distrustMs = 600_000;
/** The default of `--reset-delay`, for speakers that report none. */
const usualResetDelayMs = 5_000;

/** Which nodes count as dead, and the brakes that outlast one death. */
export class Deaths<Pod extends NodePod> {
  nodes: ReadonlySet<string> = new Set();
  readonly #distrustedUntil = new Map<string, SteadyMs>();
  #isNetworkFault = false;
  #pausedUntil: SteadyMs = -Infinity;

  follow(state: ClusterState, now: SteadyMs): { begun: Death<Pod>[]; ended: ReadonlySet<string> } {
    const { dead, isNetworkFault, mustYield } = nodesToMark(state);
    if (this.#isNetworkFault) this.#pausedUntil = now + networkPauseMs;
    this.#isNetworkFault = isNetworkFault;
    const startsAt = Math.max(now + (mustYield ? yieldMs : 0), this.#pausedUntil);
    const begun = Array.from(dead.difference(this.nodes), (node) => {
      const mayMark = startsAt >= (this.#distrustedUntil.get(node) ?? -Infinity);
      return new Death<Pod>(node, now, { startsAt, mayMark, resetDelayMs: resetDelayOf(state) });
    });
    const ended = this.nodes.difference(dead);
    this.nodes = dead;
    return { begun, ended };
  }

  distrust(node: string, now: SteadyMs): void {
    this.#distrustedUntil.set(node, now + distrustMs);
  }
}

interface NodesToMark {
  readonly dead: ReadonlySet<string>;
  /** More than half of the nodes look dead, so the fault is the network's. Then `dead` is empty. */
  readonly isNetworkFault: boolean;
  /** Exactly half do, so a controller among them may see the opposite. The half without the first node lets the other act first. */
  readonly mustYield: boolean;
}

export function nodesToMark({ speakers, nodeVerdicts }: ClusterState): NodesToMark {
  const nodes = [...new Set(speakers.all().map(({ node }) => node))].sort();
  const dead = new Set(nodes.filter((node) => isDead(nodeVerdicts.get(node))));
  // Among more than three, one speaker that accuses everybody has the fault itself.
  const accusersMin = nodes.length > 3 ? 2 : 1;
  const accused = nodes.filter(
    (node) => dead.has(node) || (nodeVerdicts.get(node)?.accusers.length ?? 0) >= accusersMin,
  );
  const isNetworkFault = 2 * accused.length > nodes.length;
  return {
    dead: isNetworkFault ? new Set() : dead,
    isNetworkFault,
    mustYield: 2 * accused.length === nodes.length && accused[0] === nodes[0],
  };
}

function resetDelayOf({ speakers }: ClusterState): number {
  const reports = speakers.announcers.states();
  return Math.max(...reports.map(({ netAdmin }) => netAdmin?.resetDelayMs ?? usualResetDelayMs));
}
