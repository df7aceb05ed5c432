/*
 * Selects the Pods of a dead node that the controller sets NotReady, so that proxies stop sending requests to them. A Pod is
 * selected only if that helps, which needs ready Pods on other nodes, and if it does no harm should the node return at once.
 */
import { type ClusterState, isSafeMode } from "#core/cluster/mod.ts";
import { podAnnotations } from "#core/config/mod.ts";
import { roundRobin } from "#core/delivery/mod.ts";
import { type EndpointView, type ServiceView, serviceKey } from "#core/ipam/mod.ts";

type TextsByName = Readonly<Record<string, string>>;

/** What the selection needs to know about a Pod on the dead node. */
export interface NodePod {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly labels: TextsByName;
  readonly annotations: TextsByName;
  /** Whether the Pod is ready and is not being deleted. */
  readonly isReady: boolean;
  /** Whether any replica of the controller has set the Pod NotReady. */
  readonly wasSetNotReady: boolean;
  /** The kind of the Pod's owner, such as ReplicaSet. */
  readonly owner: string | undefined;
  readonly ownerUid: string | undefined;
  readonly hasVolumeClaim: boolean;
  /**
   * Whether the Pod is privileged, or may write to a directory of its node. That is true of Longhorn's manager and of Rook's
   * daemons, whose operators treat a NotReady Pod as a failed node or disk.
   */
  readonly changesNode: boolean;
}

export interface DaemonSetView {
  readonly uid: string;
  /** Whether the DaemonSet may have old Pods, and replaces them by itself. */
  readonly isRollingOut: boolean;
  /** The value of the label `pod-template-generation` on the DaemonSet's new Pods. */
  readonly templateGeneration: string | undefined;
}

/** The objects that the controller has read for one dead node. */
export interface Workloads<Pod> {
  readonly node: string;
  readonly pods: readonly Pod[];
  /** The list is empty if the controller may not list DaemonSets. */
  readonly daemonSets: readonly DaemonSetView[];
  /** The EndpointSlices of the {@link unwatchedServices}. */
  readonly slices?: readonly { readonly service?: string; readonly endpoints: readonly EndpointView[] }[];
}

/** A Pod that will be set NotReady. */
export interface ChosenPod<Pod> {
  readonly pod: Pod;
  /** Setting this Pod NotReady could do harm in a short fault, so it waits for as long as speakers hold back TCP resets. */
  readonly waitsForResetDelay: boolean;
}

/** The reason in the Pod's Ready condition and in the event. The admission policy allows no other. */
export const notReadyReason = "MetalLBNodeDead";
const dnsPort = 53;
/** The namespaces of the cluster's DNS. No tenant can create a Service there to get ahead of the others. */
const dnsNamespaces = ["kube-system", "openshift-dns"];

/**
 * The dead node's Pods that Pods on other nodes can replace, in the order of writing: first the cluster's DNS, and then
 * round-robin by namespace. `annotationsOf` returns the annotations of a namespace. In safe mode, no Pod is chosen.
 */
export function podsToSetNotReady<Pod extends NodePod>(
  state: ClusterState,
  workloads: Workloads<Pod>,
  dead: ReadonlySet<string>,
  annotationsOf: (namespace: string) => TextsByName | undefined,
): ChosenPod<Pod>[] {
  if (isSafeMode(state)) return [];
  const servicesOf = servicesByPod(state);
  const listed = Map.groupBy(workloads.slices ?? [], ({ service }) => service);
  const liveEndpoints = (view: ServiceView): EndpointView[] =>
    (listed.get(serviceKey(view)) ?? [state.services.get(serviceKey(view))])
      .flatMap((each) => each?.endpoints ?? [])
      .filter(({ nodeName = "" }) => !dead.has(nodeName));
  const chosen = workloads.pods.flatMap((pod): ChosenPod<Pod> | [] => {
    // A speaker's Pod stays ready, because without memberlist the speakers find each other by their Pods.
    if (!pod.isReady || state.speakers.get(pod.name) || !isWanted(pod, annotationsOf(pod.namespace)))
      return [];
    const services = servicesOf(pod);
    const proxied = services.filter(followsReadiness);
    const others = services.map(liveEndpoints);
    if (!proxied.some(crossesNodes) || !others.every((endpoints) => endpoints.some(isReady))) return [];
    const deletion = riskOfDeletion(pod, workloads, others.flat());
    if (deletion === "certain") return [];
    // A drain that waits for a disruption budget may evict a Pod as soon as it is not ready.
    const mayBeEvicted = pod.owner !== "DaemonSet" && state.nodes.get(workloads.node)?.isCordoned;
    return {
      pod,
      waitsForResetDelay: deletion === "possible" || mayBeEvicted || proxied.some(suffersFromNotReady),
    };
  });
  const isDns = ({ pod }: ChosenPod<Pod>): boolean =>
    dnsNamespaces.includes(pod.namespace) &&
    servicesOf(pod).some(({ ports }) => ports.some(({ port }) => port === dnsPort));
  return [...new Set([...chosen.filter(isDns), ...roundRobin(chosen, ({ pod }) => pod.namespace)])];
}

