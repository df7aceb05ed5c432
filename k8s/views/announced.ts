/**
 * Services and endpoints as a speaker stores them: it needs little of each. Fields that
 * it does not need are empty, and equal values are shared.
 */

import * as v from "valibot";
import { anyPort, portKey } from "#core/cluster/mod.ts";
import { asksForEgress, serviceAnnotations } from "#core/config/mod.ts";
import type { EndpointView, LocalPod, ServiceView } from "#core/ipam/mod.ts";
import { type AddressText, addressOfText, formatAddress, maskAddress } from "#core/net/mod.ts";
import type { KubeObject } from "../types.ts";
import {
  ingressOf,
  kubernetesAddress,
  kubernetesAddresses,
  kubernetesPrefixes,
  noIngress,
  serviceStatusSchema,
} from "./addresses.ts";
import { type EndpointSliceView, endpointSliceView } from "./kubernetes.ts";
import { flag, listOf, none, nothing, objectOf, readShape, text, textMap, texts } from "./shape.ts";
import { sharedText, sharedValue } from "./shared.ts";
import { statusWriterOf } from "./status_writer.ts";

const announcedSchema = v.object({
  metadata: v.object({
    namespace: v.string(),
    name: v.string(),
    uid: v.string(),
    labels: textMap,
    annotations: textMap,
  }),
  spec: v.object({
    type: text,
    loadBalancerClass: text,
    externalIPs: v.nullish(v.array(v.string())),
    clusterIPs: v.nullish(v.array(v.string())),
    externalTrafficPolicy: v.nullish(v.picklist(["Cluster", "Local"])),
    internalTrafficPolicy: text,
    healthCheckNodePort: v.nullish(v.number()),
    ports: listOf({ name: text, protocol: text, port: v.number(), nodePort: v.nullish(v.number()) }),
    loadBalancerSourceRanges: v.nullish(v.array(v.string())),
    selector: textMap,
    sessionAffinity: text,
    trafficDistribution: text,
  }),
  status: serviceStatusSchema,
});

const sourceRangesAnnotation = "service.beta.kubernetes.io/load-balancer-source-ranges";
const topologyAnnotations = [
  "service.kubernetes.io/topology-mode",
  "service.kubernetes.io/topology-aware-hints",
];

/**
 * Identity, class, labels, our annotations and addresses. For a Service that is never announced, only the identity,
 * unless it is among the `checked`: the delivery check uses their cluster IPs. If the Service `mayBeSteered` inside the cluster,
 * the view also has what the rules for its cluster IPs need.
 */
export function announcedServiceView(
  object: KubeObject,
  checked: readonly string[] = none,
  mayBeSteered = false,
): ServiceView {
  const { metadata, spec, status } = readShape(announcedSchema, object);
  const isLoadBalancer = spec.type === "LoadBalancer";
  const externalIPs = kubernetesAddresses(spec.externalIPs ?? none);
  const isAnnounced = isLoadBalancer || externalIPs.length > 0;
  const isLocal = isAnnounced && spec.externalTrafficPolicy === "Local";
  const { ingress, unreadableIngress } = isLoadBalancer ? ingressOf(status) : noIngress;
  const clusterIPs = kubernetesAddresses(spec.clusterIPs ?? none);
  const isChecked = checked.includes(`${metadata.namespace}/${metadata.name}`);
  const isUsed = isAnnounced || isChecked;
  const ports = (isUsed || mayBeSteered ? spec.ports : none).map(({ name, protocol, port, nodePort }) => ({
    name: sharedText(name ?? ""),
    protocol: sharedText(protocol ?? "TCP"),
    port,
    nodePort: nodePort || undefined,
  }));
  const sourceRanges = spec.loadBalancerSourceRanges?.length
    ? spec.loadBalancerSourceRanges
    : metadata.annotations[sourceRangesAnnotation]?.split(",");
  const prefersEndpoints =
    Boolean(spec.trafficDistribution) || topologyAnnotations.some((name) => name in metadata.annotations);
  return {
    namespace: sharedText(metadata.namespace),
    name: metadata.name,
    uid: isUsed ? metadata.uid : "",
    creationTimestampMs: 0,
    labels: isAnnounced || mayBeSteered ? sharedValue(metadata.labels) : nothing,
    annotations: isUsed ? ownAnnotations(metadata.annotations) : nothing,
    type: isLoadBalancer ? "LoadBalancer" : sharedText(spec.type ?? "ClusterIP"),
    clusterIPs: isChecked || mayBeSteered ? clusterIPs : none,
    clusterIpBlocks: clusterIPs.length > 0 ? sharedValue(clusterIPs.map(blockOf)) : undefined,
    ipFamilies: none,
    ipFamilyPolicy: "SingleStack",
    externalTrafficPolicy: spec.externalTrafficPolicy === "Local" ? "Local" : "Cluster",
    selector: asksForEgress(metadata) ? spec.selector : nothing,
    ports: ports.length > 0 ? ports : none,
    ingress,
    loadBalancerClass: spec.loadBalancerClass ? sharedText(spec.loadBalancerClass) : undefined,
    statusWriter: ingress.length > 0 ? statusWriterOf(object) : undefined,
    externalIPs: externalIPs.length > 0 ? externalIPs : undefined,
    healthCheckNodePort: (isLocal && spec.healthCheckNodePort) || undefined,
    ...(sourceRanges && { sourceRanges: sharedValue(kubernetesPrefixes(sourceRanges)) }),
    ...(unreadableIngress && { unreadableIngress }),
    ...(spec.sessionAffinity === "ClientIP" && { hasSessionAffinity: true }),
    ...(spec.internalTrafficPolicy === "Local" && { isInternalLocal: true }),
    ...(prefersEndpoints && { prefersEndpoints }),
  };
}

