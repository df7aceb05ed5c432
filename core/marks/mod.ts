/**
 * Kubernetes marks a dead node's Pods as not ready after 50 s, and every proxy, ingress and mesh follows that mark. The speakers
 * have the evidence after half a second. This decides which nodes are dead enough, and which of their Pods may get the mark.
 *
 * ```ts
 * const { dead } = nodeEvidence(state);
 * for (const pod of podsToMark(state, podsOnDeadNodes, dead, annotationsOfNamespace)) mark(pod);
 * ```
 */
export { nodeEvidence } from "./evidence.ts";
export { isSpared, type NodePod, podsToMark } from "./pods.ts";
