import { type AddressRange, formatPrefix, type IpAddress, maskAddress, parsePrefix } from "#core/net/mod.ts";
import { fieldsOf, readStored } from "./stored_json.ts";

/** A pool whose IPv6 ranges are host parts, which follow the /64 of an interface (`metallb.io/prefix-from`). */
export interface PrefixSource {
  readonly interface: string;
  /** How long Services keep their addresses of a former prefix. */
  readonly graceMs: number;
  /** Absent until the nodes have reported a prefix. Until then the pool's IPv6 ranges are in `::/64`. */
  readonly state?: PrefixState;
}

/** The annotation `metallb.io/current-prefix`. Prefixes are texts such as `2001:db8:a::/64`. */
export interface PrefixState {
  readonly current: string;
  /** Former prefixes that are still announced, each with the end of that in epoch milliseconds. */
  readonly former: Readonly<Record<string, number>>;
  /** Prefixes that the nodes had at some time, the newest first. Only one that is not among them is new. */
  readonly seen: readonly string[];
}

const prefixLength = 64;
const hostMask = (1n << BigInt(128 - prefixLength)) - 1n;

/** The /64 of an IPv6 address. */
export function prefixOf(address: IpAddress): string {
  return formatPrefix(maskAddress(address, prefixLength));
}

export function isHostPart({ family, value }: IpAddress): boolean {
  return family === "ipv6" && value <= hostMask;
}

/** The address with the same host part in the prefix; the host part alone without one. IPv4 addresses stay. */
export function inPrefix(address: IpAddress, prefix: string | undefined): IpAddress {
  if (address.family === "ipv4") return address;
  const network = parsePrefix(prefix ?? "")?.address.value ?? 0n;
  return { family: "ipv6", value: network | (address.value & hostMask) };
}

export function rangeInPrefix({ first, last }: AddressRange, prefix: string | undefined): AddressRange {
  return { first: inPrefix(first, prefix), last: inPrefix(last, prefix) };
}

/** Undefined if the text is missing or malformed; the controller then writes it again. */
export function readPrefixState(text: string | undefined): PrefixState | undefined {
  const { current, former, seen } = readStored(text) ?? {};
  if (!isPrefix(current)) return undefined;
  const ends = Object.entries(fieldsOf(former) ?? {}).filter(
    (entry): entry is [string, number] => isPrefix(entry[0]) && Number.isSafeInteger(entry[1]),
  );
  return {
    current,
    former: Object.fromEntries(ends),
    seen: Array.isArray(seen) ? seen.filter(isPrefix) : [],
  };
}

function isPrefix(text: unknown): text is string {
  const address = typeof text === "string" ? parsePrefix(text)?.address : undefined;
  return address?.family === "ipv6" && !isHostPart(address) && prefixOf(address) === text;
}
