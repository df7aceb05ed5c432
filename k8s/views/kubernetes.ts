import * as v from "valibot";
import type { SecretFacts } from "#core/config/mod.ts";
import { podAnnotations, speakerPodAnnotations } from "#core/config/mod.ts";
import {
  type EndpointView,
  type LocalPod,
  type NodeView,
  onRemovalAnnotation,
  type ReadyPods,
  type ServiceView,
} from "#core/ipam/mod.ts";
import type { AddressText } from "#core/net/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { KubeObject } from "../types.ts";
import {
  ingressOf,
  kubernetesAddress,
  kubernetesAddresses,
  kubernetesPrefixes,
  serviceStatusSchema,
} from "./addresses.ts";
import { flag, listOf, objectOf, readShape, text, textMap, texts } from "./shape.ts";
import { sharedKey, sharedText, sharedValue } from "./shared.ts";
import { statusWriterOf } from "./status_writer.ts";

/** A Service with its resourceVersion, which is the precondition of a write. */
export interface VersionedService extends ServiceView {
  readonly resourceVersion: string;
}

const serviceSchema = v.object({
  metadata: v.object({
    namespace: v.string(),
    name: v.string(),
    uid: v.string(),
    resourceVersion: v.string(),
    creationTimestamp: v.string(),
    deletionTimestamp: text,
    finalizers: texts,
    labels: textMap,
    annotations: textMap,
    ownerReferences: listOf({ kind: v.string(), name: v.string(), controller: v.nullish(v.boolean()) }),
  }),
  spec: v.object({
    type: text,
    loadBalancerClass: text,
    loadBalancerIP: text,
    externalIPs: texts,
    clusterIP: text,
    clusterIPs: texts,
    ipFamilies: texts,
    ipFamilyPolicy: v.nullish(v.picklist(["SingleStack", "PreferDualStack", "RequireDualStack"])),
    externalTrafficPolicy: v.nullish(v.picklist(["Cluster", "Local"])),
    internalTrafficPolicy: text,
    publishNotReadyAddresses: flag,
    sessionAffinity: text,
    selector: textMap,
    ports: listOf({
      name: text,
      protocol: text,
      port: v.number(),
      nodePort: v.nullish(v.number()),
      targetPort: v.nullish(v.union([v.number(), v.string()])),
    }),
  }),
  status: serviceStatusSchema,
});

export function serviceView(object: KubeObject): VersionedService {
  const { metadata, spec, status } = readShape(serviceSchema, object);
  const annotations = sharedValue(withoutManifest(metadata.annotations));
  const { ingress, unreadableIngress, hasIrregularIngress } = ingressOf(status);
  const externalIPs = kubernetesAddresses(spec.externalIPs);
  const isKept = annotations[onRemovalAnnotation] === "keep";
  const owner = metadata.ownerReferences.find(({ controller }) => controller) ?? metadata.ownerReferences[0];
  return {
    namespace: sharedText(metadata.namespace),
    name: metadata.name,
    uid: metadata.uid,
    resourceVersion: metadata.resourceVersion,
    creationTimestampMs: Date.parse(metadata.creationTimestamp) || 0,
    labels: sharedValue(metadata.labels),
    annotations,
    controlledBy: owner && { kind: owner.kind, name: owner.name },
    type: sharedText(spec.type ?? "ClusterIP"),
    // An older API server, or a Service without a cluster address, sets only the single field.
    clusterIPs: kubernetesAddresses(spec.clusterIPs.length > 0 ? spec.clusterIPs : [spec.clusterIP ?? ""]),
    ipFamilies: sharedValue(spec.ipFamilies),
    ipFamilyPolicy: sharedText(spec.ipFamilyPolicy ?? "SingleStack"),
    externalTrafficPolicy: spec.externalTrafficPolicy === "Local" ? "Local" : "Cluster",
    selector: sharedValue(spec.selector),
    ports: sharedValue(
      spec.ports.map(({ name, protocol, port, nodePort, targetPort }) => ({
        name: name ?? "",
        protocol: protocol ?? "TCP",
        port,
        nodePort: nodePort || undefined,
        targetName: (typeof targetPort === "string" && targetPort) || undefined,
        targetPort: typeof targetPort === "number" && targetPort !== port ? targetPort : undefined,
      })),
    ),
    ingress,
    unreadableIngress,
    hasIrregularIngress,
    loadBalancerClass: spec.loadBalancerClass ?? undefined,
    loadBalancerIP: spec.loadBalancerIP || undefined,
    externalIPs: externalIPs.length > 0 ? externalIPs : undefined,
    deletedAtMs: Date.parse(metadata.deletionTimestamp ?? "") || undefined,
    finalizers: metadata.finalizers.length > 0 ? sharedValue(metadata.finalizers) : undefined,
    statusWriter: isKept && statusWriterOf(object) === "other" ? "other" : undefined,
    isInternalLocal: spec.internalTrafficPolicy === "Local" || undefined,
    publishesNotReady: spec.publishNotReadyAddresses || undefined,
    hasSessionAffinity: spec.sessionAffinity === "ClientIP" || undefined,
  };
}

