/*
 * What the death of a node would cost one Service, or the cluster. A request needs a node that gets the address, and a Pod that
 * runs. Each risk is one way to lose either, with the nodes that have it. No election is repeated for a node that has none.
 */
import {
  type ClusterState,
  compareNames,
  computed,
  isSafeMode,
  matchingAdvertisements,
  type OfState,
  restartTimeSeconds,
  type ServiceRecord,
} from "#core/cluster/mod.ts";
import { isSentTo } from "#core/config/mod.ts";
import { wouldExceedSafetyLimit } from "#core/pod_readiness/mod.ts";
import { answeringFor, routingNodes } from "../announcements.ts";
import { chosenPods } from "../chosen_pods.ts";
import { absentNodes, avoidsDeadNodes, doAllAvoidInside, isAvoidedInside, steeringOf } from "../dead_pods.ts";
import { announcedService } from "../expected.ts";
import { clusterOf } from "../nodes.ts";
import { grouped } from "../problems/detected.ts";
import { defaultHoldSeconds, routerTimeouts } from "../router_timeouts.ts";
import type { ExcludedNodes, FailureCost, ForecastCause } from "../shapes/forecast.ts";
import { sharedService } from "../shares.ts";
import { membership } from "../speakers.ts";
import { hasStaleRoute, staleRoutes } from "../stale_routes.ts";
import { whyNoBgpBackup, whyNoLayer2Backup } from "./backups.ts";

export interface Risk {
  readonly nodes: readonly string[];
  readonly cause: ForecastCause;
  /** Infinity: until the node is back. */
  readonly seconds: number;
  readonly isPartial?: true;
  readonly isRemedyInUse?: true;
  readonly avoidsDeadPods?: true;
  readonly storage?: FailureCost["storage"];
  readonly excluded?: ExcludedNodes[];
}

/** The durations with the defaults of Kubernetes, and by our own measurements. */
const secondsUntil = {
  ringVerdict: 1,
  memberlistVerdict: 14,
  /** After the verdict. */
  marked: 2,
  /** The node may have led the controller manager. */
  nextManager: 30,
  notReady: 55,
  /** Until Kubernetes has noticed the death, and a Pod's toleration of 300 s is over. */
  replaced: 355,
} as const;

/** The living nodes, and what the cluster's own parts need of them. */
export const hostsOf: OfState<{
  nodes: string[];
  apiServers: string[];
  apiServerCount: number;
  controllers: readonly string[];
  verdictSeconds: number;
}> = computed((state) => {
  const nodes = [...state.nodes.keys()].filter((node) => !absentNodes(state).has(node)).sort(compareNames);
  // A dead API server stays in the endpoints for a while.
  const lost = new Set<string>(
    [...absentNodes(state)].flatMap((node) => state.nodes.get(node)?.internalIPs ?? []),
  );
  const addresses = (state.latest("apiServers")?.addresses ?? []).filter((address) => !lost.has(address));
  const { takeover, extras } = membership(state);
  const ringSeconds = secondsUntil.ringVerdict + Math.ceil((takeover?.delayMs ?? 0) / 1_000);
  return {
    nodes,
    apiServers: nodes.filter((node) =>
      state.nodes.get(node)?.internalIPs.some((each) => addresses.includes(each)),
    ),
    apiServerCount: addresses.length,
    controllers: state.latest("controllers")?.nodes.filter((node) => nodes.includes(node)) ?? [],
    verdictSeconds: Math.max(ringSeconds, extras.inForce ? 0 : secondsUntil.memberlistVerdict),
  };
});

/** By how much the node's death delays whatever Kubernetes has to do. */
function controlPlaneSeconds(state: ClusterState, node: string): number {
  if (!hostsOf(state).apiServers.includes(node)) return 0;
  return apiServerCause(state, node) === "api-server" ? secondsUntil.nextManager : Infinity;
}

/** An etcd cluster of two members needs both, but two API servers with an external datastore do not need each other. */
function apiServerCause(state: ClusterState, node: string): ForecastCause {
  const { apiServerCount } = hostsOf(state);
  if (apiServerCount === 1) return "only-api-server";
  return apiServerCount === 2 && mayRunEtcd(state, node) ? "one-of-two" : "api-server";
}

/** K3s and RKE2 label the nodes that run etcd. The Nodes of other distributions do not show it. */
function mayRunEtcd(state: ClusterState, node: string): boolean {
  const { labels = {} } = state.nodes.get(node) ?? {};
  const labelsMembers = ["k3s", "rke2"].includes(labels["node.kubernetes.io/instance-type"] ?? "");
  return !labelsMembers || "node-role.kubernetes.io/etcd" in labels;
}

