import type { ClusterState } from "#core/cluster/mod.ts";
import { podAnnotations } from "#core/config/mod.ts";
import { inTurns } from "#core/delivery/mod.ts";
import { type EndpointView, type ServiceView, serviceKey } from "#core/ipam/mod.ts";

type TextsByName = Readonly<Record<string, string>>;

export interface NodePod {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly labels: TextsByName;
  readonly annotations: TextsByName;
  /** And not being deleted. */
  readonly isReady: boolean;
  /** By any replica. */
  readonly isMarked: boolean;
  /** The kind of its controller. */
  readonly owner: string | undefined;
  readonly ownerUid: string | undefined;
  readonly hasVolumeClaim: boolean;
  /**
   * It is privileged, or may write to a directory of its node. That is true of Longhorn's manager and of Rook's daemons,
   * whose operators take a Pod that is not ready for a failed node or disk.
   */
  readonly changesNode: boolean;
}

export interface DaemonSetView {
  readonly uid: string;
  /** It may have old Pods, and replaces them by itself. */
  readonly isRollingOut: boolean;
  /** Its new Pods have this in the label `pod-template-generation`. */
  readonly templateGeneration: string | undefined;
}

export interface Workloads<Pod> {
  readonly node: string;
  readonly pods: readonly Pod[];
  /** Empty without the right to list them. */
  readonly daemonSets: readonly DaemonSetView[];
  /** Of the {@link unwatchedServices}. */
  readonly slices?: readonly { readonly service?: string; readonly endpoints: readonly EndpointView[] }[];
}

export interface ChosenPod<Pod> {
  readonly pod: Pod;
  /** Its mark could do harm in a short fault, so it waits for the reset delay. */
  readonly waits: boolean;
}

/** Of the condition and the event. The admission policy allows no other. */
export const markReason = "MetalLBNodeDead";
const dnsPort = 53;
/** No tenant can put a Service there, and so get ahead of the others. */
const dnsNamespaces = ["kube-system", "openshift-dns"];

/** Those of the dead nodes' Pods that others can replace. The cluster's DNS comes first, and then the namespaces take turns. */
export function podsToMark<Pod extends NodePod>(
  state: ClusterState,
  workloads: Workloads<Pod>,
  dead: ReadonlySet<string>,
  annotationsOf: (namespace: string) => TextsByName | undefined,
): ChosenPod<Pod>[] {
  const servicesOf = servicesByPod(state);
  const listed = Map.groupBy(workloads.slices ?? [], ({ service }) => service);
  const livingEndpoints = (view: ServiceView): EndpointView[] =>
    (listed.get(serviceKey(view)) ?? [state.services.get(serviceKey(view))])
      .flatMap((each) => each?.endpoints ?? [])
      .filter(({ nodeName = "" }) => !dead.has(nodeName));
  const chosen = workloads.pods.flatMap((pod): ChosenPod<Pod> | [] => {
    // Without memberlist, the speakers find each other by their Pods.
    if (!pod.isReady || state.speakers.get(pod.name) || !isWanted(pod, annotationsOf(pod.namespace)))
      return [];
    const services = servicesOf(pod);
    const proxied = services.filter(followsMarks);
    const others = services.map(livingEndpoints);
    if (!proxied.some(crossesNodes) || !others.every((endpoints) => endpoints.some(isReady))) return [];
    const deletion = riskOfDeletion(pod, workloads, others.flat());
    if (deletion === "certain") return [];
    // A drain that waits for a disruption budget may evict a Pod as soon as it is not ready.
    const mayBeEvicted = pod.owner !== "DaemonSet" && state.nodes.get(workloads.node)?.isCordoned;
    return { pod, waits: deletion === "possible" || mayBeEvicted || proxied.some(suffersFromMark) };
  });
  const isDns = ({ pod }: ChosenPod<Pod>): boolean =>
    dnsNamespaces.includes(pod.namespace) &&
    servicesOf(pod).some(({ ports }) => ports.some(({ port }) => port === dnsPort));
  return [...new Set([...chosen.filter(isDns), ...inTurns(chosen, ({ pod }) => pod.namespace)])];
}

