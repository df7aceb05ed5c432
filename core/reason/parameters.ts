import type { ReasonCode } from "./texts/mod.ts";

/**
 * What a parameter of a reason tells about the users of a cluster.
 *
 * - services: `namespace/name`, one or a list
 * - pools: a list of names
 * - ranges: a list of `range (pool)`
 * - sentences: other reasons, or the words of another program
 * - plain: nothing, such as an address, a node, or what the Service itself asks for
 * - private: anything else
 */
export type ParameterKind =
  | "services"
  | "namespace"
  | "pool"
  | "pools"
  | "ranges"
  | "sentences"
  | "plain"
  | "private";

const plain = `absent address advertisement announcer asked by character cidr class count duration family feature field first from full
  gateway having held hostName inside interface interfaces lacking length limit mac manager node nodePort nodes notification ours owner ownMac peer peers percent plain
  point port prefix present protocol proxy range reference second selector served server subnet subnets successor text to total type
  until used value wanted winner workload`;

const byName = new Map<string, ParameterKind>([
  ...plain.split(/\s+/).map((name) => [name, "plain"] as const),
  ...["details", "error", "fault", "message", "problem"].map((name) => [name, "sentences"] as const),
  ...["pool", "firstPool", "secondPool"].map((name) => [name, "pool"] as const),
  ["holder", "services"],
  ["service", "services"],
  ["namespace", "namespace"],
]);

/** Parameters whose name means different things in different reasons. */
const byCode: { readonly [Code in ReasonCode]?: Readonly<Record<string, ParameterKind>> } = {
  "address.family": { actual: "plain" },
  "address.other-pool": { actual: "pool" },
  "address.outside-pools": { ranges: "ranges" },
  "announce.fault-followed": { other: "plain" },
  "announce.local-pref-conflict": { theirs: "plain" },
  "announce.steering-conflict": { setting: "plain", theirs: "plain" },
  "announce.lost-preference": { theirs: "plain" },
  "bgp.other-as": { actual: "plain" },
  "bgp.own-as-refused": { actual: "plain" },
  "bgp.swapped-as": { actual: "plain" },
  "delivery.nodes-apart": { other: "plain" },
  "dhcp.address-in-use": { other: "sentences" },
  "dhcp.address-of-pool": { other: "pool" },
  "egress.two-services": { pod: "plain", other: "services" },
  "ignored.former-name": { name: "plain" },
  "ignored.needs-annotation": { name: "plain" },
  "external.other-pool": { own: "pool" },
  "lint.cidr-start": { last: "plain" },
  "lint.local-without-selector": { other: "services" },
  "lint.no-effect": { setting: "plain" },
  "lint.namespace-name": { text: "namespace" },
  "pool.unknown": { pool: "plain", known: "pools" },
  "predict.pinned": { setting: "plain" },
  "prefix.overlap": { other: "pool" },
  "setup.peer-gets-pools": { known: "pools" },
  "service.external-ip-of-other": { setting: "plain" },
  "service.other-pool-asked": { actual: "pool" },
  "service.request-unmet": { setting: "plain" },
  "service.stuck-in-deletion": { finalizer: "plain", command: "sentences" },
};

/** These reasons describe a mistake in the object itself. */
const ofOwnInput = /^(annotation\.|rule\.annotation-|schema\.|object\.|metadata\.|input\.)/;

/** A parameter that no table has is private, so a new reason gives nothing away. */
export function parameterKind(code: ReasonCode, name: string): ParameterKind {
  return byCode[code]?.[name] ?? byName.get(name) ?? (ofOwnInput.test(code) ? "plain" : "private");
}

/** Stands for a value that the user may not see. */
export const hiddenValue = "(hidden)";
