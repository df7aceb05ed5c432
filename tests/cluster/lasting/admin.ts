/** The steps of planned work on the real cluster. */

import { safeModeName } from "#core/cluster/mod.ts";
import type { Admin } from "../../lasting/site.ts";
import { eventually } from "../../support/eventually.ts";
import { type Cluster, patienceMs } from "../harness/cluster.ts";
import { shutDown } from "../harness/injections.ts";

export function adminOf(cluster: Cluster): Admin {
  return {
    cordon: (node) => cluster.kubectl("cordon", node),
    async uncordon(node) {
      await cluster.kubectl("uncordon", node);
      await untilReady(cluster, node, "app=web");
    },
    drain: (node) => cluster.kubectl("drain", node, "--ignore-daemonsets", "--delete-emptydir-data"),
    shutDown: (node) => shutDown(cluster, node),
    delete: (node) => cluster.kubectl("delete", "node", node),
    async boot(node) {
      const bootedAt = Date.now();
      await cluster.start(node);
      await untilReady(cluster, node, "component=speaker", bootedAt);
    },
    async replaceSpeaker(node) {
      const speaker = ["--selector=component=speaker", `--field-selector=spec.nodeName=${node}`];
      await cluster.kubectl("-n", "metallb-system", "delete", "pods", ...speaker);
      await untilReady(cluster, node, "component=speaker");
    },
    enterSafeMode: () => cluster.kubectl("-n", "metallb-system", "create", "configmap", safeModeName),
    leaveSafeMode: () => cluster.kubectl("-n", "metallb-system", "delete", "configmap", safeModeName),
  };
}

/** A Pod's status still says "ready" after a short shutdown, so the container must have started after `since`. */
export function untilReady(cluster: Cluster, node: string, label: string, since = 0): Promise<boolean> {
  const query = new URLSearchParams({ labelSelector: label, fieldSelector: `spec.nodeName=${node}` });
  const isReady = async (): Promise<boolean> => {
    const { items } = JSON.parse(await cluster.kubectl("get", "--raw", `/api/v1/pods?${query}`));
    return items
      .flatMap(({ status }) => status.containerStatuses ?? [])
      .some(({ ready, state }) => ready && Date.parse(state.running?.startedAt) >= since);
  };
  return eventually(`the Pod with ${label} is ready on ${node}`, isReady, patienceMs, 1_000);
}