/** A Service with a ready Pod has an endpoint. If the state lacks it, the cluster is so large that only our Services' slices are watched. */
export function unwatchedServices(state: ClusterState, pods: readonly NodePod[]): Set<string> {
  const services = pods
    .filter(({ isReady }) => isReady)
    .flatMap(servicesByPod(state))
    .map(serviceKey);
  return new Set(services.filter((key) => !state.services.get(key)?.endpoints.length));
}

function servicesByPod({ services, book }: ClusterState): (pod: NodePod) => ServiceView[] {
  const views = [...services.keys()].flatMap((key) => book.view(key) ?? []);
  const byNamespace = Map.groupBy(views, ({ namespace }) => namespace);
  return (pod) => byNamespace.get(pod.namespace)?.filter((view) => selects(view, pod)) ?? [];
}

function followsMarks({ clusterIPs, publishesNotReady }: ServiceView): boolean {
  return clusterIPs.length > 0 && !publishesNotReady;
}

/** Otherwise no living node sends a request to the dead node's Pods. */
function crossesNodes({ isInternalLocal, type, externalIPs, externalTrafficPolicy }: ServiceView): boolean {
  const isExposed = type !== "ClusterIP" || externalIPs !== undefined;
  return !isInternalLocal || (isExposed && externalTrafficPolicy === "Cluster");
}

/**
 * With a policy Local the node has no other Pod, and its kube-proxy gets the mark only when it is back. It then drops requests until
 * its next sync. Or kube-proxy moves the Pod's UDP flows for good. A DNS flow is one query.
 */
function suffersFromMark({ isInternalLocal, externalTrafficPolicy, ports }: ServiceView): boolean {
  const isLocal = isInternalLocal || externalTrafficPolicy === "Local";
  return isLocal || ports.some(({ protocol, port }) => protocol === "UDP" && port !== dnsPort);
}

/**
 * A DaemonSet deletes an old Pod that is not ready, whatever `maxUnavailable` says. A Deployment deletes no more Pods for a mark,
 * but a rollout or a scale-down may take the marked Pod instead of a broken one. The other endpoints show whether Pods are broken,
 * coming or going, which is also all that we know of other owners.
 */
function riskOfDeletion(
  { ownerUid, labels }: NodePod,
  { pods, daemonSets }: Workloads<NodePod>,
  others: readonly EndpointView[],
): "none" | "possible" | "certain" {
  const daemonSet = daemonSets.find(({ uid }) => uid === ownerUid);
  if (!daemonSet) {
    const hasUnreadyHere = pods.some((each) => each.ownerUid === ownerUid && !each.isReady && !each.isMarked);
    return hasUnreadyHere || others.some((each) => !isReady(each) || each.hasUnready) ? "possible" : "none";
  }
  const { isRollingOut, templateGeneration } = daemonSet;
  const isNew = templateGeneration !== undefined && labels["pod-template-generation"] === templateGeneration;
  return isRollingOut && !isNew ? "certain" : "none";
}

function isReady({ canServe, isTerminating }: EndpointView): boolean {
  return canServe && !isTerminating;
}

/** Whether all ready Pods that the Service has on the node are among the marked ones. */
export function isSpared(
  state: ClusterState,
  service: string,
  node: string,
  marked: readonly NodePod[],
): boolean {
  const view = state.book.view(service);
  const own = marked.filter((pod) => pod.namespace === view?.namespace && selects(view, pod));
  const there = state.services.get(service)?.endpoints.filter(({ nodeName }) => nodeName === node) ?? [];
  return own.length > 0 && there.every(({ count = 1 }) => count <= own.length);
}

function selects({ selector }: ServiceView, { labels }: NodePod): boolean {
  const wanted = Object.entries(selector);
  return wanted.length > 0 && wanted.every(([name, value]) => labels[name] === value);
}

function isWanted(pod: NodePod, annotations: TextsByName | undefined): boolean {
  const { markWhenDead } = podAnnotations;
  const isReplaceable =
    (pod.owner === "ReplicaSet" || pod.owner === "DaemonSet") && !pod.hasVolumeClaim && !pod.changesNode;
  const asked = [pod, { annotations }].find((each) => markWhenDead.text(each) !== undefined);
  return asked ? markWhenDead.read(asked) === true : isReplaceable;
}
