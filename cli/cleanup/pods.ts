/*
 * Waits for the Pods of an uninstalled MetalLB, which would write the removed objects again.
 *
 * `helm uninstall` and `kubectl delete` return when the Deployment and the DaemonSet are gone. The garbage collector deletes their
 * Pods afterwards, one by one. So a Pod that is not terminating yet means a running installation only if nothing changes for a while.
 */
import type { V1PodStatus } from "@kubernetes/client-node";
import { type KubeClient, type KubeObject, resources } from "#k8s/mod.ts";
import { translate } from "./texts.ts";

/** Pods of the manifests and of the chart. */
const podSelectors = [
  "app=metallb,component in (controller,speaker)",
  "app.kubernetes.io/name=metallb,app.kubernetes.io/component in (controller,speaker)",
];
const pollMs = 500;
/** How long the Pods may stay as they are. MetalLB's and ours have a grace period of at most 10 s. */
const timeoutsMs = { running: 5_000, stuck: 60_000 } as const;

/** Throws if MetalLB is still installed, or if a Pod does not end. `report` is called once if there is a Pod to wait for. */
export async function waitForPods(
  client: KubeClient,
  sleep: (ms: number) => Promise<void>,
  report: (text: string) => void,
): Promise<void> {
  let [fewestSteps, idleMs, hasReported] = [Number.POSITIVE_INFINITY, 0, false];
  for (let pods = await livePods(client); pods.length > 0; pods = await livePods(client)) {
    const running = pods.filter(({ metadata }) => !metadata.deletionTimestamp);
    // A running Pod has two steps left: it is deleted, and then it ends.
    const steps = pods.length + running.length;
    if (steps < fewestSteps) [fewestSteps, idleMs] = [steps, 0];
    const [obstacle, named] =
      running.length > 0 ? (["running", running] as const) : (["stuck", pods] as const);
    if (idleMs >= timeoutsMs[obstacle])
      throw new Error(translate(obstacle, { pods: named.map(nameOf).join(", ") }));
    if (running.length === 0 && !hasReported) {
      report(translate("waiting", { count: pods.length }));
      hasReported = true;
    }
    await sleep(pollMs);
    idleMs += pollMs;
  }
}

/** An evicted Pod stays in the API server, but has no process. */
async function livePods(client: KubeClient): Promise<KubeObject[]> {
  const lists = await Promise.all(
    podSelectors.map((labelSelector) => client.list(resources.pods, { labelSelector })),
  );
  const hasEnded = ({ status }: KubeObject): boolean =>
    ["Failed", "Succeeded"].includes((status as V1PodStatus | undefined)?.phase ?? "");
  return lists.flatMap(({ items }) => items).filter((pod) => !hasEnded(pod));
}

function nameOf({ metadata }: KubeObject): string {
  return `${metadata.namespace}/${metadata.name}`;
}
