import type { ClusterState } from "#core/cluster/mod.ts";
import { serviceKey } from "#core/ipam/mod.ts";
import { type Family, parseAddress } from "#core/net/mod.ts";
import { reason } from "#core/reason/mod.ts";
import type { TriedService } from "#core/report/mod.ts";
import { tryService } from "#core/report/mod.ts";
import { isDnsLabel } from "#core/schema/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { errorMessage, resources, type VersionedService, writtenServiceView } from "#k8s/mod.ts";
import { faulty, invalid, readObject } from "./read_object.ts";

/**
 * Predicts the result of creating a Service: its address, its announcers and its routes. Its Pods are assumed to run on
 * the given nodes, by default on every node.
 */
export function tryWrittenService(
  state: ClusterState,
  text: string,
  podNodes: readonly string[],
  now: WallMs,
): TriedService {
  const unknown = podNodes.find((node) => !state.nodes.has(node));
  if (unknown !== undefined) throw faulty("", reason("predict.no-node", { node: unknown }));
  const written = writtenService(state, text, now);
  // An existing Service keeps its identity and its status: only the edited parts change.
  const { uid, creationTimestampMs, clusterIPs, ingress } =
    state.allocations.view(serviceKey(written)) ?? written;
  const view = { ...written, uid, creationTimestampMs, clusterIPs, ingress };
  return tryService(state, view, podNodes.length > 0 ? podNodes : [...state.nodes.keys()]);
}

function writtenService(state: ClusterState, text: string, now: WallMs): VersionedService {
  const manifest = readObject({ text }, resources.services);
  for (const field of ["name", "namespace"] as const) {
    const name = manifest.metadata[field];
    if (name && !isDnsLabel(name)) throw faulty(`metadata.${field}`, reason("metadata.label-name", { name }));
  }
  try {
    return writtenServiceView(manifest, familiesOfCluster(state), now);
  } catch (error) {
    throw invalid(errorMessage(error));
  }
}

function familiesOfCluster({ services, allocations, nodes }: ClusterState): Family[] {
  const seen =
    services
      .keys()
      .map((key) => allocations.view(key)?.clusterIPs ?? [])
      .find(([first = ""]) => parseAddress(first)) ?? [];
  const [node] = nodes.values();
  return [...seen, ...(node?.podCIDRs ?? [])].map((text) => (text.includes(":") ? "ipv6" : "ipv4"));
}
