/** The names by which the Helm chart, the controller and the reports recognize the objects of the Helm value `configuration`. */
import type { Resource } from "./types.ts";

/** The chart renders the objects as a JSON list into this Secret. */
export const helmValuesSecret = "metallb-values";
/** The owner of the fields that the values set. Releases before 0.11.0 wrote them from a Job, under the same name. */
export const helmFieldManager = "metallb-chart";
/**
 * Marks an object of the values. The annotation's value is the object's name, so that a user's copy under another name is not marked.
 * Helm's usual labels cannot do this: a parent chart's objects have them too, and Argo CD prunes by them.
 */
export const helmMark = "chart.metallb.io/name";
/** On each such object: the entry that was applied last. It tells a change of the values from an edit by hand, and which fields the values set. */
export const helmApplied = "chart.metallb.io/applied";

/** The key of each kind in the value `configuration`. */
const keys: Readonly<Record<string, string>> = {
  IPAddressPool: "ipAddressPools",
  L2Advertisement: "l2Advertisements",
  BGPAdvertisement: "bgpAdvertisements",
  BGPPeer: "bgpPeers",
  BFDProfile: "bfdProfiles",
  Community: "communities",
};

interface Named {
  readonly kind?: string;
  readonly metadata: Partial<Pick<Resource["metadata"], "name" | "annotations">>;
}

export function isOfHelmValues({ kind = "", metadata: { name, annotations } }: Named): boolean {
  return kind in keys && name !== undefined && annotations?.[helmMark] === name;
}

/** The values that can define such an object. The last one takes every field, and overrides the other. */
export function helmValuesOf({ kind = "", metadata: { name } }: Named): string[] {
  const value = `configuration.${keys[kind]}.${name}`;
  return kind === "IPAddressPool" && name === "first-pool"
    ? ["configuration.layer2Addresses", value]
    : [value];
}
