/**
 * The sandbox's cluster before the first `kubectl apply`, and its controllers: nodes, accounts and kinds;
 * MetalLB's Deployment and DaemonSet; its Pods, which are processes; the examples.
 *
 * ```ts
 * const { api, serving, credentials } = await openClusterApi(paths, { apiPort: 6443 });
 * await applyBase(api.client, baseObjects(nodes, secretKey, Date.now(), "10.244.0.0/16"));
 * runDaemonSet(api.client, ["node1"], { log, signal });
 * const ownPods = new OwnPods(api.client, launcher, { log, signal });
 * ```
 */

export {
  applyBase,
  baseObjects,
  type Component,
  controllerDeployment,
  createOrRenew,
  daemonSets,
  removeStale,
  speakerDaemonSet,
} from "./base_objects.ts";
export { type ClusterApi, onFreePort, openClusterApi } from "./cluster_api.ts";
export { ControllerPods } from "./controller_pods.ts";
export { admin, kubelet, serviceAccount } from "./credentials.ts";
export { runDaemonSet } from "./daemon_set.ts";
export { applyExamples, examplesDirectory } from "./examples.ts";
export { type Launcher, type OwnPod, OwnPods, type RunningPod } from "./own_pods.ts";
export { PodLogs, SandboxRuntime } from "./runtime/mod.ts";
export { startSimulatedKubelets } from "./simulated_kubelets.ts";
