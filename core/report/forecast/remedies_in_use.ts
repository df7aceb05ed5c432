/*
 * Finds the causes in the forecast whose usual remedy the admin has already applied, so that nobody is told to apply it again. Such a
 * cause can remain. For example, a cluster with two controllers has only one while the other's node is down.
 */
import { type ClusterState, computed, type OfState } from "#core/cluster/mod.ts";
import { absentNodes } from "../dead_pods.ts";
import type { ForecastCause } from "../shapes/forecast.ts";
import { hostsOf } from "./risks.ts";

const serverLabel = "node-role.kubernetes.io/control-plane";

/** Without a Service, only the settings of the whole cluster count. */
export function isRemedyInUse(state: ClusterState, cause: ForecastCause, service?: string): boolean {
  if (cause !== "only-pods") return clusterRemedies(state)[cause] === true;
  const { endpoints = [] } = state.services.get(service ?? "") ?? {};
  const nodes = endpoints.filter(({ isDeleted }) => !isDeleted).map(({ nodeName = "" }) => nodeName);
  return nodes.some((node) => absentNodes(state).has(node)) && new Set(nodes).size > 1;
}

const clusterRemedies: OfState<Partial<Record<ForecastCause, boolean>>> = computed((state) => {
  const reports = state.speakers.announcers.states();
  const hasNetAdmin = reports.length > 0 && reports.every(({ netAdmin }) => netAdmin);
  const handlesDeadPods =
    hasNetAdmin &&
    reports.every(({ netAdmin }) => netAdmin?.avoidsDeadNodes) &&
    state.latest("settingNotReady") !== undefined;
  const { nodes = [], unready = [] } = state.latest("controllers") ?? {};
  const hasThreeServers = possibleServers(state).size >= 3;
  return {
    "takeover-waits": hasNetAdmin,
    "dead-pods": handlesDeadPods,
    "dead-backends": handlesDeadPods,
    "no-bfd": state.config.peers.every(({ bfdProfile }) => bfdProfile),
    "only-controller": new Set([...nodes, ...unready]).size > 1,
    "one-of-two": hasThreeServers,
    "only-api-server": hasThreeServers,
  };
});

/** The nodes of the control plane. A dead API server leaves the endpoints, so without labels any absent node may be one of them. */
function possibleServers(state: ClusterState): Set<string> {
  const labelled = [...state.nodes.values()].flatMap(({ name, labels }) =>
    serverLabel in labels ? name : [],
  );
  return new Set([...hostsOf(state).apiServers, ...(labelled.length > 0 ? labelled : absentNodes(state))]);
}
