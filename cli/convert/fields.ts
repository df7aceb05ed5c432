import * as v from "valibot";
import { parseDuration } from "#core/duration/mod.ts";
import { isRecord } from "#core/schema/mod.ts";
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

/** The type of a field; `wanted` is its name in messages. */
interface FieldType {
  readonly wanted: string;
  readonly schema: v.GenericSchema;
}

const scalar = v.pipe(v.string(), v.transform(readScalar));
const duration = v.pipe(v.string(), v.transform(parseDuration), v.number(), v.minValue(0));
/** MetalLB rounded durations down to seconds. */
const inSeconds = v.transform((ms: number) => `${Math.trunc(ms / 1000)}s`);

/** The types of MetalLB's configuration file, as Go's YAML reads them. */
const text: FieldType = { wanted: "a text", schema: v.string() };
const integer: FieldType = {
  wanted: "a whole number",
  schema: v.pipe(scalar, v.number(), v.integer(), v.minValue(0)),
};
const flag: FieldType = { wanted: "true or false", schema: v.pipe(scalar, v.boolean()) };
const texts: FieldType = { wanted: "a list of texts", schema: v.array(v.string()) };
const seconds: FieldType = { wanted: "a duration such as 90s", schema: v.pipe(duration, inSeconds) };
/** A known field that other code reads. */
const elsewhere: FieldType = { wanted: "", schema: v.never() };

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
    const at = `${path}.${name}`;
    if (!row) {
      report(at, "field-unknown", { known: Object.keys(table).join(", ") });
      continue;
    }
    const [to, type] = row;
    if (type === elsewhere || isAbsent(raw)) continue;
    const { success, output } = v.safeParse(type.schema, raw);
    if (success) carried[to] = output;
    else report(at, "malformed", { found: JSON.stringify(raw), wanted: type.wanted });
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
    if (isRecord(item)) return [{ source: item, path: at }];
    report(at, "malformed", { found: JSON.stringify(item), wanted: "a mapping" });
    return [];
  });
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
  "bgp-advertisements": ["bgpAdvertisements", elsewhere],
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
