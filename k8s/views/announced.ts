/**
 * Services and endpoints as a speaker stores them: it has all of the cluster's, but needs little of each. Fields that
 * it does not need are empty, and equal values are shared.
 */
import * as v from "valibot";
import type { EndpointView, ServiceView } from "#core/ipam/mod.ts";
import type { KubeObject } from "../types.ts";
import {
  type EndpointSliceView,
  endpointSliceView,
  ingressAddresses,
  serviceStatusSchema,
} from "./kubernetes.ts";
import { type Mutable, none, nothing, shapeReader, text, textMap } from "./shape.ts";
import { sharedField, sharedText } from "./shared.ts";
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
    externalTrafficPolicy: v.nullish(v.picklist(["Cluster", "Local"])),
    healthCheckNodePort: v.nullish(v.number()),
    ports: v.nullish(v.array(v.object({ protocol: text, port: v.number() }))),
  }),
  status: serviceStatusSchema,
});
const readService = shapeReader(announcedSchema);

/** Identity, class, labels, our annotations and addresses. For a Service that is never announced, only the identity. */
export function announcedServiceView(object: KubeObject): ServiceView {
  const { metadata, spec, status } = readService(object);
  const isLoadBalancer = spec.type === "LoadBalancer";
  const externalIPs = spec.externalIPs ?? none;
  const isAnnounced = isLoadBalancer || externalIPs.length > 0;
  const isLocal = isAnnounced && spec.externalTrafficPolicy === "Local";
  const view: Mutable<ServiceView> = {
    namespace: sharedText(metadata.namespace),
    name: metadata.name,
    uid: isAnnounced ? metadata.uid : "",
    creationTimestampMs: 0,
    labels: isAnnounced && metadata.labels ? metadata.labels : nothing,
    annotations: isAnnounced && metadata.annotations ? ownAnnotations(metadata.annotations) : nothing,
    type: isLoadBalancer ? "LoadBalancer" : sharedText(spec.type ?? "ClusterIP"),
    clusterIPs: none,
    ipFamilies: none,
    ipFamilyPolicy: "SingleStack",
    externalTrafficPolicy: spec.externalTrafficPolicy === "Local" ? "Local" : "Cluster",
    selector: nothing,
    // The speaker needs them to check that its node serves.
    ports:
      isLocal && spec.ports
        ? spec.ports.map(({ protocol, port }) => ({ name: "", protocol: protocol ?? "TCP", port }))
        : none,
    ingress: isLoadBalancer ? ingressAddresses(status) : none,
  };
  if (spec.loadBalancerClass) view.loadBalancerClass = sharedText(spec.loadBalancerClass);
  const statusWriter = view.ingress.length > 0 && statusWriterOf(object);
  if (statusWriter) view.statusWriter = statusWriter;
  if (externalIPs.length > 0) view.externalIPs = externalIPs;
  if (isLocal && spec.healthCheckNodePort) view.healthCheckNodePort = spec.healthCheckNodePort;
  return view;
}

/**
 * One endpoint for each node that can serve. It represents all endpoints there and is terminating only if all are.
 * Addresses are not stored.
 */
export function announcedSliceView(object: KubeObject): EndpointSliceView {
  return byNode(endpointSliceView(object));
}

/** The same for the controller, which also shows how many endpoints can serve. */
export function countedSliceView(object: KubeObject): EndpointSliceView {
  const slice = endpointSliceView(object);
  const serving = slice.endpoints.filter(({ canServe }) => canServe).map(({ addresses }) => addresses[0]);
  const view: Mutable<EndpointSliceView> = byNode(slice);
  view.servingAddresses = serving.join();
  return view;
}

function byNode({ namespace, name, service, endpoints }: EndpointSliceView): EndpointSliceView {
  const serving = new Map<string | undefined, EndpointView>();
  for (const { canServe, addresses, nodeName, isTerminating = false } of endpoints) {
    if (!canServe || addresses.length === 0 || (isTerminating && serving.has(nodeName))) continue;
    serving.set(nodeName, servingOn(nodeName, isTerminating));
  }
  const shared = sharedList(serving);
  return service === undefined
    ? { namespace, name, endpoints: shared }
    : { namespace, name, service, endpoints: shared };
}

function ownAnnotations(annotations: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  let own: Record<string, string> | undefined;
  for (const name in annotations) {
    if (!name.startsWith("metallb.io/") && !name.startsWith("metallb.universe.tf/")) continue;
    own ??= {};
    own[name] = annotations[name] as string;
  }
  // Often only the pool, so many Services have equal annotations.
  return own ? sharedAnnotations(own) : nothing;
}

const sharedAnnotations = sharedField<Readonly<Record<string, string>>>();

const sharedMax = 8_192;

/** An endpoint counts if it has an address; the address itself does not matter. */
const someAddress: readonly string[] = ["(not kept)"];
const perNode = new Map<string, EndpointView>();
const perNodes = new Map<string, readonly EndpointView[]>();

/** Services whose endpoints are on the same nodes share one list. */
function sharedList(serving: ReadonlyMap<string | undefined, EndpointView>): readonly EndpointView[] {
  if (serving.size === 0) return none;
  const views = [...serving.values()].sort(byNodeName);
  let key = "";
  for (const { nodeName = "", isTerminating } of views)
    key += isTerminating ? `${nodeName}!` : `${nodeName},`;
  const known = perNodes.get(key);
  if (known) return known;
  if (perNodes.size < sharedMax) perNodes.set(key, views);
  return views;
}

function byNodeName({ nodeName: a = "~" }: EndpointView, { nodeName: b = "~" }: EndpointView): number {
  return a < b ? -1 : 1;
}

function servingOn(nodeName: string | undefined, isTerminating: boolean): EndpointView {
  const key = isTerminating ? `${nodeName ?? ""}!` : (nodeName ?? "");
  const known = perNode.get(key);
  if (known) return known;
  const view: EndpointView = {
    addresses: someAddress,
    ...(nodeName !== undefined && { nodeName }),
    canServe: true,
    ...(isTerminating && { isTerminating }),
  };
  if (perNode.size < sharedMax) perNode.set(key, view);
  return view;
}