/** The nodes whose Pods another node's controller would set NotReady. */
const coveredNodes = computed((state) => {
  if (!state.latest("settingNotReady") || isSafeMode(state)) return new Set<string>();
  const { nodes, controllers } = hostsOf(state);
  const { living } = clusterOf(state);
  return new Set(
    nodes.filter(
      (node) =>
        living.has(node) && controllers.some((each) => each !== node) && !wouldExceedSafetyLimit(state, node),
    ),
  );
});

/** A StatefulSet numbers its Pods. By default the controller leaves their readiness alone. */
const podOfStatefulSet = /-\d{1,4} /;

/** The time until every proxy has stopped using the node's Pods. */
export function unreadySeconds(state: ClusterState, node: string, pods: readonly string[] = []): number {
  const { verdictSeconds } = hostsOf(state);
  const isMarked = coveredNodes(state).has(node) && !pods.some((names) => podOfStatefulSet.test(names));
  if (!isMarked) return givenUpSeconds(state, node);
  return Math.max(controlPlaneSeconds(state, node), verdictSeconds + secondsUntil.marked);
}

/** The time until Kubernetes has set the node's Pods NotReady by itself. */
export function givenUpSeconds(state: ClusterState, node: string): number {
  return controlPlaneSeconds(state, node) + secondsUntil.notReady;
}

export function clusterRisks(state: ClusterState): Risk[] {
  const { apiServers, controllers } = hostsOf(state);
  return [
    ...apiServers.flatMap((node) => apiServerRisk(state, node) ?? []),
    ...(controllers.length === 1 ? controllers : []).map(
      (node): Risk => ({
        nodes: [node],
        cause: "only-controller",
        // The controller may keep its history on a volume.
        storage: "unknown",
        seconds: controlPlaneSeconds(state, node) + secondsUntil.replaced,
      }),
    ),
  ];
}

/** While another API server takes over, only the calls to the node's Pods suffer. */
function apiServerRisk(state: ClusterState, node: string): Risk | undefined {
  const cause = apiServerCause(state, node);
  const avoidsDeadPods = (doAllAvoidInside(state) && clusterOf(state).living.has(node)) || undefined;
  if (avoidsDeadPods && cause === "api-server") return undefined;
  return { nodes: [node], cause, seconds: unreadySeconds(state, node), isPartial: true, avoidsDeadPods };
}

/** `receivers`: the nodes that get its requests. Without them it is called by its cluster IP. */
export function podRisks(state: ClusterState, record: ServiceRecord, receivers?: readonly string[]): Risk[] {
  const ready = record.endpoints.filter(({ canServe, isTerminating }) => canServe && !isTerminating);
  const places = [...new Set(ready.map(({ nodeName = "" }) => nodeName)).difference(absentNodes(state))];
  const isLocal = receivers && state.allocations.view(record.key)?.externalTrafficPolicy === "Local";
  const delaySeconds = avoidanceSeconds(state, record, receivers === undefined);
  const hasHints = receivers && ready.some(({ hints }) => hints);
  return places.filter(Boolean).flatMap((node): Risk | [] => {
    if (places.length === 1) return onlyPodsRisk(state, record, node);
    if (isLocal)
      return receivers.includes(node) || !sharedService(state, record.key) ? [] : failover(state, node, true);
    if (hasHints && !receivers?.some((each) => chosenPods(state, each, ready).includes(node))) return [];
    const hasSpeaker = clusterOf(state).living.has(node);
    if (hasSpeaker && delaySeconds === 0) return failover(state, node, true);
    const avoidedSeconds = hasSpeaker ? hostsOf(state).verdictSeconds + delaySeconds : Infinity;
    const seconds = Math.min(avoidedSeconds, unreadySeconds(state, node, record.pods));
    return {
      nodes: [node],
      cause: seconds < secondsUntil.nextManager ? "failover" : "dead-pods",
      seconds,
      isPartial: true,
    };
  });
}

/** Kubernetes names a Deployment's Pods with two suffixes from this alphabet. */
const podOfDeployment = /^[a-z0-9.-]+-[bcdf4-9]{5,10}-[bcdfghj-np-tv-xz24-9]{5} /;

