import { formatDuration, parseDuration } from "#core/duration/mod.ts";
import {
  type AddressRange,
  compareAddress,
  compareRange,
  formatAddress,
  formatRange,
  type IpAddress,
  parseAddress,
  rangesOverlap,
} from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { quote, type Report } from "./field_reader.ts";
import { parseFlag } from "./flag.ts";
import { inPrefix, type PrefixSource } from "./pool_prefix.ts";
import { parseRange } from "./range_text.ts";

/**
 * Annotations of an IPAddressPool that extend MetalLB. All are optional; a malformed one rejects the pool like a
 * malformed field. MetalLB ignores them.
 *
 * | annotation | value | meaning |
 * |---|---|---|
 * | `metallb.io/exclude-addresses` | addresses, ranges `first-last` and CIDRs, by comma or line | never allocated, and not part of the capacity. A Service that holds one keeps it. Each entry must overlap the pool |
 * | `metallb.io/reservations` | `namespace/name=address[,address]`, by space, line or `;` | reserved for the Service of that name, even while it is deleted: no other Service gets them. At most one address of each family; several Services may share one reserved address |
 * | `metallb.io/reuse-after` | a Go duration such as `10m`, up to `168h` | how long a released address stays unused. A Service of the same namespace and name can get it back at once |
 * | `metallb.io/quota-per-namespace` | `10`, or `team-a=10,team-b=0,*=5` | how many addresses of the pool one namespace may hold; a shared address counts once in each namespace |
 * | `metallb.io/on-removal` | `keep` or `release` | whether Services keep an address that leaves the pool because the pool shrinks or is deleted. Default: release, as in MetalLB 0.14.2 and later |
 * | `metallb.io/external-ips` | `announce` or `ignore` | whether addresses of the pool in `spec.externalIPs` of Services that it serves are announced |
 * | `metallb.io/ignore-load-balancer-ip` | `true` or `false` | `spec.loadBalancerIP` of the pool's Services has no effect |
 * | `metallb.io/announced-external-ips` | as `reservations`; written by the controller | the external IPs that speakers announce. It is on the pool, where the owner of a Service cannot write |
 * | `metallb.io/reserved-by-services` | as `reservations`; written by the controller | the current or last addresses of Services with `metallb.io/reserve: "true"`. Delete an entry to end its reservation |
 */
export const policyAnnotations = {
  exclude: "metallb.io/exclude-addresses",
  reservations: "metallb.io/reservations",
  reuseAfter: "metallb.io/reuse-after",
  quota: "metallb.io/quota-per-namespace",
  onRemoval: "metallb.io/on-removal",
  externalIps: "metallb.io/external-ips",
  ignoreLoadBalancerIp: "metallb.io/ignore-load-balancer-ip",
  announcedExternal: "metallb.io/announced-external-ips",
  recorded: "metallb.io/reserved-by-services",
} as const;

export interface PoolPolicy {
  /** Ascending; none overlaps another. */
  readonly excluded: readonly AddressRange[];
  readonly reservations: readonly Reservation[];
  /** Reservations that Services requested themselves, as recorded by the controller. */
  readonly recorded: readonly Reservation[];
  /** 0 means at once. */
  readonly reuseAfterMs: number;
  readonly quota?: NamespaceQuota;
  /** Undefined means release. */
  readonly onRemoval?: "keep" | "release";
  readonly ignoresLoadBalancerIp?: true;
  readonly announcesExternalIps?: true;
  /** The external IPs that the controller has allowed; absent unless the pool announces them. */
  readonly announcedExternal?: readonly Reservation[];
}

export interface Reservation {
  /** `namespace/name`. */
  readonly service: string;
  readonly addresses: readonly IpAddress[];
}

/** The number of addresses that one namespace may hold. */
export interface NamespaceQuota {
  readonly byNamespace: Readonly<Record<string, number>>;
  /** For every other namespace; undefined means no limit. */
  readonly others?: number;
}

/** `10`, `team-a=10` or `*=5`. */
const quotaForm = /^(?:(\*|[a-z0-9](?:[-a-z0-9]*[a-z0-9])?)\s*=\s*)?(\d{1,9})$/;

const reuseAfterMsMax = 168 * 3_600_000;

type Annotations = Readonly<Record<string, string>>;

interface PoolRanges {
  readonly ranges: readonly AddressRange[];
  /** If it is set, only the host part of an IPv6 address in an annotation counts. */
  readonly prefix?: PrefixSource;
}

