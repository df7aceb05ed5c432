/*
 * Chooses the next hops that a BGP session advertises, from the addresses of the interface that has our end of its
 * connection.
 */
import { networkInterfaces } from "node:os";
import { type AddressFamily, familyOf, type Negotiated, type NextHops } from "#core/bgp/mod.ts";
import {
  addressFromBytes,
  compareAddress,
  type Family,
  formatAddress,
  type IpAddress,
  isLinkLocal,
  parseAddress,
  sameAddress,
} from "#core/net/mod.ts";
import { readKernelFile, withLastResult } from "#io/mod.ts";

/** Our end of a connection. */
export interface LocalEnd {
  readonly address: IpAddress;
  /** The other addresses of the interface that has it; loopback's own are left out. */
  readonly besides: readonly IpAddress[];
}

/** Our end as the kernel reports it now. */
export function localEnd(address: IpAddress, device?: string): LocalEnd {
  return endOf(address, device, interfaceAddresses()) ?? { address, besides: [] };
}

/**
 * Returns the same end with the interface's current addresses, or undefined if the node has lost the connection's own
 * address. Addresses that remain keep their order, so that next hops change only if they must.
 */
export function laterEnd(
  { address, besides }: LocalEnd,
  device: string | undefined,
  all: readonly InterfaceAddress[],
): LocalEnd | undefined {
  const isLasting = (each: IpAddress) =>
    besides.some((before) => sameAddress(before, each)) &&
    all.some(({ address: known, isEnding }) => !isEnding && sameAddress(known, each));
  const now = endOf(address, device, all);
  if (!now) return undefined;
  const lasting = now.besides.filter(isLasting);
  return { address, besides: [...lasting, ...now.besides.filter((each) => !lasting.includes(each))] };
}

function endOf(
  address: IpAddress,
  device: string | undefined,
  all: readonly InterfaceAddress[],
): LocalEnd | undefined {
  // Several interfaces may have the same link-local address; the peer's interface selects one.
  const owners = all.filter((each) => sameAddress(each.address, address)).map((each) => each.device);
  const owner = owners.find((each) => each === device) ?? owners[0];
  if (owner === undefined) return undefined;
  const besides = all
    .filter((each) => each.device === owner && !sameAddress(each.address, address))
    .map((each) => each.address)
    .filter((each) => !isLoopback(each));
  return { address, besides };
}

/** The next hops of each family in a session. */
export function sessionNextHops(
  local: LocalEnd,
  { families, extendedNextHop }: Pick<Negotiated, "families" | "extendedNextHop">,
): NextHops {
  const all = [local.address, ...local.besides];
  const ipv6 = ipv6Hops(local);
  // RFC 8950 applies between IPv6 ends only: an IPv4 end is itself an IPv4 next hop.
  const ipv4 =
    extendedNextHop && local.address.family === "ipv6"
      ? ipv6
      : all.filter(({ family }) => family === "ipv4").slice(0, 1);
  const carried = (family: Family, hops: readonly IpAddress[]) =>
    hops.length > 0 && families.some((each) => familyOf(each) === family) ? { [family]: hops } : {};
  return { ...carried("ipv4", ipv4), ...carried("ipv6", ipv6) };
}

/** RFC 2545 §3: a global address, followed by a link-local one if the peer is certainly on our link. */
function ipv6Hops({ address, besides }: LocalEnd): IpAddress[] {
  if (isGlobal(address)) return [address];
  const global = besides.filter(isGlobal).slice(0, 1);
  if (isLinkLocal(address)) return [...global, address];
  return global.length > 0 ? global : besides.filter(isLinkLocal).slice(0, 1);
}

/** Why routes of a negotiated family are not announced; undefined if all are. */
export function missingNextHops(
  local: LocalEnd,
  families: readonly AddressFamily[],
  hops: NextHops,
): string | undefined {
  const missing = families.flatMap((each) => {
    const family = familyOf(each);
    return family && !hops[family] ? [family === "ipv4" ? "IPv4" : "IPv6"] : [];
  });
  if (missing.length === 0) return undefined;
  return `${missing.join(" and ")} routes are not announced to this peer: the interface of ${formatAddress(local.address)} has no ${missing.join(" or ")} address for the next hop`;
}

function isGlobal(address: IpAddress): boolean {
  return address.family === "ipv6" && !isLinkLocal(address);
}

function isLoopback({ family, value }: IpAddress): boolean {
  return family === "ipv4" ? value >> 24n === 127n : value === 1n;
}

export interface InterfaceAddress {
  readonly device: string;
  readonly address: IpAddress;
  /** Temporary or deprecated, so it will disappear soon. */
  readonly isEnding?: boolean;
}

/** All addresses of this network namespace; for each interface the best next hops first. */
export const interfaceAddresses: () => InterfaceAddress[] = withLastResult(
  () => [...ipv4Addresses(), ...ipv6Addresses(readKernelFile("/proc/self/net/if_inet6"))],
  [],
);

/** Returns the node's IPv4 addresses in the kernel's order, which has primary addresses before secondary ones. */
function ipv4Addresses(): InterfaceAddress[] {
  return Object.entries(networkInterfaces()).flatMap(([device, entries]) =>
    (entries ?? []).flatMap((entry) => {
      const address = parseAddress(entry.address);
      return address?.family === "ipv4" ? [{ device, address }] : [];
    }),
  );
}

/** IFA_F_* of linux/if_addr.h. */
const flag = { temporary: 0x01, duplicate: 0x08, deprecated: 0x20, tentative: 0x40, permanent: 0x80 };

/**
 * Lines of `/proc/net/if_inet6`: address, interface index, prefix length, scope, flags (all hexadecimal), device, in
 * random order. Configured addresses come first, then those from router advertisements, which may expire, then
 * temporary and deprecated ones. Tentative and duplicate addresses are left out.
 */
export function ipv6Addresses(text: string): InterfaceAddress[] {
  const found = text
    .trim()
    .split("\n")
    .flatMap((line) => {
      const [hex = "", , , , flags = "", device = ""] = line.trim().split(/\s+/);
      if (!/^[0-9a-f]{32}$/.test(hex)) return [];
      const address = addressFromBytes(Uint8Array.fromHex(hex));
      return address ? [{ device, address, flags: Number.parseInt(flags, 16) }] : [];
    });
  return found
    .filter(({ flags }) => (flags & (flag.duplicate | flag.tentative)) === 0)
    .sort((a, b) => rank(a.flags) - rank(b.flags) || compareAddress(a.address, b.address))
    .map(({ device, address, flags }) => ({ device, address, ...(isEnding(flags) && { isEnding: true }) }));
}

function isEnding(flags: number): boolean {
  return (flags & (flag.temporary | flag.deprecated)) !== 0;
}

function rank(flags: number): number {
  if (isEnding(flags)) return 2;
  return (flags & flag.permanent) !== 0 ? 0 : 1;
}
