import { formatAddress, type Mac, parseAddress, parseMac } from "#core/net/mod.ts";
import { type Reason, type ReasonCode, reason } from "#core/reason/mod.ts";
import { isDnsLabel } from "#core/schema/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { limits } from "./limits.ts";
import { fieldsOf, readStored, textsOf } from "./stored_json.ts";

/** A pool whose addresses are leases of the site's DHCP server (`metallb.io/dhcp`). */
export interface DhcpSource {
  readonly interface: string;
  /** Absent while the pool lacks its annotation `metallb.io/dhcp-leases`: then Services keep what they have. */
  readonly clients?: DhcpRecords;
  /** The annotation `metallb.io/dhcp-seed`, from which the MACs of new clients are derived. */
  readonly seed?: string;
}

/** The DHCP records, by the Service's `namespace/name`. */
export type DhcpRecords = Readonly<Record<string, DhcpRecord>>;

/** The DHCP client of one Service, as the controller stores it. */
export interface DhcpRecord {
  readonly mac: Mac;
  /** The seed from which the MAC was derived. If it is absent, the pool's seed was used. */
  readonly seed?: string;
  /** Whether the client identifier is type 1 with the MAC. If this is absent, it is a DUID (RFC 4361), as in an early build of 0.1.0. */
  readonly clientId?: "mac";
  /** The client's host name. If it is absent, the Service's name is used. */
  readonly hostName?: string;
  readonly lease?: DhcpLease;
  /** Why there is no lease. */
  readonly problem?: Reason;
  /** An address that the client has to decline. */
  readonly decline?: string;
}

export interface DhcpLease {
  readonly address: string;
  readonly server: string;
  readonly expiresAt: WallMs;
}

export const dhcpProblems = [
  "dhcp.no-answer",
  "dhcp.refused",
  "dhcp.expired",
  "dhcp.cannot-send",
  "dhcp.address-in-use",
  "dhcp.address-of-pool",
] as const satisfies readonly ReasonCode[];

/** One Service on each line, sorted, so that equal records give equal texts. */
export function formatDhcpRecords(records: DhcpRecords): string {
  const lines = Object.entries(records).map(
    ([service, { mac, seed, clientId, hostName, lease, problem, decline }]) =>
      `${JSON.stringify(service)}:${JSON.stringify({ mac, seed, clientId, hostName, lease, problem, decline })}`,
  );
  return `{${lines.sort().join(",\n")}}`;
}

/** Leaves out what is malformed; the controller then writes the annotation again. */
export function readDhcpRecords(text: string | undefined): DhcpRecords | undefined {
  const stored = readStored(text);
  if (!stored) return undefined;
  const records: Record<string, DhcpRecord> = {};
  const taken = new Set<string>();
  for (const [service, value] of Object.entries(stored).slice(0, limits.leasesMax)) {
    const { mac: macText = "", seed, clientId, hostName, decline } = textsOf(value);
    const mac = parseMac(macText);
    if (!mac || !/^[a-z0-9-]{1,63}\/[a-z0-9-]{1,63}$/.test(service)) continue;
    const lease = readLease(fieldsOf(value)?.lease);
    const problem = readProblem(fieldsOf(value)?.problem);
    records[service] = {
      mac,
      ...(seed && { seed }),
      ...(clientId === "mac" && { clientId }),
      ...(isHostName(hostName) && { hostName }),
      ...(lease && !taken.has(lease.address) && { lease }),
      problem,
      ...(isIpv4(decline) && { decline }),
    };
    if (lease) taken.add(lease.address);
  }
  return records;
}

function readLease(value: unknown): DhcpLease | undefined {
  const { address, server, expiresAt } = fieldsOf(value) ?? {};
  if (!isIpv4(address) || !isIpv4(server) || !Number.isSafeInteger(expiresAt)) return undefined;
  return { address, server, expiresAt: Number(expiresAt) };
}

function readProblem(value: unknown): Reason | undefined {
  const { code, params } = fieldsOf(value) ?? {};
  const known = dhcpProblems.find((each) => each === code);
  return known && reason(known, textsOf(params));
}

/** One label (RFC 1123 §2.1). */
export function isHostName(text: string | undefined): text is string {
  return isDnsLabel(text ?? "");
}

function isIpv4(text: unknown): text is string {
  const address = typeof text === "string" ? parseAddress(text) : undefined;
  return address?.family === "ipv4" && formatAddress(address) === text;
}