/**
 * The Services of these Pods whose EndpointSlices must be listed first. A Service with a ready Pod has an endpoint. If the state
 * lacks it, the cluster is so large that the controller watches only the slices of the Services that it serves.
 */
export function unwatchedServices(state: ClusterState, pods: readonly NodePod[]): Set<string> {
  const services = pods
    .filter(({ isReady }) => isReady)
    .flatMap(servicesByPod(state))
    .map(serviceKey);
  return new Set(services.filter((key) => !state.services.get(key)?.endpoints.length));
}

function servicesByPod({ services, allocations }: ClusterState): (pod: NodePod) => ServiceView[] {
  const views = [...services.keys()].flatMap((key) => allocations.view(key) ?? []);
  const byNamespace = Map.groupBy(views, ({ namespace }) => namespace);
  return (pod) => byNamespace.get(pod.namespace)?.filter((view) => selects(view, pod)) ?? [];
}

function followsReadiness({ clusterIPs, publishesNotReady }: ServiceView): boolean {
  return clusterIPs.length > 0 && !publishesNotReady;
}

/** Whether other nodes send this Service's requests to the dead node's Pods at all. */
function crossesNodes({ isInternalLocal, type, externalIPs, externalTrafficPolicy }: ServiceView): boolean {
  const isExposed = type !== "ClusterIP" || externalIPs !== undefined;
  return !isInternalLocal || (isExposed && externalTrafficPolicy === "Cluster");
}

/**
 * Whether a Pod that is briefly NotReady harms the Service. With a traffic policy Local, the node has no other Pod, and its
 * kube-proxy sees the change only when the node is back. It then drops requests until its next sync. With UDP, kube-proxy moves
 * the Pod's flows for good. That does not matter for DNS, where a flow is one query.
 */
function suffersFromNotReady({ isInternalLocal, externalTrafficPolicy, ports }: ServiceView): boolean {
  const isLocal = isInternalLocal || externalTrafficPolicy === "Local";
  return isLocal || ports.some(({ protocol, port }) => protocol === "UDP" && port !== dnsPort);
}

/**
 * Whether the Pod's owner would delete it for being NotReady. A DaemonSet deletes an old Pod that is not ready, whatever
 * `maxUnavailable` says. A Deployment deletes no additional Pods, but a rollout or a scale-down may take this Pod instead of a
 * broken one. The other endpoints show whether Pods are broken, starting or terminating, which is also all that is known about
 * other owners.
 */
function riskOfDeletion(
  { ownerUid, labels }: NodePod,
  { pods, daemonSets }: Workloads<NodePod>,
  others: readonly EndpointView[],
): "none" | "possible" | "certain" {
  const daemonSet = daemonSets.find(({ uid }) => uid === ownerUid);
  if (!daemonSet) {
    const hasUnreadyHere = pods.some(
      (each) => each.ownerUid === ownerUid && !each.isReady && !each.wasSetNotReady,
    );
    return hasUnreadyHere || others.some((each) => !isReady(each) || each.hasUnready) ? "possible" : "none";
  }
  const { isRollingOut, templateGeneration } = daemonSet;
  const isNew = templateGeneration !== undefined && labels["pod-template-generation"] === templateGeneration;
  return isRollingOut && !isNew ? "certain" : "none";
}

function isReady({ canServe, isTerminating }: EndpointView): boolean {
  return canServe && !isTerminating;
}

/** Whether all ready Pods that the Service has on the node are among the `selected` ones. */
export function coversPodsOnNode(
  state: ClusterState,
  service: string,
  node: string,
  selected: readonly NodePod[],
): boolean {
  const view = state.allocations.view(service);
  const own = selected.filter((pod) => pod.namespace === view?.namespace && selects(view, pod));
  const there = state.services.get(service)?.endpoints.filter(({ nodeName }) => nodeName === node) ?? [];
  return own.length > 0 && there.every(({ count = 1 }) => count <= own.length);
}

function selects({ selector }: ServiceView, { labels }: NodePod): boolean {
  const wanted = Object.entries(selector);
  return wanted.length > 0 && wanted.every(([name, value]) => labels[name] === value);
}

/** The Pod's annotation decides, or else its namespace's. By default, only stateless Pods of ReplicaSets and DaemonSets qualify. */
function isWanted(pod: NodePod, annotations: TextsByName | undefined): boolean {
  const { markWhenDead } = podAnnotations;
  const isReplaceable =
    (pod.owner === "ReplicaSet" || pod.owner === "DaemonSet") && !pod.hasVolumeClaim && !pod.changesNode;
  const asked = [pod, { annotations }].find((each) => markWhenDead.text(each) !== undefined);
  return asked ? markWhenDead.read(asked) === true : isReplaceable;
}
