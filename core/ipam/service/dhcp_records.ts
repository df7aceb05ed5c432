import { type DhcpLease, type DhcpRecord, type DhcpRecords, limits, type Pool } from "#core/config/mod.ts";
import { formatAddress, type Mac, parseAddress } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { Allocator } from "../allocator.ts";
import { type DhcpIdentity, macOf, nameClients, readIdentity, seedOf } from "./dhcp_identity.ts";
import type { ServiceAllocations } from "./service_allocations.ts";

/** What a speaker reports about one DHCP client. */
export type DhcpReport = Pick<DhcpRecord, "mac" | "lease" | "problem">;

export interface DhcpFacts {
  /** See {@link dhcpSeedOf}. */
  readonly seed: string;
  readonly reports: readonly DhcpReport[];
  /** The MAC of a host that answered when the address was probed before its first use. */
  strangerAt(address: string): Mac | undefined;
  readonly nowMs: WallMs;
}

/** Time for the DHCP server to confirm an address that a Service holds, if the record of its lease was removed. */
const confirmMs = 600_000;

/** The seed for the MACs of new clients. A pool that an early build of 0.1.0 has served keeps its own uid as the seed. */
export function dhcpSeedOf(
  pool: Pool,
  allocations: ServiceAllocations,
  uids: { pool: string; cluster: string | undefined },
): string {
  if (pool.dhcp?.seed) return pool.dhcp.seed;
  const usesUid =
    pool.dhcp?.clients !== undefined ||
    leaseHolders(pool, allocations).some(({ identity }) => !identity || identity.seed === uids.pool);
  return usesUid || uids.cluster === undefined ? uids.pool : seedOf(uids.cluster, pool.name);
}

/** The DHCP clients that a pool needs now, with the speakers' latest news about each. */
export function dhcpRecordsOf(pool: Pool, allocations: ServiceAllocations, facts: DhcpFacts): DhcpRecords {
  const reports = Map.groupBy(facts.reports, ({ mac }) => mac);
  const records = neededRecords(pool, allocations, facts);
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
      allocations.allocator,
    );
    if (problem) records.set(service, { ...clientOf(record), problem, decline: address });
    else owners.set(address, service);
  }
  nameClients(records, (service) => allocations.view(service));
  return Object.fromEntries(records);
}

/**
 * The stored records whose address is in use or reserved, and one for each Service that waits for a lease. A skipped Service still
 * uses its address, although the allocator does not list it as the holder.
 */
function neededRecords(
  pool: Pool,
  allocations: ServiceAllocations,
  facts: DhcpFacts,
): Map<string, DhcpRecord> {
  const stored = pool.dhcp?.clients ?? restoredRecords(pool, allocations, facts);
  const held = new Set<string>(
    allocations.allocator.heldIn(pool.name).map(({ address }) => formatAddress(address)),
  );
  const reserved = new Set(pool.policy?.recorded.map(({ service }) => service));
  const waiting = new Set<string>();
  for (const { service, trace } of allocations.decisions()) {
    const waits = trace.some(
      ({ stage, subject, why }) => stage === "pool" && subject === pool.name && why.code.startsWith("dhcp."),
    );
    if (waits) waiting.add(service);
  }
  const records = new Map(
    Object.entries(stored).filter(
      ([service, { lease }]) =>
        waiting.has(service) ||
        (lease && (held.has(lease.address) || reserved.has(service) || allocations.skipped(service))),
    ),
  );
  for (const service of waiting) {
    if (records.has(service) || records.size >= limits.leasesMax) continue;
    records.set(
      service,
      readIdentity(service, allocations.view(service), pool.name) ?? newIdentity(service, facts),
    );
  }
  return records;
}

function newIdentity(service: string, { seed }: DhcpFacts): DhcpIdentity {
  return { mac: macOf(seed, service), seed, clientId: "mac" };
}

/** The record without the state of its lease. */
function clientOf({
  lease: _lease,
  problem: _problem,
  decline: _decline,
  ...client
}: DhcpRecord): DhcpRecord {
  return client;
}

/** Rebuilds the records of a pool that has lost its annotation. The clients ask for the addresses that the Services have. */
function restoredRecords(
  pool: Pool,
  allocations: ServiceAllocations,
  { seed, nowMs }: DhcpFacts,
): DhcpRecords {
  const records: Record<string, DhcpRecord> = {};
  for (const { address, service, identity } of leaseHolders(pool, allocations)) {
    const lease: DhcpLease = { address, server: "0.0.0.0", expiresAt: Math.floor(nowMs) + confirmMs };
    records[service] ??= { ...(identity ?? { mac: macOf(seed, service) }), lease };
  }
  return records;
}

/**
 * The Service that holds each address's DHCP lease. Among Services that share an address, that is the one with a stored identity.
 * An early build of 0.1.0 stored no identity.
 */
function leaseHolders(
  { name }: Pool,
  allocations: ServiceAllocations,
): { address: string; service: string; identity: DhcpIdentity | undefined }[] {
  const held = allocations.allocator.heldIn(name).filter(({ address }) => address.family === "ipv4");
  return held.slice(0, limits.leasesMax).flatMap(({ address, services }) => {
    const holders = services.map((service) => ({
      ...{ address: formatAddress(address), service },
      identity: readIdentity(service, allocations.view(service), name),
    }));
    return holders.find(({ identity }) => identity) ?? holders[0] ?? [];
  });
}

/** Without a report the record stays: a speaker that the controller cannot reach still renews the lease. */
function updated(record: DhcpRecord, reports: readonly DhcpReport[]): DhcpRecord {
  const { decline } = record;
  const client = clientOf(record);
  const [lease] = reports.flatMap((each) => each.lease ?? []).sort((a, b) => b.expiresAt - a.expiresAt);
  if (lease) return lease.address === decline ? record : { ...client, lease };
  const problem = reports.find((each) => each.problem)?.problem;
  if (problem) return { ...client, problem };
  // The address was declined. If the server gives it again, it is checked again.
  return decline !== undefined && record.problem && reports.length > 0
    ? { ...client, problem: record.problem }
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
