/** Why a Service has no ready Pod. A command has also read the Pods and workloads, with the rights of its user. */
import { byService, type ClusterState, graceMs, phaseOf, type ServiceRecord } from "#core/cluster/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { absentHosts } from "./dead_pods.ts";
import { namedNodes } from "./speakers.ts";

/** Formats a selector as `kubectl get pods -l` takes it. */
export function selectorText(selector: Readonly<Record<string, string>>): string {
  return Object.entries(selector)
    .map(([name, value]) => `${name}=${value}`)
    .join();
}

export function whyNoPods(state: ClusterState, record: ServiceRecord): Reason {
  const { key, endpoints, podLoss } = record;
  const hosts = absentHosts(state, record);
  if (hosts) return reason("endpoints.on-dead-node", { nodes: namedNodes(hosts) });
  const { namespace = "", selector = {} } = state.allocations.view(key) ?? {};
  const params = { namespace, selector: selectorText(selector) };
  if (params.selector === "") return reason("endpoints.no-selector");
  const { hasPods, scaledToZero: workload } = state.latest("workloads")?.withoutEndpoints[key] ?? {};
  if (workload !== undefined) return reason("endpoints.no-replicas", { namespace, workload });
  if (hasPods ?? endpoints.length > 0) return reason("endpoints.not-ready", params);
  return reason(`endpoints.${podLoss ?? "no-match"}`, params);
}

/** Whether a starting Service has had no Pod at all for longer than Pods usually need to get their addresses. */
export function startsWithoutPods(state: ClusterState, record: ServiceRecord): boolean {
  const { startsAt = 0, endpoints } = record;
  if (phaseOf(state, record) !== "starting" || !state.isPast(startsAt + graceMs.firstPod)) return false;
  return endpoints.length === 0 && whyNoPods(state, record).code !== "endpoints.not-ready";
}

const withoutEndpoints = byService(
  (state, record) => (record.endpoints.length === 0 && phaseOf(state, record) !== "paused") || undefined,
);

/** The Services whose EndpointSlices are empty, so that only their Pods and workloads can show why. */
export function servicesWithoutEndpoints(state: ClusterState): string[] {
  return [...withoutEndpoints(state).keys()].sort();
}