/** kubectl keeps a copy of the whole manifest in it. */
const manifestAnnotation = "kubectl.kubernetes.io/last-applied-configuration";

function withoutManifest(annotations: Record<string, string>): Record<string, string> {
  if (annotations[manifestAnnotation] === undefined) return annotations;
  const { [manifestAnnotation]: _, ...others } = annotations;
  return others;
}

/** One EndpointSlice: its Service and its endpoints. */
export interface EndpointSliceView {
  readonly namespace: string;
  readonly name: string;
  /** `namespace/name`; absent without the label kubernetes.io/service-name. */
  readonly service?: string;
  readonly endpoints: readonly EndpointView[];
  /** The first address of each endpoint that can serve, separated by commas; in a speaker only for the API servers. */
  readonly servingAddresses?: string;
  /** `pod node` of each of them, separated by commas, if they are few; only in the controller. */
  readonly servingPods?: string;
  /** The ports that they serve, as `portKey` gives them; only in the controller. */
  readonly servedPorts?: readonly string[];
  /** The number of the first of them; in a speaker only for the API servers. */
  readonly port?: number;
  readonly ready?: ReadyPods;
  /** Only in a speaker with NET_ADMIN. */
  readonly local?: readonly LocalPod[];
}

const endpointSliceSchema = v.object({
  metadata: v.object({ namespace: v.string(), name: v.string(), labels: textMap }),
  endpoints: listOf({
    addresses: texts,
    nodeName: text,
    conditions: objectOf({ ready: flag, serving: flag, terminating: flag }),
    targetRef: objectOf({ kind: text }),
  }),
});

export function endpointSliceView(object: KubeObject): EndpointSliceView {
  const { metadata, endpoints } = readShape(endpointSliceSchema, object);
  const owner = metadata.labels["kubernetes.io/service-name"];
  return {
    namespace: sharedText(metadata.namespace),
    name: metadata.name,
    service: owner ? sharedKey(`${metadata.namespace}/${owner}`) : undefined,
    endpoints: endpoints.map(({ addresses, nodeName, conditions, targetRef }): EndpointView => {
      const isReady = conditions?.ready ?? true;
      const canServe = isReady || conditions?.serving === true;
      const isTerminating = (canServe && !isReady) || undefined;
      const isDeleted = (!canServe && conditions?.terminating) || undefined;
      const isExternal = targetRef?.kind !== "Pod" || undefined;
      return { addresses, canServe, nodeName: nodeName || undefined, isTerminating, isDeleted, isExternal };
    }),
  };
}

