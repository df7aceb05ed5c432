/*
 * An ingress connects directly to the Pods of the Services behind it, and goes on choosing those of a dead node while they are listed
 * as ready. Its own address still answers, so no delivery check notices that.
 *
 * We have no permission to read Ingresses or routes, so any other Service may be behind an ingress. The report therefore says only that
 * the ingress may lose requests.
 */
import {
  type ClusterState,
  compareNames,
  computed,
  dnsServices,
  isIngress,
  isReadyOn,
  isSafeMode,
  type OfState,
  readyNodes,
  type ServiceRecord,
} from "#core/cluster/mod.ts";
import { namespaceOf } from "#core/delivery/mod.ts";
import type { ServiceView } from "#core/ipam/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { deadNodes, isAvoidedInside } from "./dead_pods.ts";
import { selectorText } from "./missing_pods.ts";
import { namedNodes } from "./speakers.ts";

/** Among more Services, looking at each one after every change would cost too much, and nearly every node has a backend anyway. */
const servicesMax = 1_000;

export function isIngressService({ allocations }: ClusterState, service: string): boolean {
  const view = allocations.view(service);
  return view !== undefined && isIngress(view);
}

/** The Services that may be behind an ingress. The result is undefined if their endpoints are not known. */
export function possibleBackends(state: ClusterState): ServiceRecord[] | undefined {
  const { areAll = true, ownNamespace } = state.latest("watchedEndpoints") ?? {};
  if (!areAll || state.followedServices.size > servicesMax) return undefined;
  const all = [...state.followedServices.values()].flatMap((record) => {
    const view = state.allocations.view(record.key);
    return view ? { record, view } : [];
  });
  // Other Services of the ingress's own Pods serve its metrics or its webhook.
  const proxies = new Set(all.flatMap(({ view }) => (isIngress(view) ? podsOf(view) : [])));
  return all
    .filter(({ view }) => !proxies.has(podsOf(view)))
    .map(({ record }) => record)
    .filter(({ key }) => namespaceOf(key) !== ownNamespace && !dnsServices.includes(key));
}

function podsOf({ namespace, name, selector }: ServiceView): string {
  return `${namespace}/${selectorText(selector) || name}`;
}

/** The dead nodes to whose Pods an ingress may still send requests. */
interface DeadBackends {
  readonly nodes: readonly string[];
  readonly why: Reason;
}

export const deadBackends: OfState<DeadBackends | undefined> = computed((state) => {
  // Once Kubernetes has given a node up, its Pods are NotReady.
  const dead = new Set([...deadNodes(state)].filter((node) => !state.nodes.get(node)?.isUnreachable));
  if (dead.size === 0) return undefined;
  const backends = possibleBackends(state);
  return backends ? amongKnown(state, dead, backends) : amongUnknown(state, dead);
});

function amongKnown(
  state: ClusterState,
  dead: ReadonlySet<string>,
  backends: readonly ServiceRecord[],
): DeadBackends | undefined {
  const exposed = backends.flatMap((record) => {
    const hosts = readyNodes(record.endpoints);
    const lost = hosts.intersection(dead);
    // No rule helps a Service without another Pod. If it is one of ours, it has a problem of its own.
    const isCovered = lost.size < hosts.size ? isAvoidedInside(state, record) : record.status !== undefined;
    return lost.size > 0 && !isCovered ? { service: record.key, lost: [...lost] } : [];
  });
  if (exposed.length === 0) return undefined;
  const nodes = [...new Set(exposed.flatMap(({ lost }) => lost))].sort(compareNames);
  const service = namedNodes(exposed.map((each) => each.service));
  return { nodes, why: reason("ingress.dead-backends", { nodes: namedNodes(nodes), service }) };
}

/** Where the controller sets a node's Pods NotReady, the watched Services show when the endpoints have followed. */
function amongUnknown(state: ClusterState, dead: ReadonlySet<string>): DeadBackends | undefined {
  const setting = isSafeMode(state) ? undefined : state.latest("settingNotReady");
  const isListed = (node: string): boolean =>
    state.followedServices.values().some(({ endpoints }) => isReadyOn(endpoints, node));
  const nodes = [...dead]
    .filter((node) => !setting || setting.heldBack?.includes(node) || isListed(node))
    .sort(compareNames);
  if (nodes.length === 0) return undefined;
  return { nodes, why: reason("ingress.unknown-backends", { nodes: namedNodes(nodes) }) };
}
