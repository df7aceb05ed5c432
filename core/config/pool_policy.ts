import {
  type AddressRange,
  compareAddress,
  familyNames,
  formatAddress,
  formatRange,
  type IpAddress,
  mergeRanges,
  rangesOverlap,
} from "#core/net/mod.ts";
import { type ReasonCode, type ReasonParams, reason } from "#core/reason/mod.ts";
import { type Annotated, type Annotation, hasAny } from "./annotations/annotation.ts";
import type { NamespaceQuota, Reservation } from "./annotations/lists.ts";
import { formatGateway, type ReturnVia } from "./annotations/return_via.ts";
import { poolAnnotations } from "./annotations/table.ts";
import { quote, type Report } from "./field_reader.ts";
import { inPrefix } from "./pool_prefix.ts";
import { type PortSlice, parseSlices } from "./pool_slices.ts";
import { firstIndex } from "./range_claims.ts";
import type { Pool } from "./types.ts";

/** What a pool's annotations say about who gets its addresses. */
export interface PoolPolicy {
  /** Ascending; none overlaps another. */
  readonly excluded: readonly AddressRange[];
  readonly reservations: readonly Reservation[];
  /** Reservations that Services requested themselves, as recorded by the controller. */
  readonly recorded: readonly Reservation[];
  /** 0 means at once. */
  readonly reuseAfterMs: number;
  readonly quota?: NamespaceQuota;
  /** Undefined if it is not written, which means release. */
  readonly onRemoval?: "keep" | "release";
  readonly ignoresLoadBalancerIp?: true;
  readonly returnVia?: ReturnVia;
  readonly announcesExternalIps?: true;
  /** The external IPs that the controller has allowed; absent unless the pool announces them. */
  readonly announcedExternal?: readonly Reservation[];
  /** Absent unless the pool allows egress; empty until the controller has written them. */
  readonly egressSlices?: readonly PortSlice[];
}

/** With a prefix, only the host part of an IPv6 address in an annotation counts. */
type PoolRanges = Pick<Pool, "ranges" | "prefix" | "dhcp">;

const { exclude, reservations, onRemoval, returnVia } = poolAnnotations;

/** Undefined for a pool without any of our annotations. */
export function parsePoolPolicy(
  metadata: Annotated,
  pool: PoolRanges,
  report: Report,
): PoolPolicy | undefined {
  if (!hasAny(metadata, Object.values(poolAnnotations))) return undefined;
  const read = <Value>(annotation: Annotation<Value>): Value => annotation.check(metadata, "pool", report);
  const addresses = new AddressReader(metadata, pool, report);
  const settings = {
    quota: read(poolAnnotations.quota),
    onRemoval: onRemoval.text(metadata)?.trim() ? read(onRemoval) : undefined,
    excluded: addresses.excluded(),
  };
  return {
    ...settings,
    reservations: addresses.reservations(settings.excluded),
    recorded: addresses.recorded(poolAnnotations.recorded),
    returnVia: addresses.returnVia(settings.excluded),
    reuseAfterMs: read(poolAnnotations.reuseAfter),
    ignoresLoadBalancerIp: read(poolAnnotations.ignoreLoadBalancerIp) || undefined,
    ...(read(poolAnnotations.allowEgress) && {
      egressSlices: parseSlices(poolAnnotations.egressSlices.text(metadata)),
    }),
    ...(read(poolAnnotations.externalIps) === "announce" && {
      announcesExternalIps: true,
      announcedExternal: addresses.recorded(poolAnnotations.announcedExternal),
    }),
  };
}

/** Reads the annotations that name addresses, and checks them against the pool's ranges. */
class AddressReader {
  readonly #metadata: Annotated;
  readonly #pool: PoolRanges;
  /** All addresses of the pool. */
  readonly #all: readonly AddressRange[];
  readonly #report: Report;

