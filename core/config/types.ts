import type { AddressRange, IpAddress } from "#core/net/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { RouteFilter } from "./annotations/route_filters.ts";
import type { L2Policy } from "./parse_advertisement.ts";
import type { DhcpSource } from "./pool_leases.ts";
import type { PoolPolicy } from "./pool_policy.ts";
import type { PrefixSource } from "./pool_prefix.ts";

/** A metallb.io object as the API server stores it; other fields are ignored. */
export interface Resource {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly generation?: number;
    readonly creationTimestamp?: string;
  };
  readonly spec?: unknown;
  /** When `spec` was last written, in the form of `creationTimestamp`; absent if unknown. */
  readonly editedAt?: string;
  /** Violations of the CRD's schema and of the rules for metadata, found when the object was read. */
  readonly issues?: readonly ConfigIssue[];
  /** The object was deleted but stays in force (see VanishedObjects), unless it conflicts with an existing one. */
  readonly isRemembered?: boolean;
}

/** Every object of the API group in the controller's namespace, in any order. */
export interface ConfigResources {
  readonly pools: readonly Resource[];
  readonly l2Advertisements: readonly Resource[];
  readonly bgpAdvertisements: readonly Resource[];
  readonly peers: readonly Resource[];
  readonly bfdProfiles: readonly Resource[];
  readonly communities: readonly Resource[];
  /**
   * Labels of the cluster's nodes, or of this node only, if known. Advertisements with different localPref, and peers
   * with one address, conflict only on a node that both select. Without labels a conflict is reported only if the
   * selectors certainly overlap.
   */
  readonly nodes?: readonly NodeLabels[];
  /**
   * The Secrets of the namespace, needed for the passwords of BGPPeers, or why they cannot be read. Absent:
   * passwordSecret is not looked up.
   */
  readonly secrets?: readonly SecretFacts[] | { readonly unreadable: string };
}

/** The part of a Secret that a BGPPeer's passwordSecret needs. */
export interface SecretFacts {
  readonly name: string;
  readonly type: string;
  /** The decoded value of the key `password`; absent if the Secret has none. */
  readonly password?: string;
  /** The value of the key `secretkey` in base64, which only the memberlist Secret has. */
  readonly encodedMemberlistKey?: string;
}

