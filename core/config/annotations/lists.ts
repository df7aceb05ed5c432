/** Values with several entries. Only their form is checked here; whether they fit the object is its parser's business. */

import {
  type AddressRange,
  familyNames,
  formatAddress,
  type IpAddress,
  isInterfacePattern,
  parseAddress,
} from "#core/net/mod.ts";
import { type Reason, type ReasonCode, reason } from "#core/reason/mod.ts";
import { dnsLabelPattern } from "#core/schema/mod.ts";
import { quote } from "../field_reader.ts";
import { parseRange, whyNoAddress } from "../range_text.ts";
import type { Translated, ValueType } from "./annotation.ts";
import { rejected } from "./values.ts";

/** An entry of a list, with its text for messages. */
type Written<Value> = Value & { readonly text: string };

export interface Reservation {
  /** `namespace/name`. */
  readonly service: string;
  readonly addresses: readonly IpAddress[];
}

/** The number of addresses that one namespace may hold. */
export interface NamespaceQuota {
  readonly byNamespace: Readonly<Record<string, number>>;
  /** The quota of every other namespace. Undefined means no limit. */
  readonly others?: number;
}

function split(text: string, separator: RegExp): string[] {
  return text
    .split(separator)
    .map((part) => part.trim())
    .filter((part) => part !== "");
}

/** Some users write a single address as a prefix. */
const fullLength = /(?<=^[0-9.]+)\/32$|(?<=:.*)\/128$/;

/** Reads `metallb.io/loadBalancerIPs` or `spec.loadBalancerIP`; returns the addresses, or the fault in the text. */
export function parseRequestedAddresses(listed: string): IpAddress[] | Reason {
  const addresses: IpAddress[] = [];
  for (const text of split(listed, /,/)) {
    const address = parseAddress(text.replace(fullLength, ""));
    if (!address) return whyNoAddress(text);
    addresses.push(address);
  }
  const [first, second] = addresses;
  if (addresses.length > 2) return reason("address.too-many", { count: addresses.length });
  if (first && second && first.family === second.family) {
    const [a, b] = [formatAddress(first), formatAddress(second)];
    return reason("address.same-family", { first: a, second: b, family: familyNames[first.family] });
  }
  return addresses;
}

export const requestedAddresses: ValueType<IpAddress[]> = {
  allowed: {
    en: "an address, or an IPv4 and an IPv6 address with a comma",
    ko: "주소 하나, 또는 쉼표로 구분한 IPv4와 IPv6 주소",
  },
  parse(text, reject) {
    const read = parseRequestedAddresses(text);
    return Array.isArray(read) ? read : rejected(reject, read);
  },
};

/** Without `wrong`, an entry is rejected with what is wrong in it. */
function rangeList(allowed: Translated, wrong?: ReasonCode): ValueType<Written<AddressRange>[]> {
  return {
    allowed,
    parse: (listed, reject) =>
      split(listed, /[,\n]/).flatMap((text) => {
        const single = parseAddress(text);
        const range = single ? { first: single, last: single } : parseRange(text);
        if (!("code" in range)) return { ...range, text };
        if (wrong) reject(reason(wrong, { text: quote(text) }));
        else reject(range, "exclude-malformed");
        return [];
      }),
  };
}

export const ranges = rangeList({
  en: "addresses, ranges and CIDRs that meet the pool, by comma or line",
  ko: "풀과 겹치는 주소, 범위, CIDR. 쉼표나 줄바꿈으로 구분",
});

export const destinations = rangeList(
  { en: "addresses, ranges and CIDRs, by comma or line", ko: "주소, 범위, CIDR. 쉼표나 줄바꿈으로 구분" },
  "annotation.egress-to",
);

const reservationForm = new RegExp(`^(${dnsLabelPattern}/${dnsLabelPattern})=(.+)$`);

export function reservations({ perFamilyMax }: { perFamilyMax: number }): ValueType<Written<Reservation>[]> {
  return {
    allowed: {
      en: "`namespace/name=address[,address]` by space, line or `;`: addresses of the pool, one of each family, each Service once",
      ko: "`namespace/name=address[,address]`를 공백, 줄바꿈, `;`로 구분. 풀에 있는 주소만, IPv4와 IPv6 각각 하나까지, 서비스마다 한 번",
    },
    // A comma joins the addresses of one entry, with or without spaces around it.
    parse: (listed, reject) =>
      split(listed.replace(/\s*,\s*/g, ","), /[\s;]+/).flatMap((text) => {
        const read = parseReservation(text, perFamilyMax);
        return "code" in read ? (rejected(reject, read, "reservation-malformed") ?? []) : { ...read, text };
      }),
  };
}