  constructor(metadata: Annotated, pool: PoolRanges, report: Report) {
    this.#metadata = metadata;
    this.#pool = pool;
    this.#all = mergeRanges(pool.ranges);
    this.#report = report;
  }

  excluded(): AddressRange[] {
    const found: AddressRange[] = [];
    for (const { text, first, last } of exclude.check(this.#metadata, "pool", this.#report) ?? []) {
      const range = { first: this.#inPrefix(first), last: this.#inPrefix(last) };
      if (meets(this.#all, range)) found.push(range);
      else this.#reject(exclude, "rule.exclude-outside", { text: quote(text), own: this.#rangesText() });
    }
    return mergeRanges(found);
  }

  reservations(excluded: readonly AddressRange[]): Reservation[] {
    const byService = new Map<string, Reservation>();
    const reject = (code: ReasonCode, params: ReasonParams) => this.#reject(reservations, code, params);
    for (const entry of reservations.check(this.#metadata, "pool", this.#report) ?? []) {
      const { service, text } = entry;
      const addresses = this.#addressesOf(entry);
      const outside = addresses.find((address) => !contains(this.#all, address));
      if (outside) {
        reject("rule.reservation-outside", {
          outside: formatAddress(outside),
          service,
          own: this.#rangesText(),
        });
      } else if (addresses.some((address) => contains(excluded, address))) {
        reject("rule.reservation-excluded", { text: quote(text), exclude: exclude.name });
      } else if (byService.has(service)) {
        reject("rule.reservation-duplicate", { service });
      } else {
        byService.set(service, { service, addresses });
      }
    }
    return [...byService.values()];
  }

  returnVia(excluded: readonly AddressRange[]): ReturnVia | undefined {
    const via = returnVia.check(this.#metadata, "pool", this.#report);
    // The ranges of such a pool come from the network, and must not make it invalid.
    if (typeof via !== "object" || this.#pool.prefix || this.#pool.dhcp) return via;
    for (const each of via) {
      const { address } = each;
      const gateway = formatGateway(each);
      if (!this.#all.some(({ first }) => first.family === address.family))
        this.#reject(returnVia, "rule.return-via-family", { gateway, family: familyNames[address.family] });
      else if (contains(this.#all, address) && !contains(excluded, address))
        this.#reject(returnVia, "rule.return-via-inside", { gateway });
    }
    return via;
  }

  /** Entries that no longer fit the pool are dropped; the controller then writes its annotation again. */
  recorded(annotation: Annotation<Reservation[] | undefined>): Reservation[] {
    const byService = new Map<string, Reservation>();
    for (const entry of annotation.read(this.#metadata) ?? []) {
      const addresses = this.#addressesOf(entry).filter((address) => contains(this.#all, address));
      if (addresses.length > 0) byService.set(entry.service, { service: entry.service, addresses });
    }
    return [...byService.values()];
  }

  #addressesOf({ addresses }: Reservation): IpAddress[] {
    return addresses.map((address) => this.#inPrefix(address)).sort(compareAddress);
  }

  #inPrefix(address: IpAddress): IpAddress {
    const { prefix } = this.#pool;
    return prefix ? inPrefix(address, prefix.state?.current) : address;
  }

  #reject({ path }: Annotation, code: ReasonCode, params: ReasonParams): void {
    this.#report(path, code.replace("rule.", "pool."), reason(code, params));
  }

  #rangesText(): string {
    return this.#pool.ranges.map(formatRange).join(", ");
  }
}

function contains(ranges: readonly AddressRange[], address: IpAddress): boolean {
  return meets(ranges, { first: address, last: address });
}

/** Whether the range shares an address with the others, which are sorted and do not overlap. */
function meets(ranges: readonly AddressRange[], range: AddressRange): boolean {
  const found = ranges[firstIndex(ranges, ({ last }) => compareAddress(last, range.first) >= 0)];
  return found !== undefined && rangesOverlap(found, range);
}
