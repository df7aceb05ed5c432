/*
 * Kubernetes lists a dead node's Pods as ready until it gives the node up. Under externalTrafficPolicy Cluster, kube-proxy
 * on every other node goes on choosing them, unless that node's speaker avoids them.
 */
import {
  type ClusterState,
  canBeSteeredInside,
  computed,
  isDead,
  type OfState,
  type ServiceRecord,
  type SpeakerState,
  type SteeringStart,
  steeringOutside,
} from "#core/cluster/mod.ts";
import type { EndpointView } from "#core/ipam/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { answeringNodes, routingNodes } from "./announcements.ts";
import { chosenPods } from "./chosen_pods.ts";
import { clusterOf } from "./nodes.ts";
import { offNodes } from "./off_nodes.ts";
import { sharesOf } from "./shares.ts";
import { namedNodes } from "./speakers.ts";

export const deadNodes: OfState<ReadonlySet<string>> = computed(
  ({ nodeVerdicts }) => new Set(nodeVerdicts.keys().filter((node) => isDead(nodeVerdicts.get(node)))),
);

/** The nodes that are dead or off on purpose. Without a verdict, as while no controller runs, that of Kubernetes counts. */
export const absentNodes: OfState<ReadonlySet<string>> = computed((state) => {
  const givenUp = [...state.nodes.values()].flatMap(({ name, isUnreachable }) => (isUnreachable ? name : []));
  return new Set(givenUp).difference(clusterOf(state).living).union(deadNodes(state)).union(offNodes(state));
});

/** The absent nodes, if they have all Pods of the Service, whether those are still listed as ready or not. */
export function absentHosts(state: ClusterState, { endpoints }: ServiceRecord): string[] | undefined {
  const hosts = [...new Set(endpoints.map(({ nodeName = "" }) => nodeName))];
  return hosts.length > 0 && hosts.every((node) => absentNodes(state).has(node)) ? hosts : undefined;
}

export function avoidsDeadNodes({ netAdmin, safeMode }: SpeakerState): boolean {
  const { avoidsDeadNodes: isOn = false, problem, ebpfProxy, deadPodsError } = netAdmin ?? {};
  return isOn && !safeMode && (problem ?? ebpfProxy ?? deadPodsError) === undefined;
}

/** Whether all speakers avoid a dead node's Pods for the Service's cluster IPs, and for an ingress's connections to those Pods. */
export function isAvoidedInside(state: ClusterState, { key, address, endpoints }: ServiceRecord): boolean {
  const view = state.allocations.view(key);
  if (!view || !doAllAvoidInside(state) || !canBeSteeredInside(view)) return false;
  return !endpoints.some(({ nodeName = "" }) =>
    state.nodes.get(nodeName)?.internalIPs.some((own) => own === address),
  );
}

export const doAllAvoidInside: OfState<boolean> = computed(({ speakers }) => {
  const reports = speakers.announcers.states();
  return (
    reports.length > 0 && reports.every((each) => avoidsDeadNodes(each) && each.netAdmin?.avoidsInsideCluster)
  );
});

/** From when speakers that avoid dead nodes do so for the Service's announced addresses. */
export function steeringOf({ allocations }: ClusterState, service: string): SteeringStart {
  const view = allocations.view(service);
  return view ? steeringOutside(view) : "never";
}

/** The ready Pods of a Service, some of which are on dead nodes. */
interface Pods {
  readonly all: readonly EndpointView[];
  readonly deadNodes: readonly string[];
  readonly areAllDead: boolean;
  readonly steering: SteeringStart;
}

/** After a predicted failure the Pods are those of the real state: Kubernetes has not removed them yet. */
function podsOf(state: ClusterState, service: string): Pods | undefined {
  const { failedNodes, basis, allocations } = state;
  const known = deadNodes(state);
  if (known.size + failedNodes.size === 0 || allocations.view(service)?.externalTrafficPolicy === "Local")
    return undefined;
  const { endpoints = [] } = (basis && failedNodes.size > 0 ? basis : state).services.get(service) ?? {};
  const all = endpoints.filter(({ canServe, isTerminating }) => canServe && !isTerminating);
  const dead = all.flatMap(({ nodeName = "" }) =>
    known.has(nodeName) || failedNodes.has(nodeName) ? nodeName : [],
  );
  if (dead.length === 0) return undefined;
  return {
    all,
    deadNodes: [...new Set(dead)],
    areAllDead: dead.length === all.length,
    steering: steeringOf(state, service),
  };
}

