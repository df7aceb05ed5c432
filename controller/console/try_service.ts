import type { ClusterState } from "#core/cluster/mod.ts";
import { serviceKey } from "#core/ipam/mod.ts";
import { parseAddress } from "#core/net/mod.ts";
import { reason } from "#core/reason/mod.ts";
import type { ServiceTrial } from "#core/report/mod.ts";
import { tryService } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { resources, serviceView, type VersionedService } from "#k8s/mod.ts";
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
): ServiceTrial {
  const unknown = podNodes.find((node) => !state.nodes.has(node));
  if (unknown !== undefined) throw faulty("", reason("predict.no-node", { node: unknown }));
  const written = writtenService(state, text, now);
  // An existing Service keeps its identity and its status: only the edited parts change.
  const { uid, creationTimestampMs, clusterIPs, ingress } = state.book.view(serviceKey(written)) ?? written;
  const view = { ...written, uid, creationTimestampMs, clusterIPs, ingress };
  return tryService(state, view, podNodes.length > 0 ? podNodes : [...state.nodes.keys()]);
}

/** Adds the API server's defaults, as far as they matter here. */
function writtenService(state: ClusterState, text: string, now: WallMs): VersionedService {
  const { metadata, spec, ...rest } = readObject(text, resources.services);
  const given = (typeof spec === "object" && spec !== null ? spec : {}) as Record<string, unknown>;
  try {
    return serviceView({
      ...rest,
      metadata: {
        namespace: "default",
        ...metadata,
        ...{ uid: "new", resourceVersion: "0", creationTimestamp: new Date(now).toISOString() },
      },
      spec: { ...given, clusterIPs: clusterIPsFor(given, state) },
    });
  } catch (error) {
    throw invalid(error instanceof Error ? error.message : String(error));
  }
}

/** The families in which the Service would get an address; by default the cluster's first family. */
function clusterIPsFor(
  { ipFamilies, ipFamilyPolicy }: Record<string, unknown>,
  { services, book, nodes }: ClusterState,
): string[] {
  const examples = { ipv4: "10.96.0.254", ipv6: "fd00:10:96::fffe" };
  const named = (Array.isArray(ipFamilies) ? ipFamilies : []).map((one) =>
    one === "IPv6" ? "ipv6" : "ipv4",
  );
  const seen =
    services
      .keys()
      .map((key) => book.view(key)?.clusterIPs ?? [])
      .find(([first = ""]) => parseAddress(first)) ?? [];
  const [node] = nodes.values();
  const ofCluster = [...seen, ...(node?.podCIDRs ?? [])].map((text) =>
    text.includes(":") ? "ipv6" : "ipv4",
  );
  const families = [...new Set([...named, ...ofCluster, "ipv4" as const])];
  if (ipFamilyPolicy === "RequireDualStack")
    return [...new Set([...families, "ipv6" as const])].map((one) => examples[one]);
  const isDual = ipFamilyPolicy === "PreferDualStack" && new Set(ofCluster).size > 1;
  return families.slice(0, isDual ? 2 : 1).map((one) => examples[one]);
}
