/** Pools and Services in the answers of `/api/v1`. */
import * as v from "valibot";
import {
  about,
  announcer,
  count,
  durationMs,
  flag,
  instant,
  pageOf,
  reason,
  serviceName,
  text,
  texts,
  traceStep,
} from "./common.ts";

const { exactOptional: optional } = v;

const poolCounts = about(
  "Addresses of one family. Free are `total` without `used`, `reserved` and `cooling`.",
  v.object({
    total: about("A decimal number as text, because IPv6 pools are large", text),
    used: about("Addresses that Services hold", count),
    reserved: optional(about("Reserved and not in use", count)),
    cooling: optional(about("Released, and not allocated again yet (`metallb.io/reuse-after`)", count)),
    excluded: optional(about("Never allocated (`metallb.io/exclude-addresses`); a number as text", text)),
    kept: optional(about("Held although excluded or no longer in the pool; not part of `used`", count)),
  }),
);

const allocation = about(
  "`spec.serviceAllocation`: the Services that the pool serves",
  v.object({
    priority: about("Lower comes first; 0 (unset) comes last", v.number()),
    namespaces: texts,
    namespaceSelectors: about("As `kubectl -l` takes them", texts),
    serviceSelectors: about("As `kubectl -l` takes them", texts),
  }),
);

export const pool = v.object({
  name: text,
  ranges: about("As declared: `192.0.2.1-192.0.2.9`. Host parts are in the current prefix", texts),
  dhcpInterface: optional(about("Where the pool takes DHCP leases; they are its ranges", text)),
  autoAssign: flag,
  avoidBuggyIPs: flag,
  ipv4: poolCounts,
  ipv6: poolCounts,
  fullAt: optional(about("When the pool is full at the present rate", instant)),
  serviceCount: about("Services with an address of the pool", count),
  l2Advertisements: about("Advertisements that select the pool", texts),
  bgpAdvertisements: about("Advertisements that select the pool", texts),
  allocation: optional(allocation),
});

const policies = about(
  "What the pool's annotations set",
  v.object({
    excluded: optional(texts),
    reservations: optional(
      v.array(
        v.object({
          ...serviceName.entries,
          addresses: texts,
          by: about("Whose annotation reserves them", v.picklist(["pool", "service"])),
        }),
      ),
    ),
    reuseAfterMs: optional(durationMs),
    quota: optional(
      v.object({
        namespaces: v.array(v.object({ namespace: text, limit: count })),
        others: optional(about("For namespaces that are not named", count)),
      }),
    ),
    onRemoval: optional(v.picklist(["keep", "release"])),
    ignoresLoadBalancerIp: optional(v.boolean()),
    externalIps: optional(
      about(
        "The announced addresses of spec.externalIPs",
        v.array(v.object({ ...serviceName.entries, addresses: texts })),
      ),
    ),
    prefix: optional(
      about(
        "The IPv6 prefix from the nodes' interface, and former ones that are still announced",
        v.object({
          interface: text,
          current: optional(text),
          former: v.array(v.object({ prefix: text, until: instant })),
        }),
      ),
    ),
    dhcp: optional(
      v.object({
        interface: text,
        clients: v.array(
          v.object({
            ...serviceName.entries,
            mac: text,
            lease: optional(v.object({ address: text, server: text, expiresAt: instant })),
          }),
        ),
      }),
    ),
  }),
);

const cell = about(
  "Neighbouring addresses in the same state",
  v.object({
    first: text,
    last: text,
    size: about("Number of addresses, as text", text),
    used: count,
    state: v.picklist(["free", "used", "shared", "avoided", "reserved", "cooling", "excluded", "kept"]),
    holder: optional(serviceName),
    reservedFor: optional(v.array(serviceName)),
    coolsUntil: optional(instant),
  }),
);

const holder = about(
  "An address in use",
  v.object({
    address: text,
    pool: text,
    services: v.array(v.object({ ...serviceName.entries, ports: texts })),
    announcers: v.array(announcer),
    kept: optional(
      about("The pool excludes the address, or no longer contains it", v.picklist(["excluded", "outside"])),
    ),
  }),
);

export const poolDetail = v.object({
  ...pool.entries,
  cells: about("At most 4,096", v.array(cell)),
  cellSize: about("Addresses per cell, as text; `1` in a small pool", text),
  holders: v.array(holder),
  policies: optional(policies),
});

export const refusal = about(
  "Why a pool has no address for the Service",
  v.object({ pool: text, why: reason }),
);

const missing = optional(
  about(
    "Nodes that are to announce it and do not, and peers that were not sent the route",
    v.array(v.object({ ...announcer.entries, peer: optional(text), why: reason })),
  ),
);

export const service = v.object({
  ...serviceName.entries,
  addresses: texts,
  pool: optional(text),
  ports: about("Such as `80/TCP`", texts),
  externalTrafficPolicy: v.picklist(["Cluster", "Local"]),
  endpointsReady: count,
  announcers: v.array(announcer),
  missing,
  createdAt: instant,
  pending: optional(reason),
  refusals: optional(about("Of a Service without an address", v.array(refusal))),
});

export const servicePage = v.object({
  ...pageOf(service).entries,
  counts: optional(
    about(
      "Services in each state that the search finds",
      v.object({ all: count, assigned: count, pending: count, unannounced: count, partial: count }),
    ),
  ),
});

const event = v.object({
  at: instant,
  type: v.picklist(["Normal", "Warning"]),
  reason: text,
  message: text,
  source: text,
  count,
});

export const serviceDetail = v.object({
  ...service.entries,
  asks: optional(
    about(
      "What the Service's annotations request",
      v.object({
        pool: optional(text),
        addresses: optional(text),
        isReserved: optional(v.literal(true)),
      }),
    ),
  ),
  trace: about("Every step of the decision, in order", v.array(traceStep)),
  events: v.array(event),
});

export const explanation = v.object({
  ...serviceName.entries,
  state: v.picklist(["pending", "unannounced", "announced"]),
  summary: about("The result in one or two sentences", text),
  addresses: texts,
  pool: optional(text),
  missing,
  refusals: optional(v.array(refusal)),
  trace: v.array(traceStep),
});