function parseReservation(text: string, perFamilyMax: number): Reservation | Reason {
  const [, service, listed = ""] = reservationForm.exec(text) ?? [];
  if (service === undefined) return reason("rule.reservation-malformed", { text: quote(text) });
  const addresses: IpAddress[] = [];
  for (const part of listed.split(",")) {
    const address = parseAddress(part);
    if (!address) return reason("rule.reservation-address", { text: quote(text), part: quote(part) });
    if (addresses.filter(({ family }) => family === address.family).length >= perFamilyMax) {
      return reason("rule.reservation-family", { text: quote(text) });
    }
    addresses.push(address);
  }
  return { service, addresses };
}

/** Formats reservations in the syntax of {@link reservations}, one per line, sorted by Service. */
export function formatReservations(all: Iterable<Reservation>): string {
  return [...all]
    .map(({ service, addresses }) => `${service}=${addresses.map(formatAddress).join(",")}`)
    .sort()
    .join("\n");
}

const quotaForm = new RegExp(`^(?:(\\*|${dnsLabelPattern})\\s*=\\s*)?(\\d{1,9})$`);

export const quota: ValueType<NamespaceQuota> = {
  allowed: {
    en: "a number, or `namespace=number` by comma, with `*` for all others; each namespace once",
    ko: "숫자 하나, 또는 쉼표로 구분한 `namespace=number`. `*`는 나머지 전부. 네임스페이스마다 한 번",
  },
  parse(text, reject) {
    const parts = split(text, /[,\n]/);
    if (parts.length === 0) return undefined;
    const limits = new Map<string, number>();
    for (const part of parts) {
      const [, namespace = "*", count] = quotaForm.exec(part) ?? [];
      const params = { part: quote(part) };
      if (count === undefined) reject(reason("rule.quota-malformed", params));
      else if (limits.has(namespace)) reject(reason("rule.quota-duplicate", params), "quota-malformed");
      else limits.set(namespace, Number(count));
    }
    const { "*": others, ...byNamespace } = Object.fromEntries(limits);
    return { byNamespace, others };
  },
};

const patternsMax = 32;

/** An empty list is rejected, because it would mean every interface. */
export const interfacePatterns: ValueType<string[]> = {
  allowed: {
    en: `1 to ${patternsMax} patterns with \`*\` and \`?\`, by comma`,
    ko: `\`*\`와 \`?\`를 쓴 패턴 1~${patternsMax}개. 쉼표로 구분`,
  },
  parse(text, reject) {
    const patterns = [...new Set(split(text, /[\s,]+/))];
    if (patterns.length === 0 || patterns.length > patternsMax) {
      const why = reason("rule.interface-patterns-count", { count: patterns.length, most: patternsMax });
      return rejected(reject, why, "interface-pattern");
    }
    for (const pattern of patterns) {
      if (!isInterfacePattern(pattern)) reject(reason("rule.interface-pattern", { text: quote(pattern) }));
    }
    return patterns;
  },
};

export const findingCodes: ValueType<string[]> = {
  allowed: { en: "codes of findings, by comma", ko: "경고 코드. 쉼표로 구분" },
  parse: (text) => split(text, /[\s,]+/),
};

/** A Node's value for the BGPPeer of this name, or with "" for all. */
export type PeerOverride<Value> = Written<{ readonly peer: string; readonly value: Value }>;

const asnMax = 0xffff_ffff;

function perPeer<Value extends number | IpAddress>(
  allowed: ValueType<Value>["allowed"],
  parseOne: (text: string) => Value | ReasonCode,
): ValueType<PeerOverride<Value>[]> {
  return {
    allowed,
    parse: (listed, reject) =>
      split(listed, /[\s,;]+/).flatMap((text) => {
        const [, peer = "", written = ""] = /^(?:([^=]+)=)?(.*)$/.exec(text) ?? [];
        const value = parseOne(written);
        if (typeof value !== "string") return { text, peer, value };
        return rejected(reject, reason(value, { entry: quote(text), asnMax }), "annotation-malformed") ?? [];
      }),
  };
}

export const asnPerPeer = perPeer<number>({ en: "an AS number", ko: "AS 번호" }, (text) =>
  /^\d{1,10}$/.test(text) && Number(text) >= 1 && Number(text) <= asnMax ? Number(text) : "rule.node-asn",
);

export const addressPerPeer = perPeer<IpAddress>(
  { en: "an address", ko: "주소" },
  (text) => parseAddress(text) ?? "rule.node-address",
);

export const routerIdPerPeer = perPeer<IpAddress>(
  { en: "an IPv4 address other than 0.0.0.0", ko: "0.0.0.0이 아닌 IPv4 주소" },
  (text) => {
    const address = parseAddress(text);
    if (!address) return "rule.node-address";
    return address.family === "ipv4" && address.value !== 0n ? address : "rule.node-router-id";
  },
);
