import type { ClusterState } from "#core/cluster/mod.ts";
import { podAnnotations } from "#core/config/mod.ts";
import { inTurns } from "#core/delivery/mod.ts";
import { type ServiceView, serviceKey } from "#core/ipam/mod.ts";

type TextsByName = Readonly<Record<string, string>>;

export interface NodePod {
  readonly namespace: string;
  readonly name: string;
  readonly labels: TextsByName;
  readonly annotations: TextsByName;
  /** And not being deleted. */
  readonly isReady: boolean;
  /** The kind of its controller. */
  readonly owner: string | undefined;
  readonly hasVolumeClaim: boolean;
  /**
   * It is privileged, or may write to a directory of its node. That is true of Longhorn's manager and of Rook's daemons,
   * whose operators take a Pod that is not ready for a failed node or disk.
   */
  readonly changesNode: boolean;
}

/** No tenant can put a Service there, and so get ahead of the others. */
const dnsNamespaces = ["kube-system", "openshift-dns"];

/** Those of the dead nodes' Pods that others can replace. The cluster's DNS comes first, and then the namespaces take turns. */
export function podsToMark<Pod extends NodePod>(
  state: ClusterState,
  pods: readonly Pod[],
  dead: ReadonlySet<string>,
  annotationsOf: (namespace: string) => TextsByName | undefined,
): Pod[] {
  const views = [...state.services.keys()].flatMap((key) => state.book.view(key) ?? []);
  const byNamespace = Map.groupBy(views, ({ namespace }) => namespace);
  const servicesOf = (pod: Pod): ServiceView[] =>
    byNamespace.get(pod.namespace)?.filter((view) => selects(view, pod)) ?? [];
  const survives = (view: ServiceView): boolean =>
    state.services
      .get(serviceKey(view))
      ?.endpoints.some(
        ({ canServe, isTerminating, nodeName = "" }) => canServe && !isTerminating && !dead.has(nodeName),
      ) ?? false;
  const chosen = pods.filter((pod) => {
    // Without memberlist, the speakers find each other by their Pods.
    if (!pod.isReady || state.speakers.get(pod.name) || !isWanted(pod, annotationsOf(pod.namespace)))
      return false;
    const services = servicesOf(pod);
    return services.some(({ clusterIPs: [first = "None"] }) => first !== "None") && services.every(survives);
  });
  const isDns = (pod: Pod): boolean =>
    dnsNamespaces.includes(pod.namespace) &&
    servicesOf(pod).some(({ ports }) => ports.some(({ port }) => port === 53));
  return [...new Set([...chosen.filter(isDns), ...inTurns(chosen, ({ namespace }) => namespace)])];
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