function blockOf(clusterIP: AddressText): AddressText {
  const address = addressOfText(clusterIP);
  return formatAddress(maskAddress(address, address.family === "ipv4" ? 24 : 112).address);
}

/**
 * One endpoint for each node. It represents all that can serve there, and is terminating only if all of these are.
 * Addresses are not stored.
 */
export function announcedSliceView(object: KubeObject): EndpointSliceView {
  return byNode(endpointSliceView(object));
}

const slicePortsSchema = v.object({
  ports: listOf({ name: text, protocol: text, port: v.nullish(v.number()) }),
});

/** The same with the ready Pods' addresses and ports. */
export function steeredSliceView(object: KubeObject): EndpointSliceView {
  const slice = endpointSliceView(object);
  const ports = readShape(slicePortsSchema, object).ports.flatMap(({ name, protocol, port }) =>
    port ? { name: name ?? "", protocol: protocol ?? "TCP", port } : [],
  );
  const pods = slice.endpoints
    .filter(({ canServe, isTerminating }) => canServe && !isTerminating)
    .flatMap(({ addresses: [written = ""], nodeName = "" }) => {
      const address = kubernetesAddress(written);
      return address ? `${address} ${nodeName}` : [];
    });
  return {
    ...byNode(slice),
    ready: pods.length > 0 ? { ports: sharedValue(ports), pods: pods.sort().join() } : undefined,
  };
}

/** The delivery check sends each of these Pods a SYN. */
const ownPodsMax = 4;

/** Adds the addresses of the node's ready Pods to the view of `object`. */
export function withOwnPods(view: EndpointSliceView, object: KubeObject, node: string): EndpointSliceView {
  const own = view.endpoints.find(({ nodeName, canServe }) => canServe && nodeName === node);
  if (!own) return view;
  const addresses = endpointSliceView(object)
    .endpoints.filter(({ nodeName }) => nodeName === node)
    .filter(({ canServe, isTerminating, isExternal }) => canServe && !isTerminating && !isExternal)
    .flatMap(({ addresses: [written = ""] }) => kubernetesAddress(written) ?? [])
    .sort()
    .slice(0, ownPodsMax);
  const ports = readShape(slicePortsSchema, object).ports.flatMap(({ name, protocol, port }) =>
    port && (protocol ?? "TCP") === "TCP" ? { name: name ?? "", port } : [],
  );
  if (addresses.length === 0 || ports.length === 0) return view;
  const ownPods = { addresses, ports: sharedValue(ports) };
  return { ...view, endpoints: view.endpoints.map((each) => (each === own ? { ...own, ownPods } : each)) };
}

const localPodsSchema = v.object({
  metadata: v.object({ namespace: v.string(), labels: textMap }),
  endpoints: listOf({
    addresses: texts,
    nodeName: text,
    conditions: objectOf({ terminating: flag }),
    targetRef: objectOf({ kind: text, namespace: text }),
  }),
});

/** Slices that people write, or that mirror their Endpoints, can name any Pod's address (CVE-2021-25740). */
export function localPods(object: KubeObject, node: string): LocalPod[] | undefined {
  const { metadata, endpoints } = readShape(localPodsSchema, object);
  if (metadata.labels["endpointslice.kubernetes.io/managed-by"] !== "endpointslice-controller.k8s.io")
    return undefined;
  const pods = endpoints.flatMap(({ addresses: [written = ""], nodeName, conditions, targetRef }) => {
    const isOwn =
      nodeName === node && targetRef?.kind === "Pod" && targetRef.namespace === metadata.namespace;
    const address = isOwn ? kubernetesAddress(written) : undefined;
    return address ? { address, isTerminating: conditions?.terminating === true } : [];
  });
  return pods.length > 0 ? pods : undefined;
}