export interface NodeLabels {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** A fault of one object: the path, a stable code, and a message with the fault and the allowed values. */
export interface ConfigIssue {
  readonly kind: string;
  readonly name: string;
  /** JSON path inside the object, such as `spec.addresses[1]`. */
  readonly path: string;
  /** Stable, such as `pool.range-malformed` or `pool.overlap`. */
  readonly code: string;
  readonly message: string;
  /** The reason as data, for translation; absent if there is only English text. */
  readonly why?: Reason;
}

/** metav1.LabelSelector, parsed; an empty one matches everything. */
export interface LabelSelector {
  readonly matchLabels: Readonly<Record<string, string>>;
  readonly matchExpressions: readonly {
    readonly key: string;
    readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
    readonly values: readonly string[];
  }[];
}

export interface ServiceAllocation {
  /** Lower numbers are used first; 0 is last. */
  readonly priority: number;
  readonly namespaces: readonly string[];
  readonly namespaceSelectors: readonly LabelSelector[];
  readonly serviceSelectors: readonly LabelSelector[];
}

export interface Pool {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** In the order of declaration. With `prefix` they are in the current prefix; with `dhcp` there is one for each lease. */
  readonly ranges: readonly AddressRange[];
  readonly prefix?: PrefixSource;
  readonly dhcp?: DhcpSource;
  readonly autoAssign: boolean;
  readonly avoidBuggyIPs: boolean;
  readonly serviceAllocation?: ServiceAllocation;
  /** Absent without such annotations. */
  readonly policy?: PoolPolicy;
}

interface Advertisement {
  readonly name: string;
  /** Names of the selected pools: by name, by label, or all if it has neither. */
  readonly pools: ReadonlySet<string>;
  /** As written, whether or not such pools exist; absent if it names none. */
  readonly ipAddressPools?: readonly string[];
  readonly ipAddressPoolSelectors?: readonly LabelSelector[];
  /** Any of them must match; an empty list selects every node. */
  readonly nodeSelectors: readonly LabelSelector[];
  /** Any of them must match; an empty list selects every Service. */
  readonly serviceSelectors: readonly LabelSelector[];
  readonly serveFrom?: "announcer" | "all-nodes";
}

export interface L2Advertisement extends Advertisement {
  /** Exact interface names. Without any, and without patterns, all interfaces are used. */
  readonly interfaces: readonly string[];
  /** `metallb.io/interfaces`: further interfaces, as `matchesInterface` takes them. */
  readonly interfacePatterns?: readonly string[];
  readonly preferredNodeSelectors: readonly { readonly weight: number; readonly preference: LabelSelector }[];
  /** Absent without such annotations. */
  readonly policy?: L2Policy;
}

/** RFC 1997 communities as `A:B`, RFC 8092 large ones as `large:X:Y:Z`; aliases are already resolved. */
export type CommunityText = string;

export interface BgpAdvertisement extends Advertisement {
  readonly aggregationLength: number;
  readonly aggregationLengthV6: number;
  /** Sent to iBGP peers only; undefined if not set. */
  readonly localPref?: number;
  readonly communities: readonly CommunityText[];
  /** BGPPeer names; an empty list means every peer. */
  readonly peers: readonly string[];
  /** From the spec or from the annotation; absent for 0. */
  readonly asPathPrepend?: number;
  readonly isPrependInSpec?: true;
  /** Set by annotation, like the field below. Absent at their defaults. */
  readonly med?: number;
  readonly isWeighted?: true;
}

/** `metallb.io/accept-routes` and its limit. */
export interface RouteImport {
  readonly filters: readonly RouteFilter[];
  readonly limit: number;
}

export interface BgpPeer {
  readonly name: string;
  readonly myASN: number;
  readonly peerASN?: number;
  readonly dynamicASN?: "internal" | "external";
  readonly localASN?: number;
  readonly peerAddress?: IpAddress;
  readonly interface?: string;
  readonly sourceAddress?: IpAddress;
  readonly peerPort: number;
  readonly holdTimeMs?: number;
  readonly keepaliveTimeMs?: number;
  readonly connectTimeMs?: number;
  readonly routerID?: IpAddress;
  readonly nodeSelectors: readonly LabelSelector[];
  /** From the spec, or from the Secret that `passwordSecret` names. Must never be logged. */
  readonly password?: string;
  readonly passwordSecret?: string;
  readonly bfdProfile?: string;
  readonly enableGracefulRestart: boolean;
  readonly ebgpMultiHop: boolean;
  readonly vrf?: string;
  readonly dualStackAddressFamily: boolean;
  /** Who dials, if not only this side. Set by annotation, like the fields below. */
  readonly connection?: "passive" | "both";
  readonly isTtlSecured?: boolean;
  readonly gracefulShutdownMs?: number;
  readonly longLivedStaleSeconds?: number;
  readonly routeImport?: RouteImport;
}

export interface BfdProfile {
  readonly name: string;
  readonly receiveIntervalMs: number;
  readonly transmitIntervalMs: number;
  readonly echoIntervalMs: number;
  readonly detectMultiplier: number;
  readonly minimumTtl: number;
  readonly echoMode: boolean;
  readonly passiveMode: boolean;
}

/** All accepted objects. Rejected objects are in the issues instead. */
export interface Config {
  readonly pools: readonly Pool[];
  readonly l2Advertisements: readonly L2Advertisement[];
  readonly bgpAdvertisements: readonly BgpAdvertisement[];
  readonly peers: readonly BgpPeer[];
  readonly bfdProfiles: readonly BfdProfile[];
}
