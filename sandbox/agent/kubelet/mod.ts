/**
 * kubelet for one node: pods get addresses, servers that answer, and a status; the node gets its heartbeat. A
 * sandbox without namespaces uses only the pure parts: pods, their status and their addresses.
 *
 * ```ts
 * const { ready } = startKubelet(client, { node, nodeAt: (address) => undefined, log, signal });
 * ```
 */

export { keepHeartbeat } from "./heartbeat.ts";
export { startKubelet } from "./kubelet.ts";
export {
  isReported,
  isSimulated,
  kubeTime,
  type LocalPod,
  localPod,
  PodAddresses,
  runningStatus,
} from "./local_pod.ts";
