/** Pools whose addresses come from the network: from a changing IPv6 prefix, or from a DHCP server. */
import { type AddressRange, formatRange, parseAddress, rangeContains } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { Annotated, Annotation } from "./annotations/annotation.ts";
import type { Reservation } from "./annotations/lists.ts";
import { poolAnnotations } from "./annotations/table.ts";
import type { FieldReader } from "./field_reader.ts";
import { type DhcpSource, readDhcpRecords } from "./pool_leases.ts";
import { isHostPart, type PrefixSource, rangeInPrefix, readPrefixState } from "./pool_prefix.ts";
import type { Pool } from "./types.ts";

type PoolSource = Pick<Pool, "ranges" | "prefix" | "dhcp">;

/** The ranges that the pool has now. `written` are those of `spec.addresses`. */
export function parseSource(
  spec: FieldReader,
  metadata: Annotated,
  written: readonly AddressRange[],
): PoolSource {
  const dhcpOn = poolAnnotations.dhcp.check(metadata, "pool", spec.report);
  const prefixOn = poolAnnotations.prefixFrom.check(metadata, "pool", spec.report);
  if (prefixOn === undefined && poolAnnotations.prefixGrace.text(metadata) !== undefined) {
    reject(spec, poolAnnotations.prefixGrace, reason("rule.prefix-grace-alone"));
  }
  if (dhcpOn !== undefined) {
    const dhcp = parseDhcp(spec, metadata, dhcpOn);
    const addresses = leaseReservations(dhcp).flatMap((each) => each.addresses);
    return { dhcp, ranges: addresses.map((address) => ({ first: address, last: address })) };
  }
  if (prefixOn === undefined) return { ranges: written };
  checkHostParts(spec, written);
  const state = readPrefixState(poolAnnotations.currentPrefix.text(metadata));
  const prefix: PrefixSource = {
    interface: prefixOn,
    graceMs: poolAnnotations.prefixGrace.check(metadata, "pool", spec.report),
    state,
  };
  return { prefix, ranges: written.map((range) => rangeInPrefix(range, state?.current)) };
}

/** Each lease is reserved for the Service for which it was taken. */
export function leaseReservations(dhcp: DhcpSource | undefined): Reservation[] {
  return Object.entries(dhcp?.clients ?? {}).flatMap(([service, { lease }]) => {
    const address = lease && parseAddress(lease.address);
    return address ? [{ service, addresses: [address] }] : [];
  });
}

/** Whether the controller has yet to store the pool's prefix or leases. */
export function isUnresolved({ prefix, dhcp }: Pool): boolean {
  return (prefix !== undefined && !prefix.state) || (dhcp !== undefined && !dhcp.clients);
}

/** The pool's ranges, without host parts that have no prefix yet. */
export function usableRanges({ prefix, ranges }: Pool): readonly AddressRange[] {
  return prefix && !prefix.state ? ranges.filter(({ first }) => first.family === "ipv4") : ranges;
}

/** The pool whose ranges contain the address, whether or not it would allocate it. */
export function poolAround(pools: readonly Pool[], text: string): Pool | undefined {
  const address = parseAddress(text);
  return address && pools.find(({ ranges }) => ranges.some((range) => rangeContains(range, address)));
}

/** The DHCP server decides these. */
const notWithDhcp = [
  poolAnnotations.prefixFrom,
  poolAnnotations.exclude,
  poolAnnotations.reservations,
  poolAnnotations.reuseAfter,
  poolAnnotations.onRemoval,
  poolAnnotations.externalIps,
];

function parseDhcp(spec: FieldReader, metadata: Annotated, on: string): DhcpSource {
  const settings = [
    ...notWithDhcp.filter((each) => each.text(metadata) !== undefined).map(({ name }) => name),
    ...(spec.flag("avoidBuggyIPs", false) ? ["spec.avoidBuggyIPs"] : []),
  ];
  for (const setting of settings)
    reject(spec, poolAnnotations.dhcp, reason("rule.dhcp-with-setting", { setting }));
  const clients = readDhcpRecords(poolAnnotations.leases.text(metadata));
  const seed = poolAnnotations.dhcpSeed.text(metadata);
  return { interface: on, clients, ...(seed && { seed }) };
}

function checkHostParts(spec: FieldReader, written: readonly AddressRange[]): void {
  if (written.every(({ first }) => first.family === "ipv4")) {
    reject(spec, poolAnnotations.prefixFrom, reason("rule.prefix-without-ipv6"));
  }
  for (const [index, range] of written.entries()) {
    // The host part 0 is the routers' anycast address (RFC 4291 §2.6.1).
    if (range.first.family === "ipv4" || (isHostPart(range.last) && range.first.value > 0n)) continue;
    const why = reason("rule.prefix-host-part", { range: formatRange(range) });
    spec.report(`${spec.at("addresses")}[${index}]`, "pool.prefix-host-part", why);
  }
}

function reject(spec: FieldReader, { path }: Annotation, why: Reason): void {
  spec.report(path, why.code.replace("rule.", "pool."), why);
}
