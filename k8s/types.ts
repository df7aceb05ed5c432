import type { V1ObjectMeta, V1OwnerReference } from "@kubernetes/client-node";
import type { WatchEvent } from "./watch_stream.ts";

/** A model of client-node as it is in JSON, where times are RFC 3339 texts. */
export type Json<Model> = Model extends Date
  ? string
  : Model extends object
    ? { [Field in keyof Model]: Json<Model[Field]> }
    : Model;

export type OwnerReference = Json<V1OwnerReference>;

/** A Kubernetes object as JSON. Fields that are not named here must be checked before use. */
export interface KubeObject {
  apiVersion?: string;
  kind?: string;
  metadata: Json<V1ObjectMeta> & { name: string; [field: string]: unknown };
  [field: string]: unknown;
}

/** An object of a built-in kind, such as `ObjectOf<V1Service>`. The API server has checked it against that model. */
export type ObjectOf<Model> = KubeObject & Json<Model>;

/**
 * Only `get` and lists deliver `managedFields`. What is derived from them describes the time before this process saw
 * the object, and must not come back with each event or write.
 */
export function withoutManagedFields(object: KubeObject): KubeObject {
  delete object.metadata?.managedFields;
  return object;
}

/** Identifies a kind in URLs: `{ group: "", version: "v1", plural: "services" }`. */
export interface ResourceType {
  readonly group: string;
  readonly version: string;
  readonly plural: string;
  readonly kind: string;
  readonly namespaced: boolean;
}

function namespaced(apiVersion: string, plural: string, kind: string): ResourceType {
  const [version = "", group = ""] = apiVersion.split("/").reverse();
  return { group, version, plural, kind, namespaced: true };
}

function clusterScoped(apiVersion: string, plural: string, kind: string): ResourceType {
  return { ...namespaced(apiVersion, plural, kind), namespaced: false };
}

export function apiVersionOf({ group, version }: ResourceType): string {
  return group === "" ? version : `${group}/${version}`;
}

const rbac = "rbac.authorization.k8s.io/v1";

/** The kinds that the product reads or writes. */
export const resources = {
  services: namespaced("v1", "services", "Service"),
  nodes: clusterScoped("v1", "nodes", "Node"),
  namespaces: clusterScoped("v1", "namespaces", "Namespace"),
  pods: namespaced("v1", "pods", "Pod"),
  secrets: namespaced("v1", "secrets", "Secret"),
  events: namespaced("v1", "events", "Event"),
  leases: namespaced("coordination.k8s.io/v1", "leases", "Lease"),
  deployments: namespaced("apps/v1", "deployments", "Deployment"),
  statefulSets: namespaced("apps/v1", "statefulsets", "StatefulSet"),
  horizontalPodAutoscalers: namespaced(
    "autoscaling/v2",
    "horizontalpodautoscalers",
    "HorizontalPodAutoscaler",
  ),
  endpointSlices: namespaced("discovery.k8s.io/v1", "endpointslices", "EndpointSlice"),
  tokenReviews: clusterScoped("authentication.k8s.io/v1", "tokenreviews", "TokenReview"),
  subjectAccessReviews: clusterScoped(
    "authorization.k8s.io/v1",
    "subjectaccessreviews",
    "SubjectAccessReview",
  ),
  ipAddressPools: namespaced("metallb.io/v1beta1", "ipaddresspools", "IPAddressPool"),
  l2Advertisements: namespaced("metallb.io/v1beta1", "l2advertisements", "L2Advertisement"),
  bgpAdvertisements: namespaced("metallb.io/v1beta1", "bgpadvertisements", "BGPAdvertisement"),
  bgpPeers: namespaced("metallb.io/v1beta2", "bgppeers", "BGPPeer"),
  bfdProfiles: namespaced("metallb.io/v1beta1", "bfdprofiles", "BFDProfile"),
  communities: namespaced("metallb.io/v1beta1", "communities", "Community"),
  configurationStates: namespaced("metallb.io/v1beta1", "configurationstates", "ConfigurationState"),
  validatingWebhookConfigurations: clusterScoped(
    "admissionregistration.k8s.io/v1",
    "validatingwebhookconfigurations",
    "ValidatingWebhookConfiguration",
  ),
  validatingAdmissionPolicies: clusterScoped(
    "admissionregistration.k8s.io/v1",
    "validatingadmissionpolicies",
    "ValidatingAdmissionPolicy",
  ),
  validatingAdmissionPolicyBindings: clusterScoped(
    "admissionregistration.k8s.io/v1",
    "validatingadmissionpolicybindings",
    "ValidatingAdmissionPolicyBinding",
  ),
  customResourceDefinitions: clusterScoped(
    "apiextensions.k8s.io/v1",
    "customresourcedefinitions",
    "CustomResourceDefinition",
  ),
  serviceBgpStatuses: namespaced("metallb.io/v1beta1", "servicebgpstatuses", "ServiceBGPStatus"),
  bgpSessionStates: namespaced("metallb.io/v1beta1", "bgpsessionstates", "BGPSessionState"),
  serviceL2Statuses: namespaced("metallb.io/v1beta1", "servicel2statuses", "ServiceL2Status"),
  daemonSets: namespaced("apps/v1", "daemonsets", "DaemonSet"),
  configMaps: namespaced("v1", "configmaps", "ConfigMap"),
  roles: namespaced(rbac, "roles", "Role"),
  roleBindings: namespaced(rbac, "rolebindings", "RoleBinding"),
  clusterRoles: clusterScoped(rbac, "clusterroles", "ClusterRole"),
  clusterRoleBindings: clusterScoped(rbac, "clusterrolebindings", "ClusterRoleBinding"),
  /** frr-k8s's configuration of a node; users may have added their own objects. */
  frrConfigurations: namespaced("frrk8s.metallb.io/v1beta1", "frrconfigurations", "FRRConfiguration"),
} as const satisfies Record<string, ResourceType>;