/** Undefined without such annotations. */
export function parsePoolPolicy(
  annotations: Annotations,
  pool: PoolRanges,
  report: Report,
): PoolPolicy | undefined {
  if (!Object.values(policyAnnotations).some((name) => annotations[name] !== undefined)) return undefined;
  const reader = new PolicyReader(annotations, pool, report);
  const quota = reader.quota();
  const onRemoval = reader.onRemoval();
  const excluded = reader.excluded();
  return {
    excluded,
    reservations: reader.reservations(excluded),
    recorded: reader.recorded("recorded"),
    reuseAfterMs: reader.reuseAfterMs(),
    ...(quota && { quota }),
    ...(onRemoval && { onRemoval }),
    ...(reader.ignoresLoadBalancerIp() && { ignoresLoadBalancerIp: true }),
    ...(reader.announcesExternalIps() && {
      announcesExternalIps: true,
      announcedExternal: reader.recorded("announcedExternal"),
    }),
  };
}

/** In the format of {@link policyAnnotations}, one per line, sorted by Service. */
export function formatReservations(reservations: Iterable<Reservation>): string {
  return [...reservations]
    .map(({ service, addresses }) => `${service}=${addresses.map(formatAddress).join(",")}`)
    .sort()
    .join("\n");
}

class PolicyReader {
  readonly #annotations: Annotations;
  readonly #ranges: readonly AddressRange[];
  /** All addresses of the pool. */
  readonly #all: readonly AddressRange[];
  readonly #report: Report;
  readonly #placed: (address: IpAddress) => IpAddress;

  constructor(annotations: Annotations, { ranges, prefix }: PoolRanges, report: Report) {
    this.#placed = (address) => (prefix ? inPrefix(address, prefix.state?.current) : address);
    this.#annotations = annotations;
    this.#ranges = ranges;
    this.#all = merged(ranges);
    this.#report = report;
  }