function onlyPodsRisk(state: ClusterState, { key, pods = [] }: ServiceRecord, node: string): Risk {
  const risk = { nodes: [node], cause: "only-pods" } as const;
  const workload = state.latest("workloads")?.byService[key];
  // A local volume cannot leave its node, and a network volume may stay attached to it.
  if (workload?.hasStorage) return { ...risk, seconds: Infinity, storage: "persistent" };
  // Only a Deployment replaces a Pod whose node does not answer.
  const isReplaced = pods[0] === undefined || podOfDeployment.test(pods[0]);
  const seconds = isReplaced ? controlPlaneSeconds(state, node) + secondsUntil.replaced : Infinity;
  return { ...risk, seconds, storage: workload ? undefined : "unknown" };
}

/** How long after their verdict the speakers avoid a dead node's Pods of this Service. It is Infinity if they never do. */
function avoidanceSeconds(state: ClusterState, record: ServiceRecord, isInside: boolean): number {
  if (isInside) return isAvoidedInside(state, record) ? 0 : Infinity;
  const { areOn, resetDelaySeconds } = avoidingRules(state);
  const delays = { "at-once": 0, "after-reset-delay": resetDelaySeconds, never: Infinity };
  return areOn ? delays[steeringOf(state, record.key)] : Infinity;
}

const avoidingRules = computed(({ speakers }) => {
  const reports = speakers.announcers.states();
  const resetDelayMs = Math.max(0, ...reports.map(({ netAdmin }) => netAdmin?.resetDelayMs ?? 0));
  return { areOn: reports.every(avoidsDeadNodes), resetDelaySeconds: Math.ceil(resetDelayMs / 1_000) };
});

function failover(state: ClusterState, node: string, isPartial?: true): Risk {
  const { verdictSeconds: seconds } = hostsOf(state);
  return {
    nodes: [node],
    cause: seconds > secondsUntil.ringVerdict ? "takeover-waits" : "failover",
    seconds,
    isPartial,
  };
}

export function serviceRisks(state: ClusterState, record: ServiceRecord): Risk[] {
  const { key } = record;
  const announcers = new Map(
    state.groups
      .addressesOf(key)
      .flatMap((address) => answeringFor(state, address).map((node) => [node, address] as const)),
  );
  const routing = routingNodes(state, key);
  const ofPods = podRisks(state, record, [...announcers.keys(), ...routing]);
  // Under `Local` the address follows the new Pod.
  if (ofPods[0]?.cause === "only-pods" && state.allocations.view(key)?.externalTrafficPolicy === "Local")
    return ofPods;
  const alone = (node: string, excluded: ExcludedNodes[]): Risk => ({
    nodes: [node],
    cause: "only-announcer",
    seconds: Infinity,
    excluded,
  });
  const withoutBgpBackup = whyNoBgpBackup(state, key, routing);
  return [
    ...ofPods,
    ...staleRouteRisks(state, key),
    ...Array.from(announcers, ([node, address]) => {
      const excluded = whyNoLayer2Backup(state, key, address, node);
      return excluded ? alone(node, excluded) : failover(state, node);
    }),
    ...(withoutBgpBackup
      ? routing.map((node) => alone(node, withoutBgpBackup))
      : routeRisks(state, key, routing)),
  ];
}

/** By node: when each of its routers notices its death. */
const routerVerdicts = computed(
  ({ speakers, config }) =>
    new Map(speakers.announcers.states().map((report) => [report.node, routerTimeouts(config, report)])),
);

function routeRisks(state: ClusterState, key: string, routing: readonly string[]): Risk[] {
  const service = routing.length > 0 && announcedService(state, key);
  if (!service) return [];
  const advertisements = matchingAdvertisements(service, state.config.bgpAdvertisements);
  const verdicts = routerVerdicts(state);
  const slowestOf = (node: string) => verdicts.get(node)?.find(({ peer }) => isSentTo(advertisements, peer));
  return grouped(routing, (node) => slowestOf(node)?.seconds).map((nodes) => {
    const { cause = "no-bfd", seconds = defaultHoldSeconds } = slowestOf(nodes[0]) ?? {};
    return { nodes, cause, seconds, isPartial: true };
  });
}

/** While a speaker restarts, it has no session whose end would tell the router of its node's death. */
function staleRouteRisks(state: ClusterState, key: string): Risk[] {
  return staleRoutes(state)
    .filter((stale) => hasStaleRoute(state, stale, key))
    .map(({ node }) => ({
      nodes: [node],
      cause: "stale-routes",
      seconds: restartTimeSeconds,
      isPartial: true,
    }));
}
