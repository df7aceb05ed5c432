import type { Pool } from "#core/config/mod.ts";
import type { AddressText, Family, IpAddress } from "#core/net/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { TraceStep } from "./service/types.ts";

/** The conditions under which a Service shares an address (annotation allow-shared-ip). */
export interface Sharing {
  /** The annotation's value; "" means that it does not share. */
  readonly key: string;
  /** "" under externalTrafficPolicy Cluster, else the Service's selector in canonical form. */
  readonly backend: string;
  /** `metallb.io/serve-from: all-nodes`: each port goes to the nodes with its own backends. */
  readonly isPassedOn?: boolean;
  /** `metallb.io/egress`, which would end if another namespace joined. */
  readonly hasEgress?: boolean;
  /** `80/TCP`: only one Service may use each of these on an address. */
  readonly ports: readonly string[];
}

/** The Service that requests an address. */
export interface Claimant {
  /** `namespace/name`. */
  readonly service: string;
  readonly namespace: string;
  /** Undefined if the namespace is not known: then no namespaceSelector matches. */
  readonly namespaceLabels: Readonly<Record<string, string>> | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly sharing: Sharing;
  /** The addresses in its status. */
  readonly ingress?: readonly string[];
}

/** The families that an allocation should have. Addresses of both always come from one pool, IPv4 first. */
export interface FamilyDemand {
  readonly primary: Family;
  /** Absent under SingleStack. */
  readonly secondary?: Family;
  /** RequireDualStack: both or none. PreferDualStack: both, else the primary, else the secondary. */
  readonly bothRequired: boolean;
}

/** The addresses that are known to belong to the network's own devices. */
export interface NetworkAddresses {
  readonly gateways: readonly IpAddress[];
  /** The addresses of the nodes' interfaces and of BGP peers, and those that the nodes' subnets keep for themselves. */
  readonly hosts: readonly IpAddress[];
}

/** An address that became available: it is free now, or its holders leave more room for sharing. */
export interface Opening {
  readonly address: IpAddress;
  readonly pool: string;
}

/** Pools and addresses of which one must have room before another try can succeed. */
export interface WaitsFor {
  readonly pools: readonly string[];
  /** The addresses, as text. */
  readonly addresses: readonly string[];
}

export interface Refusal {
  readonly why: Reason;
  readonly trace: readonly TraceStep[];
  readonly waitsFor: WaitsFor;
}

export interface Allocation {
  readonly addresses: readonly IpAddress[];
  readonly pool: string;
  readonly trace: readonly TraceStep[];
  readonly openings: readonly Opening[];
}

/** The addresses that one Service of an exchange requests. */
export interface ExchangeRequest {
  readonly claimant: Claimant;
  readonly addresses: readonly IpAddress[];
  readonly pool?: string;
}

/** The result of registering the addresses that a Service has. */
export interface Adoption {
  readonly kept: readonly IpAddress[];
  readonly refused: readonly { readonly address: IpAddress; readonly why: Reason }[];
  readonly openings: readonly Opening[];
}

/** The effects of a new list of pools on the holders of addresses. */
export interface PoolChange {
  /**
   * Services to decide again: their address left, or moved to another pool, or their pool now serves other Services.
   */
  readonly touched: ReadonlySet<string>;
  /** False if the list is unchanged. */
  readonly changed: boolean;
}

/** How many addresses a pool has and how many are held, per family; a shared address counts once. */
export interface PoolUse {
  readonly pool: Pool;
  /**
   * The number of used, reserved, cooling and free addresses. Those that are excluded, or left out by avoidBuggyIPs, do not
   * count.
   */
  readonly total: Readonly<Record<Family, bigint>>;
  readonly used: Readonly<Record<Family, number>>;
  /** Reserved, but not in use. */
  readonly reserved: Readonly<Record<Family, number>>;
  /** Released, but not available to others yet (`metallb.io/reuse-after`). */
  readonly cooling: Readonly<Record<Family, number>>;
  /** Never allocated (`metallb.io/exclude-addresses`). */
  readonly excluded: Readonly<Record<Family, bigint>>;
  /** Held although excluded or no longer in the pool (`metallb.io/on-removal`). Not counted in `used`. */
  readonly kept: Readonly<Record<Family, number>>;
  /** Services that hold at least one address of the pool. */
  readonly services: number;
  /** Namespaces that hold addresses under a quota, by name (`metallb.io/quota-per-namespace`); empty without one. */
  readonly quotas: readonly NamespaceHolding[];
}

export interface NamespaceHolding {
  readonly namespace: string;
  readonly held: number;
  /** Infinity if the quota only limits other namespaces. */
  readonly limit: number;
}

/** One of the addresses of a Service. */
export interface HeldPart {
  readonly address: IpAddress;
  readonly text: AddressText;
  readonly pool: string;
}

/** An address in use. */
export interface HeldAddress {
  readonly address: IpAddress;
  readonly pool: string;
  /** `namespace/name`, in the order in which they took it. */
  readonly services: readonly string[];
  /** Why it would not be allocated now; absent if it would. */
  readonly kept?: "excluded" | "outside";
}

/** A range of addresses for the map of a pool. */
export interface AddressCell {
  readonly first: IpAddress;
  readonly last: IpAddress;
  readonly size: bigint;
  readonly used: number;
  /** `reserved`, `cooling`, `excluded` and `kept` only for single addresses; `kept` means excluded but held. */
  readonly state: "free" | "used" | "shared" | "avoided" | "reserved" | "cooling" | "excluded" | "kept";
  /** The first holder, if the cell is a single address. */
  readonly holder?: string;
  /** The Services for which a single address is reserved, whether or not it is held. */
  readonly reservedFor?: readonly string[];
  /** When the cool-down of a single address ends. */
  readonly coolsUntilMs?: SteadyMs;
}