/** The dead nodes, if they have all ready Pods of the Service. */
export function nodesWithAllPods(state: ClusterState, service: string): readonly string[] | undefined {
  const pods = podsOf(state, service);
  return pods?.areAllDead ? pods.deadNodes : undefined;
}

/** What dead nodes cost a Service that has other ready Pods. */
export interface Loss {
  readonly deadNodes: readonly string[];
  /** The nodes that receive its requests, and send some of them to those Pods. */
  readonly receivers: readonly string[];
  /** The share of the Service's new connections that is lost. It is 0 only if there is no such receiver. */
  readonly percent: number;
}

/** Undefined if it has no ready Pod on a dead node, none elsewhere, or no announcer. */
export function lossOf(state: ClusterState, service: string): Loss | undefined {
  const pods = podsOf(state, service);
  if (!pods || pods.areAllDead) return undefined;
  const losses = pathsOf(state, service).map((path) =>
    path.map(({ node, weight }) => ({ node, weight, lost: lostAt(state, node, pods) })),
  );
  if (losses.length === 0) return undefined;
  const share = Math.max(
    ...losses.map((path) => sum(path, ({ weight, lost }) => weight * lost) / sum(path, (one) => one.weight)),
  );
  return {
    deadNodes: pods.deadNodes,
    receivers: [...new Set(losses.flat().flatMap(({ node, lost }) => (lost > 0 ? node : [])))],
    percent: share > 0 ? Math.max(1, Math.round(100 * share)) : 0,
  };
}

/** Whether some or all requests for the Service go to Pods on dead nodes. */
export function reachesDeadPods(state: ClusterState, service: string): boolean {
  return nodesWithAllPods(state, service) !== undefined || (lossOf(state, service)?.percent ?? 0) > 0;
}

/** The share is that of the Service that loses most. */
export function whyLost(losses: readonly Loss[]): Reason {
  const named = (field: "deadNodes" | "receivers"): string =>
    namedNodes([...new Set(losses.flatMap((loss) => loss[field]))]);
  const percent = losses.reduce((most, loss) => Math.max(most, loss.percent), 0);
  return reason("pods.on-dead-node", { nodes: named("deadNodes"), by: named("receivers"), percent });
}

/** The ways on which clients may come: for each, the nodes that give requests to kube-proxy. */
function pathsOf(state: ClusterState, service: string): { node: string; weight: number }[][] {
  const paths = [answeringNodes(state, service), routingNodes(state, service)].filter(
    ({ length }) => length > 0,
  );
  const shares = paths.length > 0 ? sharesOf(state, service) : [];
  if (shares.length === 0) return paths.map((nodes) => nodes.map((node) => ({ node, weight: 1 })));
  return [shares.map(({ node, percent }) => ({ node, weight: percent }))];
}

/** The part of the requests at that node that goes to dead Pods. Each speaker acts on its own evidence. */
function lostAt(state: ClusterState, node: string, { all, deadNodes, steering }: Pods): number {
  const report = state.speakers.announcers.stateOf(node);
  const unavoided = deadNodes.filter((dead) => !report || !isAvoidedBy(state, report, dead, steering));
  const chosen = chosenPods(state, node, all);
  return chosen.filter((each) => unavoided.includes(each)).length / chosen.length;
}

function isAvoidedBy(
  state: ClusterState,
  report: SpeakerState,
  dead: string,
  steering: SteeringStart,
): boolean {
  if (steering === "never" || !avoidsDeadNodes(report)) return false;
  if (state.failedNodes.has(dead)) return steering === "at-once";
  const { members, netAdmin, clockOffsetMs = 0 } = report;
  const member = members.find(({ node, isNodeDead }) => node === dead && isNodeDead);
  if (!member) return false;
  return steering === "at-once" || state.isPast(member.since + clockOffsetMs + (netAdmin?.resetDelayMs ?? 0));
}

function sum<Item>(items: readonly Item[], numberOf: (item: Item) => number): number {
  return items.reduce((total, item) => total + numberOf(item), 0);
}
