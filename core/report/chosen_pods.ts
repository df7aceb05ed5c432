/** Which Pods kube-proxy chooses under externalTrafficPolicy Cluster. `trafficDistribution` reaches it as topology hints. */
import type { ClusterState } from "#core/cluster/mod.ts";
import type { EndpointView } from "#core/ipam/mod.ts";
import { zoneOf } from "./nodes.ts";

/**
 * Returns the node of each Pod among which the receiving node chooses. kube-proxy follows a kind of hint only if every ready endpoint
 * has one, and some endpoint is meant for it. Hints for nodes come before those for zones.
 */
export function chosenPods(state: ClusterState, receiver: string, ready: readonly EndpointView[]): string[] {
  const pods = ready.flatMap(({ nodeName = "", count = 1, hints = [] }) =>
    Array.from({ length: count }, (_, index) => ({ nodeName, hints: hints[index] })),
  );
  const hintedFor = (kind: "nodes" | "zones", name = ""): typeof pods =>
    pods.every(({ hints }) => hints?.[kind].length)
      ? pods.filter(({ hints }) => hints?.[kind].includes(name))
      : [];
  const choices = [hintedFor("nodes", receiver), hintedFor("zones", zoneOf(state.nodes.get(receiver)))];
  return (choices.find(({ length }) => length > 0) ?? pods).map(({ nodeName }) => nodeName);
}