const nodeSchema = v.object({
  metadata: v.object({ name: v.string(), labels: textMap, annotations: textMap }),
  spec: v.nullish(
    v.object({
      unschedulable: v.nullish(v.boolean()),
      podCIDR: text,
      podCIDRs: texts,
      taints: listOf({ key: v.string() }),
    }),
    {},
  ),
  status: v.nullish(
    v.object({
      addresses: listOf({ type: v.string(), address: v.string() }),
      conditions: listOf({ type: v.string(), status: v.string(), message: text }),
      nodeInfo: objectOf({ bootID: text }),
    }),
    {},
  ),
});

/** kubernetes.io "Node Shutdowns". With graceful node shutdown the kubelet puts this text into its condition Ready. */
const shutdownMessage = "node is shutting down";
const shutdownTaints = [
  "node.kubernetes.io/out-of-service",
  "node.cloudprovider.kubernetes.io/shutdown",
  "ToBeDeletedByClusterAutoscaler",
  "karpenter.sh/disrupted",
];

export function nodeView(object: KubeObject): NodeView {
  const { metadata, spec, status } = readShape(nodeSchema, object);
  const conditions = status.conditions ?? [];
  const podCIDRs = kubernetesPrefixes(spec.podCIDRs?.length ? spec.podCIDRs : [spec.podCIDR ?? ""]);
  const annotations = Object.entries(metadata.annotations).filter(([name]) => name.startsWith("metallb.io/"));
  const isShuttingDown =
    Boolean(object.metadata.deletionTimestamp) ||
    conditions.some(({ message }) => message?.includes(shutdownMessage)) ||
    spec.taints.some(({ key }) => shutdownTaints.includes(key));
  const isUnreachable = conditions.some((each) => each.type === "Ready" && each.status === "Unknown");
  return {
    ...(isShuttingDown && { isShuttingDown }),
    ...(isUnreachable && { isUnreachable }),
    ...(status.nodeInfo?.bootID && { bootId: status.nodeInfo.bootID }),
    ...(spec.unschedulable && { isCordoned: true }),
    name: metadata.name,
    labels: metadata.labels,
    networkUnavailable: conditions.some(
      (condition) => condition.type === "NetworkUnavailable" && condition.status === "True",
    ),
    internalIPs: kubernetesAddresses(
      status.addresses.filter(({ type }) => type === "InternalIP").map(({ address }) => address),
    ),
    // Other annotations change with every lease and route of the cluster's network, and are not used.
    ...(annotations.length > 0 && { annotations: Object.fromEntries(annotations) }),
    ...(podCIDRs.length > 0 && { podCIDRs }),
  };
}

export interface NamespaceView {
  readonly name: string;
  /** Only if it has one of ours. */
  readonly annotations?: Readonly<Record<string, string>>;
  readonly uid?: string;
  readonly labels: Readonly<Record<string, string>>;
}

const namespaceSchema = v.object({
  metadata: v.object({
    name: v.string(),
    uid: v.exactOptional(v.string()),
    labels: textMap,
    annotations: textMap,
  }),
});

export function namespaceView(object: KubeObject): NamespaceView {
  const { annotations, ...view } = readShape(namespaceSchema, object).metadata;
  return podAnnotations.markWhenDead.name in annotations ? { ...view, annotations } : view;
}

export interface PodView {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly nodeName?: string;
  readonly podIP?: AddressText;
  readonly ready: boolean;
  /** It runs with `--ignore-exclude-lb`. */
  readonly ignoresExcludeLabel?: true;
  /** The Pod has the annotation `metallb.io/wait-for-sessions=false`. */
  readonly skipsSessionWait?: true;
  /** `terminationGracePeriodSeconds`. */
  readonly terminationGraceMs?: number;
  /** When the grace period of a Pod that is being deleted ends. */
  readonly endsAt?: WallMs;
}

/** As Go's flag package reads it, and also inside a shell's command. */
const ignoreExcludeFlag = /(^|\s)--?ignore-exclude-lb(=(1|t|true))?(\s|$)/i;

