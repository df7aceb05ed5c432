import type { AddressText, PrefixText } from "#core/net/mod.ts";
import type { Reason } from "#core/reason/mod.ts";

/** The fields of a Kubernetes Service (core/v1) that this product uses, parsed by `k8s/`. */
export interface ServiceView {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly creationTimestampMs: number;
  /** `deletionTimestamp`. Only the controller reads this field and the next. */
  readonly deletedAtMs?: number;
  /** Absent if there are none. */
  readonly finalizers?: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  /** The owner in `ownerReferences` that is the controller, or else the first one. Speakers do not read this field. */
  readonly controlledBy?: { readonly kind: string; readonly name: string };
  readonly type: string;
  readonly loadBalancerClass?: string;
  /**
   * The text of `spec.loadBalancerIP`. The API server does not validate it, so the allocator tells the user what is wrong with
   * it.
   */
  readonly loadBalancerIP?: string;
  /** Further addresses that kube-proxy serves if they are announced; absent if there are none. */
  readonly externalIPs?: readonly AddressText[];
  /** Empty for a headless Service. */
  readonly clusterIPs: readonly AddressText[];
  /** Speakers keep these instead: the cluster IPs with 0 as their last part, which many Services share. */
  readonly clusterIpBlocks?: readonly AddressText[];
  readonly ipFamilies: readonly string[];
  readonly ipFamilyPolicy: "SingleStack" | "PreferDualStack" | "RequireDualStack";
  readonly externalTrafficPolicy: "Cluster" | "Local";
  /** `internalTrafficPolicy: Local`. */
  readonly isInternalLocal?: true;
  /** `publishNotReadyAddresses`. Only the controller reads this field. */
  readonly publishesNotReady?: true;
  /** kube-proxy's health check port for the Service; only under externalTrafficPolicy Local. */
  readonly healthCheckNodePort?: number;
  /** `loadBalancerSourceRanges`, or else its annotation. Only speakers read this field. */
  readonly sourceRanges?: readonly PrefixText[];
  /** `sessionAffinity: ClientIP`. */
  readonly hasSessionAffinity?: true;
  /** By topology, two nodes may send one client to different endpoints. Only speakers read this field. */
  readonly prefersEndpoints?: true;
  readonly selector: Readonly<Record<string, string>>;
  readonly ports: readonly {
    readonly name: string;
    readonly protocol: string;
    readonly port: number;
    readonly nodePort?: number;
    /** `targetPort`, if that is a name. Only in the controller. */
    readonly targetName?: string;
    /** `targetPort`, if that is another number than `port`. Only in the controller. */
    readonly targetPort?: number;
  }[];
  /** The readable ones of `status.loadBalancer.ingress[].ip`, in order. */
  readonly ingress: readonly AddressText[];
  /** The others as they are written, such as `192.168.050.209`. Nothing announces them. Absent if there are none. */
  readonly unreadableIngress?: readonly string[];
  /** The status has an entry that the controller would not write: a `hostname`, or an address that is not in canonical form. */
  readonly hasIrregularIngress?: true;
  /** Who wrote `ingress`; known only from a list. The controller reads it only under `on-removal: keep`. */
  readonly statusWriter?: "controller" | "other";
}

/** An endpoint of an EndpointSlice (discovery.k8s.io/v1). */
export interface EndpointView {
  readonly addresses: readonly string[];
  readonly nodeName?: string;
  /** `ready` nil or true, or else `serving` true. */
  readonly canServe: boolean;
  /** The endpoint still serves, but is no longer ready, because its Pod is being deleted. */
  readonly isTerminating?: true;
  /**
   * The endpoint is terminating and no longer serving. A Pod that was evicted from a dead node keeps such an endpoint
   * until the node returns.
   */
  readonly isDeleted?: true;
  /** Caches keep one entry for each node of a slice: the number of endpoints that it stands for, if that is not 1. */
  readonly count?: number;
  readonly isIpv6?: true;
  /** The endpoint's `targetRef` names no Pod. */
  readonly isExternal?: true;
  /** Only in a speaker, for its own node: the addresses of the first few ready Pods, and their TCP ports. */
  readonly ownPods?: {
    readonly addresses: readonly AddressText[];
    readonly ports: readonly { readonly name: string; readonly port: number }[];
  };
  /** This endpoint is ready, and another one on its node is not. Speakers do not read this field. */
  readonly hasUnready?: true;
  /** The topology hints of each ready endpoint on the node, if any has some. Speakers do not read this field. */
  readonly hints?: readonly EndpointHints[];
}

