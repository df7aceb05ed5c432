/** Addresses, prefixes and annotations in all the ways in which people and other programs write them. */
import fc from "fast-check";
import type { Annotation } from "#core/config/mod.ts";
import { addressOfText, addressToBytes } from "#core/net/mod.ts";

export type IpFamily = "IPv4" | "IPv6";

/** The spellings that Kubernetes 1.34 accepts for one address. It ignores leading zeros (KEP-4858). */
function spellings(canonical: string): string[] {
  const groups = addressToBytes(addressOfText(canonical)).toHex().match(/..../g);
  if (canonical.includes(":"))
    return [
      canonical.toUpperCase(),
      groups.join(":"),
      `0${groups.join(":")}`,
      canonical.replace("::", ":0::"),
    ];
  const octets = canonical.split(".");
  return [
    octets.map((octet) => octet.padStart(3, "0")).join("."),
    `0${canonical}`,
    `::ffff:${canonical}`,
    `::FFFF:${groups.join(":")}`,
  ];
}

export function spelled(...addresses: string[]): fc.Arbitrary<string> {
  return fc.oneof(fc.constantFrom(...addresses), fc.constantFrom(...addresses.flatMap(spellings)));
}

/** Addresses of both pools, of a node, of a router, and of nothing. The healthy Services have the pools' first addresses. */
const unicast = {
  IPv4: ["192.168.200.2", "192.168.200.3", "203.0.113.2", "192.168.1.2", "192.168.0.1", "198.51.100.7"],
  IPv6: ["fd00::200:2", "fd00::200:3", "2001:db8::2", "fd99::7"],
};
/** The API server refuses most of these in `externalIPs` and in endpoints, and accepts them elsewhere. */
const special = ["0.0.0.0", "127.0.0.1", "169.254.0.1", "224.0.0.1", "255.255.255.255"];

export const unicastAddress = spelled(...unicast.IPv4, ...unicast.IPv6);
export const anyAddress = fc.oneof(
  { weight: 4, arbitrary: unicastAddress },
  spelled(...special),
  fc.constantFrom("::", "::1", "fe80::1", "ff02::1", "::192.168.200.2"),
);

/** The API server demands the canonical form only in an EndpointSlice of the type IPv6. */
export function podAddress(family: IpFamily): fc.Arbitrary<string> {
  if (family === "IPv6") return fc.constantFrom("fd01::1", "fd01::2:7", unicast.IPv6[0]);
  return spelled("10.1.0.1", "10.1.0.2", "10.1.2.7", unicast.IPv4[0]);
}

const prefixes = {
  IPv4: ["10.1.0.0/24", "10.1.2.7/16", "010.001.0.0/24", "10.1.0.0/024", "0.0.0.0/0", "192.168.1.2/32"],
  IPv6: ["fd01::/64", "FD01:0::2:7/48", "::/0", "fd01::1/128"],
};

export function prefix(...families: IpFamily[]): fc.Arbitrary<string> {
  return fc.constantFrom(...families.flatMap((family) => prefixes[family]));
}

export const sourceRange = fc
  .tuple(
    fc.constantFrom("", " "),
    fc.oneof({ weight: 5, arbitrary: prefix("IPv4", "IPv6") }, fc.constant("::ffff:10.1.0.0/112")),
    fc.constantFrom("", " "),
  )
  .map((parts) => parts.join(""));

/** For the fields that the API server does not validate. */
export const anyText = fc.oneof(
  fc.constantFrom("", " ", "0", "-1", "2", "1e999", "NaN", "null", "[]", "{}", "__proto__", "constructor"),
  fc.constantFrom(
    "a,b",
    "a b",
    "=",
    "*",
    "/",
    "%",
    '"',
    "<b>",
    "\n",
    "fe80::1%eth0",
    "node1",
    "x".repeat(5_000),
  ),
  fc.string({ unit: "grapheme", maxLength: 8 }),
  fc.array(fc.oneof(anyAddress, sourceRange), { minLength: 1, maxLength: 3 }).map((all) => all.join()),
);

/** Values that have an effect in the simulated cluster, for annotations whose examples have none. */
const effectiveValues = {
  "metallb.io/address-pool": ["lan", "routed"],
  "metallb.io/ip-allocated-from-pool": ["lan", "routed", "deleted"],
  "metallb.io/loadBalancerIPs": [
    "192.168.200.1",
    "192.168.200.2",
    "203.0.113.2",
    "192.168.200.3,fd00::200:3",
  ],
  "metallb.io/allow-shared-ip": ["shared"],
  "metallb.io/addresses": ["2"],
};

/** Annotations of the product's table, also by its former and foreign names. A new row is drawn too. */
export function annotationsOf(rows: readonly Annotation[]): fc.Arbitrary<Record<string, string>> {
  const entries = rows.map(({ name, formerName, foreignNames, example, value }) => {
    const otherNames = [formerName ?? name, ...Object.keys(foreignNames ?? {})];
    const effective = effectiveValues[name] ?? value.choices ?? [example ?? "true"];
    return fc.tuple(
      fc.oneof({ weight: 3, arbitrary: fc.constant(name) }, fc.constantFrom(...otherNames, `${name}s`)),
      fc.oneof(fc.constantFrom(...effective), anyText),
    );
  });
  return fc.array(fc.oneof(...entries), { maxLength: 4 }).map(Object.fromEntries);
}

/** Some of these are properties of every JavaScript object. */
export const labels = fc.dictionary(
  fc.constantFrom(
    "app",
    "constructor",
    "toString",
    "metallb.io/address-pool",
    "service.kubernetes.io/service-proxy-name",
  ),
  fc.constantFrom("", "odd-1", "web"),
  { maxKeys: 2, noNullPrototype: true },
);