const podSchema = v.object({
  metadata: v.object({ namespace: v.string(), name: v.string(), uid: v.string() }),
  spec: v.nullish(
    v.object({
      nodeName: text,
      terminationGracePeriodSeconds: v.nullish(v.number()),
      containers: listOf({ command: texts, args: texts }),
    }),
    {},
  ),
  status: v.nullish(
    v.object({
      podIP: text,
      conditions: listOf({ type: v.string(), status: v.string(), message: text }),
    }),
    {},
  ),
});

export function podView(object: KubeObject): PodView {
  const { metadata, spec, status } = readShape(podSchema, object);
  const podIP = kubernetesAddress(status.podIP ?? "");
  const graceSeconds = spec.terminationGracePeriodSeconds;
  const { deletionTimestamp } = object.metadata;
  const flags = spec.containers.flatMap(({ command, args }) => [command, args].flat());
  return {
    ...metadata,
    ...(ignoreExcludeFlag.test(flags.join(" ")) && { ignoresExcludeLabel: true }),
    ...(speakerPodAnnotations.waitForSessions.read(object.metadata) === false && { skipsSessionWait: true }),
    ...(typeof graceSeconds === "number" && { terminationGraceMs: graceSeconds * 1000 }),
    ...(deletionTimestamp && { endsAt: Date.parse(deletionTimestamp) }),
    ...(spec.nodeName && { nodeName: spec.nodeName }),
    ...(podIP && { podIP }),
    ready: status.conditions.some((one) => one.type === "Ready" && one.status === "True"),
  };
}

const secretSchema = v.object({
  metadata: v.object({ name: v.string() }),
  type: v.nullish(v.string(), "Opaque"),
  data: textMap,
});

/** A Secret with only the keys that speakers need: `password` for BGPPeers, and `secretkey` for memberlist. */
export function secretFacts(object: KubeObject): SecretFacts {
  const { metadata, type, data } = readShape(secretSchema, object);
  const encoded = data.password;
  return {
    name: metadata.name,
    type,
    ...(encoded !== undefined &&
      type === "kubernetes.io/basic-auth" && { password: Buffer.from(encoded, "base64").toString("utf8") }),
    ...(data.secretkey !== undefined && { encodedMemberlistKey: data.secretkey }),
  };
}

/** A core/v1 Event, for the console. */
export interface EventView {
  readonly namespace: string;
  readonly name: string;
  /** `namespace/name` of the object that it is about. */
  readonly about: string;
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly message: string;
  readonly source: string;
  readonly count: number;
  /** Time of the last occurrence. */
  readonly at: WallMs;
}

const eventSchema = v.object({
  metadata: v.object({ namespace: v.string(), name: v.string(), creationTimestamp: text }),
  involvedObject: v.object({ namespace: text, name: text }),
  type: text,
  reason: text,
  message: text,
  source: v.nullish(v.object({ component: text }), {}),
  reportingComponent: text,
  count: v.nullish(v.number()),
  series: objectOf({ count: v.nullish(v.number()), lastObservedTime: text }),
  lastTimestamp: text,
  eventTime: text,
});

export function eventView(object: KubeObject): EventView {
  const event = readShape(eventSchema, object);
  const { metadata, involvedObject, series } = event;
  const at =
    series?.lastObservedTime ?? event.lastTimestamp ?? event.eventTime ?? metadata.creationTimestamp ?? "";
  return {
    namespace: metadata.namespace,
    name: metadata.name,
    about: `${involvedObject.namespace ?? ""}/${involvedObject.name ?? ""}`,
    type: event.type === "Warning" ? "Warning" : "Normal",
    reason: event.reason ?? "",
    message: event.message ?? "",
    source: event.source.component || event.reportingComponent || "",
    count: series?.count ?? event.count ?? 1,
    at: Date.parse(at) || 0,
  };
}
