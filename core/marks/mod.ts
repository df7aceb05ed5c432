/**
 * Kubernetes sets a dead node's Pods NotReady after 50 s, and only then do proxies, ingresses and meshes stop sending them
 * requests. The speakers detect the death after half a second, so with `--mark-dead-pods` the controller does it sooner. This
 * package decides for which nodes that is safe, which Pods are set NotReady and when, and when their readiness is restored.
 * The header of core/cluster/node_verdicts.ts says how a node comes to count as dead.
 *
 * ```ts
 * for (const death of deaths.follow(state, now).begun) {
 *   const choices = podsToMark(state, workloadsOn(death.node), deaths.nodes, annotationsOfNamespace);
 *   for (const pod of death.toMark(choices, false, now)) death.marked(setNotReady(pod));
 * }
 * ```
 */
export { type Death, lookEveryMs } from "./death.ts";
export { Deaths } from "./deaths.ts";
export {
  type ChosenPod,
  type DaemonSetView,
  isSpared,
  markReason,
  type NodePod,
  podsToMark,
  unwatchedServices,
  type Workloads,
} from "./pods.ts";
export { wouldExceedSafetyLimit } from "./safety_limit.ts";
