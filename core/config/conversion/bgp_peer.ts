import { isEqual } from "#core/equal/mod.ts";

export type JsonObject = Readonly<Record<string, unknown>>;

export type PeerVersion = "v1beta1" | "v1beta2";

/** Fields that both versions have; copied unchanged. */
const shared = [
  "myASN",
  "peerASN",
  "peerAddress",
  "sourceAddress",
  "peerPort",
  "holdTime",
  "keepaliveTime",
  "routerID",
  "nodeSelectors",
  "password",
  "bfdProfile",
  "ebgpMultiHop",
] as const;

/** v1beta1 requires these two; v1beta2 omits them beside a dynamicASN or an interface. */
const required: JsonObject = { peerASN: 0, peerAddress: "" };

/** Values that mean "unset" in v1beta1, whose timers are no pointers and whose port may be 0. */
const unset: Readonly<Record<string, readonly unknown[]>> = {
  peerASN: [0],
  peerAddress: [""],
  holdTime: ["0s", "0", ""],
  keepaliveTime: ["0s", "0", ""],
};

/** Fields that only v1beta2 has, each with the field that it excludes. */
const alternatives: Readonly<Record<string, string>> = {
  dynamicASN: "peerASN",
  interface: "peerAddress",
  passwordSecret: "password",
};

/** Fields that the other version does not have, as JSON; null for an absent field that the other version requires. */
export function keptAnnotation(version: PeerVersion): string {
  return `metallb.io/${version}-spec`;
}

interface Kept {
  readonly fields: JsonObject;
  /** Kept fields whose alternative was also set, though only one is allowed; this does not indicate a later edit. */
  readonly both?: readonly string[];
}

/** Returns the spec in the other version, and the value for {@link keptAnnotation} of the original version. */
export function convertPeerSpec(
  spec: JsonObject,
  to: PeerVersion,
  kept: Kept | undefined,
): { spec: JsonObject; kept: Kept | undefined } {
  const from = to === "v1beta1" ? "v1beta2" : "v1beta1";
  const converted = translate(spec, to);
  for (const [name, value] of Object.entries(kept?.fields ?? {})) {
    if (!agrees(name, value, spec, from, kept?.both ?? [])) continue;
    if (value === null) delete converted[name];
    else converted[name] = value;
  }
  return { spec: converted, kept: lostOf(spec, converted, from) };
}

/**
 * Without a conversion webhook the API server stores a v1beta1 object as v1beta2 and changes no field. Port 0 reveals
 * such a spec, because v1beta2 does not allow it. Its other zero values mean "unset" too.
 */
export function withoutV1beta1Zeros(spec: JsonObject): JsonObject {
  if (spec.peerPort !== 0) return spec;
  const fields = Object.entries(spec).filter(([name, value]) => !unset[name]?.includes(value));
  return { ...Object.fromEntries(fields), peerPort: 179 };
}

function translate(spec: JsonObject, to: PeerVersion): Record<string, unknown> {
  const result: Record<string, unknown> = to === "v1beta1" ? { ...required } : {};
  for (const name of shared) {
    const value = spec[name];
    if (value === undefined) continue;
    if (to === "v1beta1") result[name] = value;
    else if (name === "peerPort" && value === 0) result[name] = 179;
    else if (!unset[name]?.includes(value)) result[name] = value;
  }
  return result;
}

/** Returns the fields that a conversion back would not restore. */
function lostOf(spec: JsonObject, converted: JsonObject, from: PeerVersion): Kept | undefined {
  const back = translate(converted, from);
  const fields: Record<string, unknown> = {};
  for (const name of new Set([...Object.keys(spec), ...Object.keys(back)])) {
    if (!isEqual(spec[name], back[name])) fields[name] = spec[name] ?? null;
  }
  if (Object.keys(fields).length === 0) return undefined;
  const both = Object.keys(fields).flatMap((name) => {
    const other = alternatives[name];
    return other !== undefined && isSet(spec, other) ? [other] : [];
  });
  return both.length > 0 ? { fields, both } : { fields };
}

/** Whether the object still agrees with a kept field. If not, it was edited in the version without that field. */
function agrees(
  name: string,
  value: unknown,
  spec: JsonObject,
  from: PeerVersion,
  both: readonly string[],
): boolean {
  const other = alternatives[name];
  if (other !== undefined && !both.includes(other) && isSet(spec, other)) return false;
  const expected = translate(value === null ? {} : { [name]: value }, from)[name];
  return isEqual(expected, spec[name]);
}

function isSet(spec: JsonObject, name: string): boolean {
  const value = spec[name];
  return value !== undefined && value !== null && value !== 0 && value !== "";
}