  excluded(): AddressRange[] {
    const found: AddressRange[] = [];
    for (const text of split(this.#text("exclude"), /[,\n]/)) {
      const single = parseAddress(text);
      const read = single ? { first: single, last: single } : parseRange(text);
      const range =
        "code" in read ? read : { first: this.#placed(read.first), last: this.#placed(read.last) };
      if ("code" in range) this.#issue("exclude", "exclude-malformed", range);
      else if (meets(this.#all, range)) found.push(range);
      else {
        const sentence = reason("rule.exclude-outside", { text: quote(text), own: this.#own() });
        this.#issue("exclude", "exclude-outside", sentence);
      }
    }
    return merged(found);
  }

  reservations(excluded: readonly AddressRange[]): Reservation[] {
    const reservations = new Map<string, Reservation>();
    for (const text of entries(this.#text("reservations"))) {
      const reservation = parseReservation(text, this.#placed, 1);
      if ("code" in reservation) {
        this.#issue("reservations", "reservation-malformed", reservation);
        continue;
      }
      const outside = reservation.addresses.find((address) => !this.#has(address));
      if (outside) {
        const sentence = reason("rule.reservation-outside", {
          outside: formatAddress(outside),
          service: reservation.service,
          own: this.#own(),
        });
        this.#issue("reservations", "reservation-outside", sentence);
      } else if (reservation.addresses.some((address) => contains(excluded, address))) {
        const sentence = reason("rule.reservation-excluded", {
          text: quote(text),
          exclude: policyAnnotations.exclude,
        });
        this.#issue("reservations", "reservation-excluded", sentence);
      } else if (reservations.has(reservation.service)) {
        const sentence = reason("rule.reservation-duplicate", { service: reservation.service });
        this.#issue("reservations", "reservation-duplicate", sentence);
      } else {
        reservations.set(reservation.service, reservation);
      }
    }
    return [...reservations.values()];
  }

  /**
   * The controller's own annotation rejects nothing: entries that no longer fit the pool are dropped, and the
   * annotation is rewritten.
   */
  recorded(name: "recorded" | "announcedExternal"): Reservation[] {
    const byService = new Map<string, Reservation>();
    for (const text of entries(this.#text(name))) {
      const reservation = parseReservation(text, this.#placed, Number.POSITIVE_INFINITY);
      if ("code" in reservation) continue;
      const addresses = reservation.addresses.filter((address) => this.#has(address));
      if (addresses.length > 0) byService.set(reservation.service, { ...reservation, addresses });
    }
    return [...byService.values()];
  }

  reuseAfterMs(): number {
    const text = this.#text("reuseAfter").trim();
    if (text === "") return 0;
    const ms = parseDuration(text);
    if (ms !== undefined && ms >= 0 && ms <= reuseAfterMsMax) return ms;
    const most = formatDuration(reuseAfterMsMax);
    const sentence = reason("rule.reuse-after-malformed", { text: quote(text), most });
    this.#issue("reuseAfter", "reuse-after-malformed", sentence);
    return 0;
  }

  quota(): NamespaceQuota | undefined {
    const parts = split(this.#text("quota"), /[,\n]/);
    if (parts.length === 0) return undefined;
    const byNamespace: Record<string, number> = {};
    let others: number | undefined;
    for (const part of parts) {
      const [, namespace = "*", count] = quotaForm.exec(part) ?? [];
      const isKnown = namespace === "*" ? others !== undefined : Object.hasOwn(byNamespace, namespace);
      if (count === undefined || isKnown) {
        const key = isKnown && count !== undefined ? "rule.quota-duplicate" : "rule.quota-malformed";
        const sentence = reason(key, { part: quote(part) });
        this.#issue("quota", "quota-malformed", sentence);
      } else if (namespace === "*") {
        others = Number(count);
      } else {
        byNamespace[namespace] = Number(count);
      }
    }
    return { byNamespace, ...(others !== undefined && { others }) };
  }

  onRemoval(): "keep" | "release" | undefined {
    const text = this.#text("onRemoval").trim().toLowerCase();
    if (text === "keep" || text === "release") return text;
    if (text !== "")
      this.#issue(
        "onRemoval",
        "on-removal-unknown",
        reason("rule.on-removal-unknown", { text: quote(text) }),
      );
    return undefined;
  }

  ignoresLoadBalancerIp(): boolean {
    const text = this.#text("ignoreLoadBalancerIp");
    const flag = parseFlag(text);
    if (flag === undefined) {
      this.#issue(
        "ignoreLoadBalancerIp",
        "flag-malformed",
        reason("rule.flag-malformed", { text: quote(text) }),
      );
    }
    return flag ?? false;
  }

  announcesExternalIps(): boolean {
    const text = this.#text("externalIps").trim().toLowerCase();
    if (!["", "announce", "ignore"].includes(text)) {
      this.#issue(
        "externalIps",
        "external-ips-unknown",
        reason("rule.external-ips-unknown", { text: quote(text) }),
      );
    }
    return text === "announce";
  }

  #text(name: keyof typeof policyAnnotations): string {
    return String(this.#annotations[policyAnnotations[name]] ?? "");
  }

  #issue(name: keyof typeof policyAnnotations, code: string, why: Reason): void {
    this.#report(`metadata.annotations["${policyAnnotations[name]}"]`, `pool.${code}`, why);
  }

  #has(address: IpAddress): boolean {
    return contains(this.#all, address);
  }

  #own(): string {
    return this.#ranges.map(formatRange).join(", ");
  }
}

function contains(ranges: readonly AddressRange[], address: IpAddress): boolean {
  return meets(ranges, { first: address, last: address });
}

/** Whether the range shares an address with the others, which are sorted and do not overlap. */
function meets(ranges: readonly AddressRange[], range: AddressRange): boolean {
  let low = 0;
  let high = ranges.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareAddress((ranges[middle] as AddressRange).last, range.first) < 0) low = middle + 1;
    else high = middle;
  }
  const found = ranges[low];
  return found !== undefined && rangesOverlap(found, range);
}

function split(text: string, separator: RegExp): string[] {
  return text
    .split(separator)
    .map((part) => part.trim())
    .filter((part) => part !== "");
}

/** A comma joins the addresses of one entry, with or without spaces around it. */
function entries(text: string): string[] {
  return split(text.replace(/\s*,\s*/g, ","), /[\s;]+/);
}

const label = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
const entryForm = new RegExp(`^(${label}/${label})=(.+)$`);

/** Returns the reservation, or the fault in the text. */
function parseReservation(
  text: string,
  placed: (address: IpAddress) => IpAddress,
  perFamilyMax: number,
): Reservation | Reason {
  const [, service, , , listed = ""] = entryForm.exec(text) ?? [];
  if (service === undefined) return reason("rule.reservation-malformed", { text: quote(text) });
  const addresses: IpAddress[] = [];
  for (const part of listed.split(",")) {
    const address = parseAddress(part);
    if (!address) return reason("rule.reservation-address", { text: quote(text), part: quote(part) });
    if (addresses.filter(({ family }) => family === address.family).length >= perFamilyMax) {
      return reason("rule.reservation-family", { text: quote(text) });
    }
    addresses.push(placed(address));
  }
  return { service, addresses: addresses.sort(compareAddress) };
}

function merged(ranges: readonly AddressRange[]): AddressRange[] {
  const result: AddressRange[] = [];
  for (const range of ranges.toSorted(compareRange)) {
    const last = result.at(-1);
    const touches =
      last && last.last.family === range.first.family && range.first.value <= last.last.value + 1n;
    if (!last || !touches) result.push(range);
    else if (range.last.value > last.last.value) result[result.length - 1] = { ...last, last: range.last };
  }
  return result;
}
