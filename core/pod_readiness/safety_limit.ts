/*
 * The safety limit for setting Pods NotReady. When more than half of the active nodes look dead, a fault of the network is more
 * likely than so many failures. The controller may then be on the isolated side, so it changes no Pod. Active nodes are those
 * that have a speaker and are not switched off.
 */
import {
  activeNodes,
  type ClusterState,
  countsTowardSafetyLimit,
  isDead,
  isMajority,
  isSafeMode,
} from "#core/cluster/mod.ts";

interface DeadNodesWithinLimit {
  /** The dead nodes whose Pods may be set NotReady. This set is empty while the safety limit applies. */
  readonly dead: ReadonlySet<string>;
  /** Whether the safety limit applies. */
  readonly isNetworkFault: boolean;
  /** The active nodes that would be in `dead` without the safety limit. */
  readonly heldBack: readonly string[];
  /**
   * Exactly half of the nodes look dead, so a controller among them may see the opposite. The half without the first
   * node lets the other half act first.
   */
  readonly mustYield: boolean;
}

/** The nodes whose verdict is dead, after applying the safety limit. In safe mode, there are none. */
export function deadNodesWithinLimit(state: ClusterState): DeadNodesWithinLimit {
  if (isSafeMode(state)) return { dead: new Set(), isNetworkFault: false, heldBack: [], mustYield: false };
  const withPod = state.speakers.all().map(({ node }) => node);
  const dead = new Set(withPod.filter((node) => isDead(state.nodeVerdicts.get(node))).sort());
  const active = [...activeNodes(state)].sort();
  const failing = active.filter((node) => looksDead(state, node, active.length));
  const isNetworkFault = isMajority(failing.length, active.length);
  return {
    dead: isNetworkFault ? new Set() : dead,
    isNetworkFault,
    heldBack: isNetworkFault ? failing.filter((node) => dead.has(node)) : [],
    mustYield: 2 * failing.length === active.length && failing[0] === active[0],
  };
}

/** Whether the safety limit would keep the Pods of this node ready if the node died now. */
export function wouldExceedSafetyLimit(state: ClusterState, dyingNode: string): boolean {
  const active = [...activeNodes(state)];
  const failing = active.filter((node) => node === dyingNode || looksDead(state, node, active.length));
  return isMajority(failing.length, active.length);
}

function looksDead({ nodeVerdicts }: ClusterState, node: string, activeCount: number): boolean {
  const verdict = nodeVerdicts.get(node);
  return isDead(verdict) || countsTowardSafetyLimit(verdict?.reportedDeadBy.length ?? 0, activeCount);
}