/** The nodes and the zones whose kube-proxy should prefer an endpoint. */
export interface EndpointHints {
  readonly nodes: readonly string[];
  readonly zones: readonly string[];
}

/** The ready endpoints of one EndpointSlice. Only a speaker that avoids the Pods of dead nodes keeps them. */
export interface ReadyPods {
  readonly ports: readonly { readonly name: string; readonly protocol: string; readonly port: number }[];
  /** `address node`, separated by commas. They are rarely read, and one text takes the least memory. */
  readonly pods: string;
}

/** A Pod on a speaker's own node, ready or not, as Kubernetes has listed it for a Service's selector. */
export interface LocalPod {
  readonly address: AddressText;
  readonly isTerminating: boolean;
}

/** The fields of a Node (core/v1) that announcements need. */
export interface NodeView {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly networkUnavailable: boolean;
  /** The kubelet or a taint says that the machine is going down, or the Node is being deleted. */
  readonly isShuttingDown?: true;
  /** The Ready condition is Unknown: Kubernetes has lost the kubelet, and has set the node's Pods NotReady. */
  readonly isUnreachable?: true;
  /** `spec.unschedulable`. */
  readonly isCordoned?: true;
  /** Another one after each boot. */
  readonly bootId?: string;
  readonly internalIPs: readonly AddressText[];
  /** Annotations with the prefix `metallb.io/`; absent if there are none. */
  readonly annotations?: Readonly<Record<string, string>>;
  /** `spec.podCIDRs`; absent if the cluster's network assigns Pod addresses in another way. */
  readonly podCIDRs?: readonly PrefixText[];
}

export interface ServiceEvent {
  readonly type: "Normal" | "Warning";
  /** Exactly as in MetalLB: IPAllocated, AllocationFailed, ClearAssignment, … */
  readonly reason: string;
  readonly message: string;
}

/** One step of a decision: the object considered, the verdict and the reason. */
export interface TraceStep {
  readonly stage: "service" | "pool" | "address" | "advertisement" | "node" | "announcer";
  /** The name of a pool, an advertisement or a node, or an address. */
  readonly subject: string;
  readonly verdict: "chosen" | "skipped" | "blocked" | "noted";
  readonly why: Reason;
}

/** The status, annotation and events that a Service should have, with the reasons. */
export interface Decision {
  /** `namespace/name`. */
  readonly service: string;
  readonly addresses: readonly AddressText[];
  /** Pool of the addresses; undefined if there are none. */
  readonly pool?: string;
  /** Why a Service that wants an address has none. */
  readonly pending?: Reason;
  readonly events: readonly ServiceEvent[];
  readonly trace: readonly TraceStep[];
  /** The last known object differs: write `addresses` to status.loadBalancer.ingress, and `pool` to the annotation. */
  readonly needsWrite: boolean;
  /** The pool has `metallb.io/on-removal: keep`: write the same annotation to the Service, else remove it. */
  readonly outlivesPool?: true;
  /** The value for the Service's annotation `metallb.io/dhcp-client`. Absent: the annotation stays as it is. */
  readonly dhcpClient?: string;
  readonly external?: ExternalAddresses;
}

/** Addresses of `spec.externalIPs` that are announced too (`metallb.io/external-ips`). They are not in the status. */
export interface ExternalAddresses {
  readonly pool: string;
  readonly addresses: readonly AddressText[];
}

export interface ServiceAllocationsOptions {
  /** `--lb-class`: only Services of exactly this class are served; without it, only Services without a class. */
  readonly loadBalancerClass?: string;
  /**
   * Services may name a pool that was deleted before the process started. Once there are pools again, this is the time
   * to restore it before the Services lose its addresses. Default: 0.
   */
  readonly restoreMs?: number;
  /**
   * How long a Service keeps a shared address after a change that conflicts with the other holders, so that they can be
   * changed too. Default: 0.
   */
  readonly sharingGraceMs?: number;
}
