import type { Instant } from "#core/cluster/mod.ts";

/** Addresses of one family in a pool. Free addresses are `total` minus used, reserved and cooling ones. */
export interface PoolCounts {
  /** Decimal text, because an IPv6 pool can exceed a number; without avoided and excluded addresses. */
  total: string;
  /** Distinct addresses in use. */
  used: number;
  /** Reserved for a Service by name and not in use (metallb.io/reservations, metallb.io/reserve). Absent: 0. */
  reserved?: number;
  /** Released, and not yet available to others (metallb.io/reuse-after). Absent: 0. */
  cooling?: number;
  /** Never allocated, decimal text (metallb.io/exclude-addresses). Absent: 0. */
  excluded?: string;
  /** In use although excluded or no longer in the pool (metallb.io/on-removal: keep); not in `used`. Absent: 0. */
  kept?: number;
}

export interface PoolSummary {
  name: string;
  /** As declared: `192.168.1.240-192.168.1.250`. */
  ranges: string[];
  /** metallb.io/dhcp. Then `ranges` are the leases. */
  dhcpInterface?: string;
  autoAssign: boolean;
  avoidBuggyIPs: boolean;
  ipv4: PoolCounts;
  ipv6: PoolCounts;
  /** When the pool will be full if it keeps filling at the current rate; absent: not soon, or too little history. */
  fullAt?: Instant;
  /** Services that hold an address; those that wait are not counted. */
  serviceCount: number;
  /** Names of the advertisements that cover the pool; without one its addresses are unreachable. */
  l2Advertisements: string[];
  bgpAdvertisements: string[];
  /** `spec.serviceAllocation`: which Services can use the pool. Absent: all. */
  allocation?: PoolAllocation;
}

/** Services that can use a pool: in one of the namespaces or a selected one, and with one of the labels. */
export interface PoolAllocation {
  /** Lower values are tried first; 0 (unset) comes last. */
  priority: number;
  /** Names. */
  namespaces: string[];
  /** Label selectors in the syntax of `kubectl -l`. */
  namespaceSelectors: string[];
  serviceSelectors: string[];
}

/** The annotations of a pool that are in force; unset ones are absent. */
export interface PoolPolicies {
  /** Addresses and ranges (metallb.io/exclude-addresses). */
  excluded?: string[];
  /** From the annotation metallb.io/reservations of the pool, or metallb.io/reserve of the Services. */
  reservations?: { namespace: string; name: string; addresses: string[]; by: "pool" | "service" }[];
  /** metallb.io/reuse-after. */
  reuseAfterMs?: number;
  /** metallb.io/quota-per-namespace: most addresses per namespace; `others` applies to those that are not listed. */
  quota?: { namespaces: { namespace: string; limit: number }[]; others?: number };
  /** metallb.io/on-removal. */
  onRemoval?: "keep" | "release";
  /** metallb.io/ignore-load-balancer-ip. */
  ignoresLoadBalancerIp?: boolean;
  /** metallb.io/external-ips: the announced ones. Absent if the pool announces none. */
  externalIps?: { namespace: string; name: string; addresses: string[] }[];
  /** metallb.io/prefix-from, with the former prefixes that are still announced. */
  prefix?: { interface: string; current?: string; former: { prefix: string; until: Instant }[] };
  /** metallb.io/dhcp. */
  dhcp?: {
    interface: string;
    clients: {
      namespace: string;
      name: string;
      mac: string;
      lease?: { address: string; server: string; expiresAt: Instant };
    }[];
  };
}

/** A Service that has an address. */
export interface AddressHolder {
  address: string;
  pool: string;
  services: { namespace: string; name: string; ports: string[] }[];
  /** Nodes that announce it now. */
  announcers: { node: string; protocol: "layer2" | "bgp" }[];
  /** The pool now excludes the address or no longer has it; its holders keep it until they release it. */
  kept?: "excluded" | "outside";
}

/** A run of addresses on the map: single addresses in a small pool, blocks in a large one. */
export interface MapCell {
  first: string;
  last: string;
  /** Decimal text. */
  size: string;
  used: number;
  /** `reserved`, `cooling`, `excluded` and `kept` (excluded, but in use) occur only in cells of one address. */
  state: "free" | "used" | "shared" | "avoided" | "reserved" | "cooling" | "excluded" | "kept";
  holder?: { namespace: string; name: string };
  /** The Services for which the address is reserved, whether or not it is in use. */
  reservedFor?: { namespace: string; name: string }[];
  /** When the cool-down ends. */
  coolsUntil?: Instant;
}

export interface PoolDetail extends PoolSummary {
  /** At most 4,096 cells; see `cellSize`. */
  cells: MapCell[];
  /** Addresses per cell, decimal text: "1" in a small pool. */
  cellSize: string;
  holders: AddressHolder[];
  /** Absent if no annotation is set. */
  policies?: PoolPolicies;
}
