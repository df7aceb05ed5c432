/**
 * Kubernetes sets a dead node's Pods NotReady after 50 s, and only then do proxies, ingresses and meshes stop sending them
 * requests. The speakers detect the death after half a second, so with `--mark-dead-pods` the controller does it sooner. This
 * package decides for which nodes that is safe, which Pods are set NotReady and when, and when their readiness is restored.
 * The header of core/cluster/node_verdicts.ts says how a node comes to count as dead.
 *
 * ```ts
 * for (const death of deaths.follow(state, now).begun) {
 *   const choices = podsToSetNotReady(state, workloadsOn(death.node), deaths.nodes, annotationsOfNamespace);
 *   for (const pod of death.podsDue(choices, false, now)) death.recordWrite(setNotReady(pod));
 * }
 * ```
 */
export { checkEveryMs, type NodeDeath } from "./node_death.ts";
export { NodeDeaths } from "./node_deaths.ts";
export {
  type ChosenPod,
  coversPodsOnNode,
  type DaemonSetView,
  type NodePod,
  notReadyReason,
  podsToSetNotReady,
  unwatchedServices,
  type Workloads,
} from "./pod_selection.ts";
export { wouldExceedSafetyLimit } from "./safety_limit.ts";
