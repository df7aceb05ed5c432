/** The two address families, named as in Kubernetes but in lower case (`spec.ipFamilies`: IPv4, IPv6). */
export type Family = "ipv4" | "ipv6";

/** The names of the families, as Kubernetes writes them in `spec.ipFamilies`. */
export const familyNames: Readonly<Record<Family, string>> = { ipv4: "IPv4", ipv6: "IPv6" };

/** An IP address as a number with its family. Compare with {@link compareAddress}; use {@link formatAddress} as a map key. */
export interface IpAddress {
  readonly family: Family;
  /** 0 .. 2^32-1 for IPv4, 0 .. 2^128-1 for IPv6. */
  readonly value: bigint;
}

declare const isCanonicalAddress: unique symbol;
/** A valid address in the form that {@link formatAddress} gives it, so equal addresses are equal strings. */
export type AddressText = string & { readonly [isCanonicalAddress]: true };

/** Bits of an address of the family: 32 or 128. */
export function familyBits(family: Family): 32 | 128 {
  return family === "ipv4" ? 32 : 128;
}

/**
 * Reads an address in text form: dotted decimal without leading zeros, or RFC 4291 §2.2 text (with `::` and an embedded
 * IPv4 tail). An IPv4-mapped address (`::ffff:192.0.2.1`) becomes the IPv4 address, as in Go and so in MetalLB. Returns
 * undefined for anything else, including a zone (`%eth0`) or a prefix length.
 */
export function parseAddress(text: string): IpAddress | undefined {
  if (!text.includes(":")) return parseIpv4(text);
  const address = parseIpv6(text);
  if (!address || address.value >> 32n !== 0xffffn) return address;
  return { family: "ipv4", value: address.value & 0xffff_ffffn };
}

/** Leaves out the texts that are no addresses. */
export function parseAddresses(texts: readonly string[] = []): IpAddress[] {
  return texts.flatMap((text) => parseAddress(text) ?? []);
}

function parseIpv4(text: string): IpAddress | undefined {
  let value = 0;
  let dots = 0;
  /** -1 before its first digit. */
  let octet = -1;
  for (let at = 0; at < text.length; at++) {
    const digit = text.charCodeAt(at) - 0x30;
    if (text[at] === "." && octet >= 0) {
      value = value * 256 + octet;
      octet = -1;
      dots++;
    } else if (digit >= 0 && digit <= 9 && octet !== 0) octet = Math.max(0, octet) * 10 + digit;
    else return undefined;
    if (octet > 255) return undefined;
  }
  return dots === 3 && octet >= 0 ? { family: "ipv4", value: BigInt(value * 256 + octet) } : undefined;
}

function parseIpv6(text: string): IpAddress | undefined {
  const halves = text.split("::");
  if (halves.length > 2) return undefined;
  const head = parseGroups(halves[0] as string, halves.length === 1);
  const tail = halves.length === 2 ? parseGroups(halves[1] as string, true) : [];
  if (!head || !tail) return undefined;
  const missing = 8 - head.length - tail.length;
  if (halves.length === 1 ? missing !== 0 : missing < 1) return undefined;
  let value = 0n;
  for (const group of [...head, ...new Array<number>(missing).fill(0), ...tail]) {
    value = (value << 16n) | BigInt(group);
  }
  return { family: "ipv6", value };
}

function parseGroups(text: string, ipv4TailAllowed: boolean): number[] | undefined {
  if (text === "") return [];
  const groups: number[] = [];
  const parts = text.split(":");
  for (const [index, part] of parts.entries()) {
    if (/^[0-9a-fA-F]{1,4}$/.test(part)) {
      groups.push(Number.parseInt(part, 16));
    } else {
      const ipv4 = ipv4TailAllowed && index === parts.length - 1 ? parseIpv4(part) : undefined;
      if (!ipv4) return undefined;
      groups.push(Number(ipv4.value >> 16n), Number(ipv4.value & 0xffffn));
    }
  }
  return groups;
}

/** Canonical text: dotted decimal, or RFC 5952 (lower case, longest run of zero groups as `::`). */
export function formatAddress({ family, value }: IpAddress): AddressText {
  return (family === "ipv4" ? formatIpv4(Number(value)) : formatIpv6(value)) as AddressText;
}

function formatIpv4(value: number): string {
  return `${value >>> 24}.${(value >>> 16) & 255}.${(value >>> 8) & 255}.${value & 255}`;
}

function formatIpv6(value: bigint): string {
  const groups: number[] = [];
  for (let shift = 112n; shift >= 0n; shift -= 16n) groups.push(Number((value >> shift) & 0xffffn));
  const run = longestZeroRun(groups);
  const hex = (part: number[]) => part.map((group) => group.toString(16)).join(":");
  if (run.length < 2) return hex(groups);
  return `${hex(groups.slice(0, run.start))}::${hex(groups.slice(run.start + run.length))}`;
}

function longestZeroRun(groups: number[]): { start: number; length: number } {
  let best = { start: 0, length: 0 };
  for (let start = 0; start < groups.length; start++) {
    let length = 0;
    while (groups[start + length] === 0) length++;
    if (length > best.length) best = { start, length };
    start += length;
  }
  return best;
}

/** IPv4 before IPv6, then by number. */
export function compareAddress(a: IpAddress, b: IpAddress): number {
  if (a.family !== b.family) return a.family === "ipv4" ? -1 : 1;
  return a.value < b.value ? -1 : a.value > b.value ? 1 : 0;
}

export function sameAddress(a: IpAddress, b: IpAddress): boolean {
  return a.family === b.family && a.value === b.value;
}

/** fe80::/10 (RFC 4291 §2.4) */
export function isLinkLocal({ family, value }: IpAddress): boolean {
  return family === "ipv6" && value >> 118n === 0xfe80n >> 6n;
}

/** Network byte order: 4 or 16 bytes. */
export function addressToBytes(address: IpAddress): Uint8Array {
  const bytes = new Uint8Array(familyBits(address.family) / 8);
  let value = address.value;
  for (let at = bytes.length - 1; at >= 0; at--) {
    bytes[at] = Number(value & 255n);
    value >>= 8n;
  }
  return bytes;
}

/** From 4 bytes (IPv4) or 16 bytes (IPv6) in network byte order; undefined for another length. */
export function addressFromBytes(bytes: Uint8Array): IpAddress | undefined {
  return bytes.length === 4 || bytes.length === 16 ? addressInField(bytes) : undefined;
}

/** Like {@link addressFromBytes}, for a field whose length is fixed by its protocol, so that no length needs to be refused. */
export function addressInField(bytes: Uint8Array): IpAddress {
  let value = 0n;
  for (const byte of bytes) value = (value << 8n) | BigInt(byte);
  return { family: bytes.length === 4 ? "ipv4" : "ipv6", value };
}

/** A host with its port, as in URLs and logs: `192.0.2.1:179`, `[2001:db8::1]:179`, `example.com:443`. */
export function hostPort(host: string, port: number): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}
