import type { ReasonCode } from "./texts/mod.ts";

/**
 * The names that parameters had in earlier releases, by their present names. `/api/v1` promises that parameters stay, so
 * a reason carries both. One that an earlier release stored or sent has only the former name.
 */
export const formerNames: { readonly [Code in ReasonCode]?: Readonly<Record<string, string>> } = {
  "rule.advertisement-local-pref-conflict": {
    localPref: "ad",
    otherLocalPref: "other",
    otherAdvertisement: "other2",
  },
  "rule.annotation-duration": { text: "textOf", most: "maxMs" },
  "rule.connection-mode": { text: "mode" },
  "rule.list-duplicate": { path: "at" },
  "rule.object-too-many": { count: "resources" },
  "rule.peer-connect-time": { text: "spec" },
  "rule.peer-hold-time": { holdTime: "holdTimeMs" },
  "rule.peer-keepalive-time": { keepaliveTime: "keepaliveTimeMs", holdTime: "holdTimeMs" },
  "rule.peer-no-zone": { address: "written2" },
  "rule.peer-router-id": { text: "spec" },
  "rule.peer-source-family": { sourceAddress: "spec", peerAddress: "spec2" },
  "rule.pool-local-pref-conflict": { first: "a", second: "b", firstLocalPref: "a2", secondLocalPref: "b2" },
  "rule.pool-overlap": { otherRange: "range2", overlap: "range3" },
  "rule.pool-overlap-itself": { otherRange: "range2", overlap: "range3" },
  "rule.pool-too-many-ranges": { count: "addresses" },
  "rule.selector-duplicate": { path: "at" },
  "rule.selector-operator": { operators: "keys" },
  "rule.ttl-security": { text: "ttlSecurity" },
};
