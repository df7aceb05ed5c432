import * as v from "valibot";
import { servicePhases } from "#core/cluster/mod.ts";
import {
  about,
  count,
  durationMs,
  flag,
  instant,
  leaseSchema,
  reasonSchema,
  text,
  texts,
} from "#core/cluster/shapes/mod.ts";
import { announcerSchema, type Column, serviceName } from "./common.ts";

const countsSchema = about(
  "Addresses of one family. Free are `total` without `used`, `reserved` and `cooling`. An absent count is 0.",
  v.object({
    total: about(
      "Without avoided and excluded addresses; a number as text, because IPv6 pools are large",
      text,
    ),
    used: about("Addresses that Services hold", count),
    reserved: v.optional(about("Reserved and not in use", count)),
    cooling: v.optional(about("Released, and not allocated again yet (`metallb.io/reuse-after`)", count)),
    excluded: v.optional(about("Never allocated (`metallb.io/exclude-addresses`); a number as text", text)),
    kept: v.optional(about("Held although excluded or no longer in the pool; not part of `used`", count)),
  }),
);
export type PoolCounts = v.InferOutput<typeof countsSchema>;

const allocationSchema = about(
  "`spec.serviceAllocation`: the Services that the pool serves. Absent: all",
  v.object({
    priority: about("Lower comes first; 0 (unset) comes last", v.number()),
    namespaces: texts,
    namespaceSelectors: about("As `kubectl -l` takes them", texts),
    serviceSelectors: about("As `kubectl -l` takes them", texts),
  }),
);
export type PoolAllocation = v.InferOutput<typeof allocationSchema>;

export const poolSchema = v.object({
  name: text,
  ranges: about("As declared: `192.0.2.1-192.0.2.9`. Host parts are in the current prefix", texts),
  dhcpInterface: v.optional(about("Where the pool takes DHCP leases; they are its ranges", text)),
  autoAssign: flag,
  avoidBuggyIPs: flag,
  ipv4: countsSchema,
  ipv6: countsSchema,
  fullAt: v.optional(
    about("When the pool is full at the present rate; absent if not soon, or not known", instant),
  ),
  serviceCount: about("Services with an address of the pool", count),
  l2Advertisements: about("Advertisements that select the pool", texts),
  bgpAdvertisements: about("Advertisements that select the pool", texts),
  allocation: v.optional(allocationSchema),
});
export type PoolSummary = v.InferOutput<typeof poolSchema>;

export const poolColumns: readonly Column<PoolSummary>[] = [
  "name",
  "ranges",
  ["usedIPv4", (row) => row.ipv4.used],
  ["totalIPv4", (row) => row.ipv4.total],
  ["usedIPv6", (row) => row.ipv6.used],
  ["totalIPv6", (row) => row.ipv6.total],
  ["services", (row) => row.serviceCount],
  ["advertisements", (row) => [...row.l2Advertisements, ...row.bgpAdvertisements]],
  "fullAt",
];

const reservationSchema = v.object({
  ...serviceName,
  addresses: texts,
  by: about("Whose annotation reserves them", v.picklist(["pool", "service"])),
});

const quotaSchema = v.object({
  namespaces: v.array(v.object({ namespace: text, limit: count })),
  others: v.optional(about("For namespaces that are not named", count)),
});

const prefixSchema = about(
  "The IPv6 prefix from the nodes' interface, and former ones that are still announced",
  v.object({
    interface: text,
    current: v.optional(text),
    former: v.array(v.object({ prefix: text, until: instant })),
  }),
);

const dhcpSchema = v.object({
  interface: text,
  clients: v.array(v.object({ ...serviceName, mac: text, lease: v.optional(leaseSchema) })),
});

const policiesSchema = about(
  "What the pool's annotations set",
  v.object({
    excluded: v.optional(texts),
    reservations: v.optional(v.array(reservationSchema)),
    reuseAfterMs: v.optional(durationMs),
    quota: v.optional(quotaSchema),
    onRemoval: v.optional(v.picklist(["keep", "release"])),
    ignoresLoadBalancerIp: v.optional(flag),
    allowsEgress: v.optional(flag),
    externalIps: v.optional(
      about(
        "The announced addresses of spec.externalIPs",
        v.array(v.object({ ...serviceName, addresses: texts })),
      ),
    ),
    returnVia: v.optional(
      about(
        "`gateways` as written, or `peer`; `inUse` as the speakers report it",
        v.object({ gateways: texts, inUse: v.array(reasonSchema) }),
      ),
    ),
    prefix: v.optional(prefixSchema),
    dhcp: v.optional(dhcpSchema),
  }),
);
export type PoolPolicies = v.InferOutput<typeof policiesSchema>;

const holderSchema = about(
  "An address in use",
  v.object({
    address: text,
    pool: text,
    services: v.array(v.object({ ...serviceName, ports: texts })),
    announcers: v.array(announcerSchema),
    isAnnouncerUnknown: v.optional(
      about("No announcer is reported, but the controller cannot read a speaker that may be one", flag),
    ),
    phase: v.optional(about("Of its Services", v.picklist(servicePhases))),
    kept: v.optional(
      about("The pool excludes the address, or no longer contains it", v.picklist(["excluded", "outside"])),
    ),
  }),
);
export type AddressHolder = v.InferOutput<typeof holderSchema>;

const cellSchema = about(
  "Neighbouring addresses: one in a small pool, a block in a large one",
  v.object({
    first: text,
    last: text,
    size: about("Number of addresses, as text", text),
    used: count,
    state: about(
      "The last four occur only in cells of one address; `kept` is excluded, but in use",
      v.picklist(["free", "used", "shared", "avoided", "reserved", "cooling", "excluded", "kept"]),
    ),
    down: v.optional(about("Addresses in use whose Services are not reachable", count)),
    holder: v.optional(v.object(serviceName)),
    reservedFor: v.optional(about("Whether or not the address is in use", v.array(v.object(serviceName)))),
    coolsUntil: v.optional(instant),
  }),
);
export type MapCell = v.InferOutput<typeof cellSchema>;

export const poolDetailSchema = v.object({
  ...poolSchema.entries,
  cells: about("At most 4,096", v.array(cellSchema)),
  cellSize: about("Addresses per cell, as text; `1` in a small pool", text),
  holders: v.array(holderSchema),
  policies: v.optional(policiesSchema),
});
export type PoolDetail = v.InferOutput<typeof poolDetailSchema>;

/** What no new Service can get: held, reserved or cooling down. 0 without addresses. */
export function percentTaken({ total, used, reserved = 0, cooling = 0 }: PoolCounts): number {
  return total === "0" ? 0 : (100 * (used + reserved + cooling)) / Number(total);
}