/** Labels of the speakers' Pods in MetalLB's manifests. */
export const speakerSelector = "app=metallb,component=speaker";

export interface ListOptions {
  signal?: AbortSignal;
  /** Absent: all namespaces. */
  namespace?: string;
  labelSelector?: string;
  fieldSelector?: string;
  /** From the API server's cache, which is as fresh as a watch. Otherwise a selector may make it read the whole kind from etcd. */
  isCached?: boolean;
  /** MetalLB's roles lack the right. A refusal comes at once, and is not reported as a problem. */
  mayLackPermission?: boolean;
}

export type PatchType = "merge" | "json" | "strategic" | "apply";

/** An error answer of the API server: the Status object's code, reason and message (api-conventions). */
export class KubeError extends Error {
  constructor(
    readonly code: number,
    readonly reason: string,
    message: string,
    /** From the header Retry-After, if present. */
    readonly retryAfterMs?: number,
  ) {
    super(message);
    this.name = "KubeError";
  }

  /**
   * This account lacks a right. Other refusals have the code 403, too: of a namespace that is being deleted, of an API
   * server that is still starting, of a quota or a webhook. Only an authorizer's message says who "cannot" do what.
   */
  get isMissingRight(): boolean {
    return this.code === 403 && (this.reason !== "Forbidden" || /\bcannot\b/.test(this.message));
  }
}

/** Whether the API server has answered with one of these codes. */
export function hasCode(error: unknown, ...codes: number[]): boolean {
  return error instanceof KubeError && codes.includes(error.code);
}

export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** For `catch`: an object that does not exist is undefined. */
export function ignoreMissing(error: unknown): undefined {
  if (!hasCode(error, 404)) throw error;
}

/** Options of a write that must stop when its caller loses the right to make it. */
export interface CallLimits {
  signal?: AbortSignal;
  /** The server enforces it, too (query `timeout`, "API server request deadline"). */
  timeoutMs?: number;
  /** Called right before each request is sent; an error that it throws becomes the call's error. */
  mayGo?: () => void;
}

export interface WriteOptions extends CallLimits {
  fieldManager?: string;
  force?: boolean;
  dryRun?: boolean;
  /** 0 deletes at once, as a kubelet does when a Pod has ended. */
  gracePeriodSeconds?: number;
  /** Deletes only this version. */
  resourceVersion?: string;
}

export type ObjectList = { items: KubeObject[]; resourceVersion: string };
export type PatchTarget = { name: string; namespace?: string; subresource?: "status" };

/**
 * Each method sends one call. If the API server refuses it, it rejects with {@link KubeError}, otherwise with the
 * network's error.
 */
export interface KubeClient {
  get(resource: ResourceType, name: string, namespace?: string): Promise<KubeObject>;
  /** All objects, read page by page, and the resourceVersion from which to watch. */
  list(resource: ResourceType, options?: ListOptions): Promise<ObjectList>;
  /**
   * The same page by page, so that a large list need not be in memory. After a {@link KubeError} 410 the caller must
   * start again.
   */
  pages(resource: ResourceType, options?: ListOptions): AsyncIterable<ObjectList>;
  create(resource: ResourceType, object: KubeObject, options?: WriteOptions): Promise<KubeObject>;
  patch(
    resource: ResourceType,
    target: PatchTarget,
    type: PatchType,
    body: unknown,
    options?: WriteOptions,
  ): Promise<KubeObject>;
  remove(resource: ResourceType, name: string, namespace?: string, options?: WriteOptions): Promise<void>;
  /**
   * Streams `{type, object}` of one watch request until it ends. After a {@link KubeError} 410 a new list is needed.
   */
  watch(
    resource: ResourceType,
    resourceVersion: string,
    options: ListOptions & {
      signal: AbortSignal;
      timeoutSeconds: number;
      /** Asks first whether the server has reached the version; if not, the error is 410. */
      checksVersion?: boolean;
      /** Called when the server has answered and the stream is open. */
      onOpen?: () => void;
    },
  ): AsyncIterable<WatchEvent>;
  /** POST to a resource that stores nothing, such as TokenReview. */
  review(resource: ResourceType, object: Omit<KubeObject, "metadata">): Promise<KubeObject>;
}

/** resourceVersions of one object are increasing decimal numbers (KEP-5504); any other value counts as new. */
export function isOlderVersion(version: string, than: string): boolean {
  if (!/^\d+$/.test(version) || !/^\d+$/.test(than)) return false;
  return version.length === than.length ? version < than : version.length < than.length;
}
