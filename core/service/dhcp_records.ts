import { sha256 } from "#core/bytes/mod.ts";
import { type DhcpLease, type DhcpRecord, type DhcpRecords, limits, type Pool } from "#core/config/mod.ts";
import type { Allocator } from "#core/ipam/mod.ts";
import { formatAddress, type Mac, macFromBytes, parseAddress } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { ServiceBook } from "./service_book.ts";

/** What a speaker reports about one DHCP client. */
export type DhcpReport = Pick<DhcpRecord, "mac" | "lease" | "problem">;

export interface DhcpFacts {
  /** Of the IPAddressPool, so that two clusters on one network have different MACs. */
  readonly poolUid: string;
  readonly reports: readonly DhcpReport[];
  /** The MAC of a host that answered when the address was probed before its first use. */
  strangerAt(address: string): Mac | undefined;
  /** Epoch milliseconds. */
  readonly nowMs: number;
}

/** Time for the DHCP server to confirm an address that a Service holds, if the record of its lease was removed. */
const confirmMs = 600_000;

/** The DHCP clients that a pool needs now, with the speakers' latest news about each. */
export function dhcpRecordsOf(pool: Pool, book: ServiceBook, facts: DhcpFacts): DhcpRecords {
  const reports = Map.groupBy(facts.reports, ({ mac }) => mac);
  const records = neededRecords(pool, book, facts);
  const owners = new Map<string, string>();
  for (const [service, { lease }] of records) if (lease) owners.set(lease.address, service);
  for (const [service, before] of records) {
    const record = updated(before, reports.get(before.mac) ?? []);
    const address = record.lease?.address;
    records.set(service, record);
    if (address === undefined) continue;
    const owner = owners.get(address) ?? service;
    const problem = whyDeclined(
      address,
      owner === service ? facts.strangerAt(address) : owner,
      pool,
      book.allocator,
    );
    if (problem) records.set(service, { mac: record.mac, problem, decline: address });
    else owners.set(address, service);
  }
  return Object.fromEntries(records);
}

/** The stored records whose address is in use or reserved, and one for each Service that waits for a lease. */
function neededRecords(pool: Pool, book: ServiceBook, facts: DhcpFacts): Map<string, DhcpRecord> {
  const stored = pool.dhcp?.clients ?? restoredRecords(pool, book.allocator, facts);
  const held = new Set(book.allocator.heldIn(pool.name).map(({ address }) => formatAddress(address)));
  const reserved = new Set(pool.policy?.recorded.map(({ service }) => service));
  const waiting = new Set<string>();
  for (const { service, trace } of book.decisions()) {
    const waits = trace.some(
      ({ stage, subject, why }) => stage === "pool" && subject === pool.name && why.code.startsWith("dhcp."),
    );
    if (waits) waiting.add(service);
  }
  const records = new Map(
    Object.entries(stored).filter(
      ([service, { lease }]) =>
        waiting.has(service) || (lease && (held.has(lease.address) || reserved.has(service))),
    ),
  );
  for (const service of waiting) {
    if (!records.has(service) && records.size < limits.leasesMax)
      records.set(service, { mac: macOf(facts.poolUid, service) });
  }
  return records;
}

/** For a pool without its annotation: the clients ask for the addresses that the Services have. */
function restoredRecords({ name }: Pool, allocator: Allocator, { poolUid, nowMs }: DhcpFacts): DhcpRecords {
  const records: Record<string, DhcpRecord> = {};
  for (const {
    address,
    services: [service],
  } of allocator.heldIn(name).slice(0, limits.leasesMax)) {
    if (service === undefined || address.family !== "ipv4") continue;
    const lease: DhcpLease = {
      address: formatAddress(address),
      server: "0.0.0.0",
      expiresAt: Math.floor(nowMs) + confirmMs,
    };
    records[service] ??= { mac: macOf(poolUid, service), lease };
  }
  return records;
}

/** Without a report the record stays: a speaker that the controller cannot reach still renews the lease. */
function updated(record: DhcpRecord, reports: readonly DhcpReport[]): DhcpRecord {
  const { mac, decline } = record;
  const [lease] = reports.flatMap((each) => each.lease ?? []).sort((a, b) => b.expiresAt - a.expiresAt);
  if (lease) return lease.address === decline ? record : { mac, lease };
  const problem = reports.find((each) => each.problem)?.problem;
  if (problem) return { mac, problem };
  // The address was declined. If the server gives it again, it is checked again.
  return decline !== undefined && record.problem && reports.length > 0
    ? { mac, problem: record.problem }
    : record;
}

function whyDeclined(
  address: string,
  user: string | undefined,
  { name }: Pool,
  allocator: Allocator,
): Reason | undefined {
  const parsed = parseAddress(address);
  const other = parsed && (allocator.poolOf(parsed)?.name ?? allocator.holdersOf(parsed)?.pool);
  if (other !== undefined && other !== name) return reason("dhcp.address-of-pool", { address, other });
  return user === undefined ? undefined : reason("dhcp.address-in-use", { address, other: user });
}

/** Unicast and locally administered. A Service that is created again has the same one. */
function macOf(poolUid: string, service: string): Mac {
  const hash = sha256(new TextEncoder().encode(`${poolUid}#${service}`));
  return macFromBytes(Uint8Array.of(0x02, ...hash.subarray(0, 5)));
}
