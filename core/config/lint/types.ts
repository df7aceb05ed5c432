import type { Family, Prefix } from "#core/net/mod.ts";
import { type Reason, withCause } from "#core/reason/mod.ts";
import type { NodeLabels } from "../types.ts";

/** A finding about one object for users: the field and the reason. */
export interface ConfigFinding {
  readonly severity: "warning";
  /** A kind of metallb.io, or Service; a Service's name is `namespace/name`. */
  readonly kind: string;
  readonly name: string;
  readonly path: string;
  readonly why: Reason;
  /** The finding harms only Services that no other nodes than these announce. */
  readonly nodes?: string[];
}

export function finding(kind: string, name: string, path: string, why: Reason): ConfigFinding {
  return { severity: "warning", kind, name, path, why };
}

/** The finding for a valid setting that is not applied. `setting` is a field's path or an annotation's name. */
export function noEffect(setting: string, cause: Reason): Reason {
  return withCause("lint.no-effect", { setting }, cause);
}

/** A finding at the field or annotation that its parameter `setting` names. */
export function settingFinding(kind: string, name: string, why: Reason): ConfigFinding {
  const setting = String(why.params.setting ?? "status.loadBalancer");
  return finding(kind, name, setting.includes("/") ? `metadata.annotations["${setting}"]` : setting, why);
}

/** Known facts about the cluster. */
export interface LintFacts {
  readonly nodes?: readonly (NodeLabels & {
    readonly internalIPs: readonly string[];
    readonly podCIDRs?: readonly string[];
    readonly annotations?: Readonly<Record<string, string>>;
  })[];
  /** Addresses of the nodes' routers. */
  readonly gateways?: readonly string[];
  /** By node; nodes without a speaker are left out. */
  readonly networks?: ReadonlyMap<string, NodeNetwork>;
  /** What was found with `networks` before; it stands in while they are not known. */
  readonly earlier?: readonly ConfigFinding[];
  /** The speakers run with `--ignore-exclude-lb`. */
  readonly ignoresExcludeLabel?: boolean;
  /** The shortest time that a speaker has to stop before the kubelet kills it. */
  readonly terminationGraceMs?: number;
  /** All namespaces, with their labels. */
  readonly namespaces?: ReadonlyMap<string, Readonly<Record<string, string>>>;
  /** Services of every type: their clusterIPs show the Service network. */
  readonly services?: readonly ServiceFacts[];
}

/** The interfaces on which a node's speaker can answer, with their subnets. */
export interface NodeNetwork {
  readonly interfaces: readonly { readonly name: string; readonly connected: readonly Prefix[] }[];
  /** The node may have more. */
  readonly isTruncated: boolean;
  /** The subnets for which the speaker has tested whether the node works there. Elections follow the result. */
  readonly networks?: readonly { readonly subnet: string }[];
  /** Whether the node's speaker runs with `--net-admin`. */
  readonly hasNetAdmin?: boolean;
  /** How replies leave the node, as its speaker reports it. */
  readonly returnPath?: {
    readonly strictInterfaces?: readonly string[];
    readonly filteringWithoutAddress?: readonly string[];
    readonly strayReplies?: readonly {
      readonly family: Family;
      readonly interface: string;
      readonly leaveBy?: string;
      readonly hasRouter?: boolean;
    }[];
    readonly gateways?: readonly {
      readonly address: string;
      readonly interface?: string;
      readonly peer?: string;
      readonly isSilent?: boolean;
      readonly pools: readonly string[];
    }[];
    readonly problem?: string;
  };
}

export interface ServiceFacts {
  /** `namespace/name`. */
  readonly service: string;
  readonly clusterIPs: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly externalTrafficPolicy: "Cluster" | "Local";
  readonly hasSelector: boolean;
  /** The Service's addresses. */
  readonly addresses: readonly string[];
  readonly pool?: string;
  /** `spec.type`. */
  readonly type?: string;
  /** The allocator's findings about settings that the addresses do not follow. */
  readonly unmet?: readonly Reason[];
  /** Set if the Service has another class than ours: that class, and the addresses in its status. */
  readonly foreign?: {
    readonly loadBalancerClass: string;
    readonly ingress: readonly string[];
    /** No load balancer has given the Service an address or a host name in the time that they need. */
    readonly isUnserved?: boolean;
  };
}
