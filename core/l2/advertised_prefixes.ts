import { formatPrefix, parsePrefix } from "#core/net/mod.ts";

/** An address of an interface. Times are the kernel's: hundredths of a second since boot, modulo 2^32. */
export interface InterfaceAddress {
  readonly address: string;
  readonly prefixLength: number;
  readonly isDeprecated?: true;
  /** A privacy address (RFC 8981). The interface has a stable one in the same prefix. */
  readonly isTemporary?: true;
  /** IPv4 with `scope host`. */
  readonly isHostScope?: true;
  readonly createdAtCs?: number;
  /** When its lifetimes were last set, as by a router advertisement. Absent if they have no end. */
  readonly refreshedAtCs?: number;
}

/** The longest pause between router advertisements (RFC 4861 §6.2.1). */
const silenceCsMax = 180_000;
/** Routers answer a solicitation within half a second (RFC 4861 §6.2.6). */
const togetherCs = 100;
/** The kernel counts these times in timer ticks, which may be ahead of the uptime. */
const aheadCsMax = 8_640_000;

/**
 * The /64s of the global and unique local IPv6 addresses that are neither deprecated (RFC 4862 §5.5.4) nor stale, the
 * newest first. `uptimeMs` is the time since boot.
 */
export function advertisedPrefixes(addresses: Iterable<InterfaceAddress>, uptimeMs: number): string[] {
  const preferred = Array.from(addresses, (each) => unwrapped(each, uptimeMs)).filter(
    ({ address, isDeprecated, isTemporary }) =>
      !isDeprecated && !isTemporary && /^([23][0-9a-f]|f[cd])[0-9a-f]{2}:/.test(address),
  );
  const prefixes = preferred
    .filter((one) => !preferred.some((other) => isSuperseded(one, other)))
    .sort((a, b) => csBetween(a.createdAtCs, b.createdAtCs) || (a.address < b.address ? -1 : 1))
    .flatMap(({ address }) => parsePrefix(`${address}/64`) ?? []);
  return [...new Set(prefixes.map(formatPrefix))];
}

/** The kernel's times wrap around after 497 days. Each is taken as the latest one that is possible. */
function unwrapped(address: InterfaceAddress, uptimeMs: number): InterfaceAddress {
  const latest = (
    cs: number | undefined,
    limitCs = Math.floor(uptimeMs / 10) + aheadCsMax,
  ): number | undefined => (cs === undefined ? undefined : limitCs - ((limitCs - cs) >>> 0));
  const refreshedAtCs = latest(address.refreshedAtCs);
  return { ...address, refreshedAtCs, createdAtCs: latest(address.createdAtCs, refreshedAtCs) };
}

/**
 * Many routers just stop advertising an old prefix (RFC 8978). It is stale when another of its scope is advertised, and
 * it has been silent for three times as long as it was heard, or for the longest pause. The prefix of a second router
 * is heard again before that.
 */
function isSuperseded(one: InterfaceAddress, other: InterfaceAddress): boolean {
  if (!isAdvertised(one) || !isAdvertised(other) || isLocal(one) !== isLocal(other)) return false;
  // Addresses that came together, as at boot, tell nothing about which one is old.
  const cameTogether = Math.abs(csBetween(one.createdAtCs, other.createdAtCs)) <= togetherCs;
  const heardCs = csBetween(one.createdAtCs, one.refreshedAtCs);
  const allowedCs = cameTogether ? silenceCsMax : Math.min(silenceCsMax, 3 * heardCs + togetherCs);
  return csBetween(one.refreshedAtCs, other.refreshedAtCs) > allowedCs;
}

/**
 * Whether the address comes from a router advertisement, and was neither set by hand nor leased by DHCPv6, which is renewed after
 * hours.
 */
function isAdvertised({ prefixLength, refreshedAtCs }: InterfaceAddress): boolean {
  return prefixLength === 64 && refreshedAtCs !== undefined;
}

function isLocal({ address }: InterfaceAddress): boolean {
  return address.startsWith("f");
}

function csBetween(from: number = 0, to: number = 0): number {
  return to - from;
}
