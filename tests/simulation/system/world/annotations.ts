/** Every annotation that a user can write, with a value for the simulated cluster. A new row of the table is drawn too. */
import { annotationsOfKind } from "#core/config/mod.ts";
import type { Dice } from "../../random.ts";
import { poolStems, routers, type Settings, unexpectedAsn } from "./changes.ts";

export interface Annotating {
  readonly kind: string;
  readonly annotation: string;
  readonly value: string;
}

/** For rows without an example, and those whose example would have no effect here. */
const values: Readonly<Record<string, string>> = {
  "address-pool": "routed",
  loadBalancerIPs: `${poolStems.lan[0]}2`,
  "allow-shared-ip": "shared",
  addresses: "2",
  "announced-again": "1",
  "delivery-check": "false",
  "exclude-addresses": `${poolStems.lan[0]}2, ${poolStems.routed[0]}2`,
  reservations: `default/web=${poolStems.lan[0]}2`,
  "quota-per-namespace": "*=1",
  "prefix-grace-period": "5m",
  "return-via": routers.external.address,
  "endpoint-delay": "60s",
  "accept-routes-limit": "10",
  "connection-mode": "both",
  "bgp-my-asn": `${unexpectedAsn}`,
  "bgp-router-id": "192.0.2.11",
  "bgp-peer-asn": "external=64999",
  "bgp-peer-address": "external=192.168.0.99",
  "ignore-findings": "lint.no-node",
};

export const annotatings: readonly Annotating[] = [...annotationsOfKind].flatMap(([kind, rows]) =>
  // The simulated configuration has no Community, and its BFDProfile never changes.
  kind === "Community" || kind === "BFDProfile"
    ? []
    : rows
        .filter(({ isState }) => !isState)
        .map(({ name: annotation, example, value: { choices } }) => {
          const value =
            values[annotation.slice("metallb.io/".length)] ?? example ?? choices?.at(-1) ?? "true";
          return { kind, annotation, value };
        }),
);

/** The invariants know what these do to a Service's addresses, so they are fields of its settings. */
const fields: Readonly<Record<string, (value: string) => Partial<Settings["service"]>>> = {
  "metallb.io/address-pool": (pool) => ({ pool }),
  "metallb.io/loadBalancerIPs": (address) => ({ address }),
  "metallb.io/allow-shared-ip": (sharingKey) => ({ sharingKey }),
  "metallb.io/addresses": (count) => ({ count: Number(count) }),
};

/** A Service with any of the annotations that a tenant can write. */
export function withAnnotations(service: Settings["service"], dice: Dice): Settings["service"] {
  const drawn = dice.some(
    annotatings.filter(({ kind }) => kind === "Service"),
    0.15,
  );
  const annotated = { ...service, more: {} };
  for (const { annotation, value } of drawn)
    if (fields[annotation]) Object.assign(annotated, fields[annotation](value));
    else annotated.more[annotation] = value;
  return annotated.sharingKey ? { ...annotated, count: undefined } : annotated;
}