const targetsSchema = v.object({
  endpoints: listOf({ targetRef: objectOf({ name: text }) }),
});
/** The map has no room for more names. */
const namedPodsMax = 9;
/** Cilium serves its Ingress and Gateways itself, and gives them this endpoint. */
const ciliumEndpoint = "192.192.192.192";

/** For the controller, which also shows how many endpoints can serve, and which Pods. */
export function countedSliceView(object: KubeObject): EndpointSliceView {
  const slice = endpointSliceView(object);
  const serving = slice.endpoints
    .filter(({ canServe }) => canServe)
    .map(({ addresses: [written = ""] }) => kubernetesAddress(written) ?? written);
  const targets = serving.length > namedPodsMax ? none : readShape(targetsSchema, object).endpoints;
  const pods = targets.flatMap(({ targetRef }, index) => {
    const { canServe, nodeName } = slice.endpoints[index] ?? {};
    return canServe && nodeName && targetRef?.name ? `${targetRef.name} ${nodeName}` : [];
  });
  const unready = slice.endpoints.filter(({ canServe, isTerminating }) => !canServe || isTerminating);
  const ports = serving.length > 0 ? readShape(slicePortsSchema, object).ports : none;
  const compact = byNode(slice, new Set(unready.map(({ nodeName }) => nodeName)));
  return {
    ...compact,
    endpoints: withHints(compact.endpoints, slice, object),
    servedPorts: sharedValue(serving[0] === ciliumEndpoint ? [anyPort] : ports.map(portKey)),
    port: ports[0]?.port ?? undefined,
    servingAddresses: serving.join(),
    servingPods: pods.join() || undefined,
  };
}

const hintsSchema = v.object({
  endpoints: listOf({
    hints: objectOf({ forNodes: listOf({ name: v.string() }), forZones: listOf({ name: v.string() }) }),
  }),
});

function withHints(
  compact: readonly EndpointView[],
  slice: EndpointSliceView,
  object: KubeObject,
): readonly EndpointView[] {
  const hinted = readShape(hintsSchema, object).endpoints.flatMap(({ hints }, index) => {
    const { canServe, isTerminating, nodeName } = slice.endpoints[index] ?? {};
    if (!hints || !canServe || isTerminating) return [];
    const [nodes = [], zones = []] = [hints.forNodes, hints.forZones].map((all) =>
      all.map(({ name }) => name),
    );
    return { nodeName, hints: { nodes, zones } };
  });
  if (hinted.length === 0) return compact;
  const byName = Map.groupBy(hinted, ({ nodeName }) => nodeName);
  return sharedValue(
    compact.map((each) => ({ ...each, hints: byName.get(each.nodeName)?.map(({ hints }) => hints) })),
  );
}

/** An endpoint counts if it has an address; the address itself does not matter. */
const someAddress: readonly string[] = ["(not kept)"];

function byNode(
  { namespace, name, service, endpoints }: EndpointSliceView,
  nodesWithUnready?: ReadonlySet<string | undefined>,
): EndpointSliceView {
  const serving = new Map<string | undefined, EndpointView>();
  for (const { canServe, addresses, nodeName, isTerminating, isExternal } of endpoints) {
    const known = serving.get(nodeName);
    if (!canServe || addresses.length === 0 || (isTerminating && known && !known.isTerminating)) continue;
    const count = known && known.isTerminating === isTerminating ? (known.count ?? 1) + 1 : undefined;
    const isIpv6 = addresses[0]?.includes(":") || undefined;
    serving.set(nodeName, {
      addresses: someAddress,
      nodeName,
      canServe,
      isTerminating,
      count,
      isIpv6,
      isExternal: isExternal ?? known?.isExternal,
      ...(!isTerminating && nodesWithUnready?.has(nodeName) && { hasUnready: true }),
    });
  }
  // A Pod that is not ready may still have connections.
  for (const { nodeName, isDeleted } of endpoints) {
    const known = serving.get(nodeName);
    if (nodeName !== undefined && (!known || known.isDeleted))
      serving.set(nodeName, { addresses: someAddress, nodeName, canServe: false, isDeleted });
  }
  return {
    namespace,
    name,
    service,
    endpoints: sharedValue(Array.from(serving.values(), (each) => sharedValue(each)).sort(byNodeName)),
  };
}

function byNodeName({ nodeName: a = "~" }: EndpointView, { nodeName: b = "~" }: EndpointView): number {
  return a < b ? -1 : 1;
}

const { egress, egressTo } = serviceAnnotations;
const foreignNames = Object.keys({ ...egress.foreignNames, ...egressTo.foreignNames });

function ownAnnotations(annotations: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  const own = Object.entries(annotations).filter(
    ([name]) => /^metallb\.(io|universe\.tf)\//.test(name) || foreignNames.includes(name),
  );
  return sharedValue(Object.fromEntries(own));
}
