import { parseDuration } from "#core/duration/mod.ts";
import { readScalar } from "#k8s/yaml/mod.ts";
import type { TextKey } from "./texts.ts";

/** A message about one place of the old configuration. */
export interface ConversionNote {
  /** `address-pools[0].protocol`. */
  readonly path: string;
  readonly code: TextKey;
  readonly values: Readonly<Record<string, string>>;
}

export type AddNote = (path: string, code: TextKey, values?: Record<string, string>) => void;

/** A YAML mapping whose scalars are kept as written. */
export type OldObject = Readonly<Record<string, unknown>>;

/**
 * The type of a field: `read` returns undefined for a text of another type, and `wanted` is the type's name in
 * messages.
 */
interface FieldType {
  readonly wanted: string;
  read(raw: unknown): unknown;
}

/** The types of MetalLB's configuration file, as Go's YAML reads them. */
const text: FieldType = {
  wanted: "a text",
  read: (raw) => (typeof raw === "string" ? raw : undefined),
};
const integer: FieldType = {
  wanted: "a whole number",
  read(raw) {
    const value = typeof raw === "string" ? readScalar(raw) : undefined;
    return typeof value === "number" && Number.isInteger(value) && value >= 0 ? value : undefined;
  },
};
const flag: FieldType = {
  wanted: "true or false",
  read(raw) {
    const value = typeof raw === "string" ? readScalar(raw) : undefined;
    return typeof value === "boolean" ? value : undefined;
  },
};
const texts: FieldType = {
  wanted: "a list of texts",
  read: (raw) => (Array.isArray(raw) && raw.every((item) => typeof item === "string") ? raw : undefined),
};
/** MetalLB rounded durations down to seconds. */
const seconds: FieldType = {
  wanted: "a duration such as 90s",
  read(raw) {
    const ms = typeof raw === "string" ? parseDuration(raw) : undefined;
    return ms === undefined || ms < 0 ? undefined : `${Math.trunc(ms / 1000)}s`;
  },
};
/** A known field that other code reads. */
const elsewhere: FieldType = { wanted: "", read: () => undefined };

/** A section of the configuration: old name, new name, type. */
type FieldTable = Readonly<Record<string, readonly [string, FieldType]>>;

/** The fields of `source` under their new names; fields that cannot be converted are reported. */
export function convertFields(
  source: OldObject,
  table: FieldTable,
  path: string,
  report: AddNote,
): Record<string, unknown> {
  const carried: Record<string, unknown> = {};
  for (const [name, raw] of Object.entries(source)) {
    const row = Object.hasOwn(table, name) ? table[name] : undefined;
    const at = path === "" ? name : `${path}.${name}`;
    if (!row) {
      report(at, "field-unknown", { known: Object.keys(table).join(", ") });
      continue;
    }
    const [to, type] = row;
    if (type === elsewhere || isAbsent(raw)) continue;
    const value = type.read(raw);
    if (value === undefined) report(at, "malformed", { found: JSON.stringify(raw), wanted: type.wanted });
    else carried[to] = value;
  }
  return carried;
}

/** The mappings of a list, each with its path; other items are reported. */
export function objects(raw: unknown, path: string, report: AddNote): { source: OldObject; path: string }[] {
  if (isAbsent(raw)) return [];
  if (!Array.isArray(raw)) {
    report(path, "malformed", { found: JSON.stringify(raw), wanted: "a list" });
    return [];
  }
  return raw.flatMap((item, index) => {
    const at = `${path}[${index}]`;
    if (isObject(item)) return [{ source: item, path: at }];
    report(at, "malformed", { found: JSON.stringify(item), wanted: "a mapping" });
    return [];
  });
}

export function isObject(value: unknown): value is OldObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** An empty value, or YAML's words for null. */
export function isAbsent(raw: unknown): boolean {
  return raw === undefined || raw === null || raw === "" || raw === "~" || raw === "null";
}

/** MetalLB's configuration before 0.13: its sections, and the new name of each field. */
export const sectionNames = ["peers", "address-pools", "bgp-communities", "bfd-profiles"] as const;

export const peerFields: FieldTable = {
  "my-asn": ["myASN", integer],
  "peer-asn": ["peerASN", integer],
  "peer-address": ["peerAddress", text],
  "source-address": ["sourceAddress", text],
  "peer-port": ["peerPort", integer],
  "hold-time": ["holdTime", seconds],
  "keepalive-time": ["keepaliveTime", seconds],
  "router-id": ["routerID", text],
  "node-selectors": ["nodeSelectors", elsewhere],
  password: ["password", text],
  "bfd-profile": ["bfdProfile", text],
  "ebgp-multihop": ["ebgpMultiHop", flag],
};

export const selectorFields: FieldTable = {
  "match-labels": ["matchLabels", elsewhere],
  "match-expressions": ["matchExpressions", elsewhere],
};

export const requirementFields: FieldTable = {
  key: ["key", text],
  operator: ["operator", text],
  values: ["values", texts],
};

export const poolFields: FieldTable = {
  name: ["name", elsewhere],
  protocol: ["protocol", elsewhere],
  addresses: ["addresses", texts],
  "auto-assign": ["autoAssign", flag],
  "avoid-buggy-ips": ["avoidBuggyIPs", flag],
  "bgp-advertisements": ["", elsewhere],
};

export const advertisementFields: FieldTable = {
  "aggregation-length": ["aggregationLength", integer],
  "aggregation-length-v6": ["aggregationLengthV6", integer],
  localpref: ["localPref", integer],
  communities: ["communities", texts],
};

export const profileFields: FieldTable = {
  name: ["name", elsewhere],
  "receive-interval": ["receiveInterval", integer],
  "transmit-interval": ["transmitInterval", integer],
  "echo-interval": ["echoInterval", integer],
  "echo-mode": ["echoMode", flag],
  "passive-mode": ["passiveMode", flag],
  "minimum-ttl": ["minimumTtl", integer],
  "detect-multiplier": ["detectMultiplier", integer],
};
